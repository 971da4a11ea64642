package realstep

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

// Verb is the verb of the call that records a step.
const Verb = "step"

// The environment variables of a step. ssh forwards the last two to the hosts.
const (
	SocketVariable = "FIREDRILL_BASTION" // the bastion's socket
	ByVariable     = "FIREDRILL_BY"      // who runs the step
	PlaceVariable  = "FIREDRILL_AT"      // the line of the runbook
)

// Step is a command or task that runs on a host or on the workstation. The caller runs it, and the drill only records it.
//
// The call does not use the framing of package relay, so that the Ansible plugin can implement it too:
//
//	caller                  drill
//	  the call's line  ──▶
//	                   ◀──  a line: "begin", or why the step must not begin
//	  Result, as JSON  ──▶
type Step struct {
	Kind    Kind
	Host    string // "": the workstation
	Place   string // the location in the runbook, such as "restore.sh:12"; may be ""
	Command string // a shell command, or the module name of an Ansible task that runs no command
	Title   string // the title of a task or code block, or the text of a note
	Key     string // steps with the same key are one step on several hosts; may be ""
}

// Kind says what runs.
type Kind string

// The kinds of step.
const (
	SSH        Kind = "ssh"    // a command that sshd runs
	Typed      Kind = "typed"  // a line in an interactive shell
	Line       Kind = "line"   // a command of a script or Markdown runbook that runs on a host
	Block      Kind = "block"  // a code block of a Markdown runbook; its commands are separate steps
	ShellTask  Kind = "task"   // an Ansible task that runs a command
	ModuleTask Kind = "module" // any other Ansible task
	Note       Kind = "note"   // a note for the report; no command runs

	// The remaining kinds are notifications, not steps. For Lack and Probe, Title names a missing dependency, Key is its
	// harness.LackKind, and Command holds its arguments.
	Lack  Kind = "lack"  // the runbook requires the dependency
	Probe Kind = "probe" // the runbook only checks whether the dependency exists
	Retry Kind = "retry" // Ansible tries a task again. Only Command is set: the output of the last attempt

	// Unreached reports a failed connection. Key is the program, Command its arguments, and Title the host name or address.
	Unreached Kind = "unreached"

	// These kinds report the use of something that the drill supplies, and that the user's machines may lack. Title names it.
	GuessedName    Kind = "guessed-name" // a host's name under another domain; the other fields are as for Unreached
	GuessedUtility Kind = "guessed-utility"
	GuessedImage   Kind = "guessed-image"   // a pull has succeeded without a registry
	GuessedVersion Kind = "guessed-version" // Title is a tool's name and its version

	// Call reports that a program that can stop etcd is about to run. Key is its name, and Command its arguments.
	Call Kind = "call"

	// Script reports that a script starts under ssh or sudo. Until the Result is sent, the connection carries trace events for
	// the script's commands, and the drill's replies.
	Script Kind = "script"
)

// Call returns the call that records the step.
func (s Step) Call(by string) operation.Call {
	return operation.Call{By: by, Verb: Verb, Args: []string{string(s.Kind), s.Host, s.Place, s.Command, s.Title, s.Key}}
}

// Of returns the step of a call that has passed Check. ok is false if the call has another verb.
func Of(c operation.Call) (s Step, ok bool) {
	if c.Verb != Verb {
		return Step{}, false
	}
	return Step{Kind(c.Args[0]), c.Args[1], c.Args[2], c.Args[3], c.Args[4], c.Args[5]}, true
}

// Result is how a step ended. Input, Stdout and Stderr may be shortened.
type Result struct {
	Code                  int
	Input                 []byte
	Stdout, Stderr        string
	InputDropped, Dropped int64
	Outcome               string // of a task: a harness.StepOutcome
	Expanded              string // see harness.StepRecord
	Tolerated             bool   // see harness.StepRecord
}

// Text returns the retained output of a step, and adds the number of omitted bytes to Dropped. Binary output is dropped
// entirely.
func (r *Result) Text(printed interface{ Kept() ([]byte, int64) }) string {
	text, dropped := printed.Kept()
	if bytes.IndexByte(text, 0) >= 0 {
		dropped += int64(len(text))
		text = nil
	}
	r.Dropped += dropped
	return string(text)
}

// begin is the reply that allows a step to start.
const begin = "begin\n"

// Begin announces a step on a connection to the bastion, and waits until it may begin. end reports its result, waits
// until that is recorded, and closes the connection. end is nil if the drill refuses the step, or does not answer.
func Begin(conn io.ReadWriteCloser, by string, s Step) (end func(Result), refusal string) {
	answer := ""
	if operation.WriteCall(conn, s.Call(by)) == nil {
		answer, _ = bufio.NewReader(conn).ReadString('\n')
	}
	if answer == begin {
		return func(r Result) {
			if json.NewEncoder(conn).Encode(r) == nil {
				_, _ = io.Copy(io.Discard, conn)
			}
			_ = conn.Close()
		}, ""
	}
	_ = conn.Close()
	return nil, strings.TrimSpace(answer)
}

// ErrExitUnknown is wrapped by the error of a command whose end was never reported.
var ErrExitUnknown = errors.New("its exit code is unknown")

// Await answers the call of a step: it lets the step begin, and returns its result.
func Await(in io.Reader, out io.Writer) (r Result, err error) {
	if _, err = io.WriteString(out, begin); err == nil {
		err = json.NewDecoder(io.LimitReader(in, operation.MostLine)).Decode(&r)
	}
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrExitUnknown, err)
	}
	return r, nil
}
