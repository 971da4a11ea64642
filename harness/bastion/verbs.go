package bastion

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/nearest"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// The environment variables by which a program finds the drill that it runs in.
const (
	// SocketVariable holds the path of the Server's socket.
	SocketVariable = realstep.SocketVariable
	// ByVariable holds who types: "restore.sh", or the name of a shell on a game day.
	ByVariable = realstep.ByVariable
	// BackupsVariable holds where the backups are: a directory, or s3://BUCKET/PREFIX.
	BackupsVariable = "FIREDRILL_BACKUPS"
)

// ByCompletion is the By of calls that a shell makes to complete a word.
const ByCompletion = "completion"

// BundleName is the name of the certificates' bundle among the backups.
const BundleName = "pki.bundle.tar.gz"

// Call is one request to an Estate.
type Call struct {
	By   string   // who types; may be ""
	Verb string   // one of the verbs below
	Args []string // as the verb takes them, in order; of any bytes but NUL
}

// The verbs. SignatureOf returns the arguments of each, and Signature.Help says what those with a command do. NAME is a
// host. PATH and DIR are on that host, relative to its root directory. Messages go to standard error if standard output
// is a file. Only Exec, Tool, Shell and Goals have an exit code other than 0.
const (
	List              = "ls"       // prints as PrintHosts does
	Exec              = "exec"     // runs a command as harness.Host.Exec does, with the call's streams
	Put               = "put"      // writes standard input to a file, which changes only if the input ends with io.EOF
	PutTree           = "put-tree" // unpacks standard input, a tar, under a directory
	Get               = "get"      // prints a file
	GetTree           = "get-tree" // prints a directory as a tar, with names relative to it
	Logs              = "logs"
	Start             = "start"
	Stop              = "stop"
	Status            = "status" // prints as PrintHost does
	New               = "new"
	On                = "on"
	Off               = "off"
	Reboot            = "reboot"
	Heal              = "heal"
	Certify           = "certify"
	Announce          = "announce"
	RestartComponents = "restart-components"
	StopControllers   = "stop-controllers"
	StartControllers  = "start-controllers"
	Backups           = "backups" // prints as PrintBackups does
	Backup            = "backup"  // prints a backup; one that is damaged, deleted or changed is refused before the first byte
	Bundle            = "bundle"  // prints the bundle of certificates
	Env               = "env"     // prints the current environment, an operator.Kit, as one line of JSON
	// Tool records that the caller runs one of etcd's tools (see Masked). The tool may start once something comes on
	// standard output, and its exit code is sent in decimal on standard input. Its error output may follow in
	// further lines. See Main and AwaitTool.
	Tool = "tool"
	// Join takes part in a game day, under a name that no other shell has. It prints as Env does, and lasts until the
	// caller hangs up or the game day is over. Standard error then says why. With a SESSION, which Shell and Resize
	// then get too, one person may have several shells.
	Join    = "join"
	Shell   = "shell"    // runs a shell on the workstation of real hosts, with the call's streams; in a terminal, unless TERM is ""
	Resize  = "resize"   // sets the size of the caller's terminal there
	Shells  = "shells"   // prints the names of the open shells, one on each line
	Notice  = "notice"   // reports on a game day that something is wrong
	Goals   = "goals"    // prints which goals of the recovery are met now
	Done    = "done"     // reports that the team has recovered the cluster, which ends the game day
	Leave   = "leave"    // reports that the team leaves the cluster as it is, which ends the game day
	Resume  = "resume"   // continues a paused game day
	CallOff = "call-off" // ends a game day before the team does
)

// Tools are the names of etcd's tools.
var Tools = operation.Tools

// The options of verbs. They follow the other arguments.
const (
	OptionFollow = "--follow"
	OptionJSON   = "--json"
)

// Signature is how a verb is called.
type Signature struct {
	Verb   string
	Args   string // as they are shown: "NAME DIR"
	Least  int    // how many there are, an option not counted
	Most   int
	Hosts  int    // how many of the first are host names
	Option string // may follow them; "": the verb has none
}

// Verbs lists the verbs.
func Verbs() []string {
	names := make([]string, len(operation.Table))
	for i, op := range operation.Table {
		names[i] = op.Verb
	}
	return names
}

// SignatureOf returns how a verb is called; ok is false for an unknown verb.
func SignatureOf(verb string) (s Signature, ok bool) {
	op := operation.Of(verb)
	minArgs, maxArgs := op.Arity()
	return Signature{Verb: op.Verb, Args: op.Args, Least: minArgs, Most: maxArgs, Hosts: op.Hosts(), Option: op.Option}, op.Verb != ""
}

// Help returns the verb's command, such as "host stop", and its help. If short is empty, the verb has no command of its own.
func (s Signature) Help() (command, short, long, example string) {
	op := operation.Of(s.Verb)
	return op.Command, op.Short, op.Long, op.Example
}

func (s Signature) String() string {
	text := s.Verb
	if s.Args != "" {
		text += " " + s.Args
	}
	if s.Option != "" {
		text += " [" + s.Option + "]"
	}
	return text
}

// Check returns an error if the verb or its arguments are wrong. Hosts and backups need not
// exist. Do and Server check every call, so an Estate may index Args as the verb defines them.
func (c Call) Check() error {
	s, ok := SignatureOf(c.Verb)
	if !ok {
		err := fmt.Errorf("unknown command %q", c.Verb)
		if near := nearest.Names(c.Verb, Verbs()); len(near) > 0 {
			return hint.Add(err, "did you mean %s?", strings.Join(near, " or "))
		}
		return hint.Add(err, "the commands are %s", strings.Join(Verbs(), ", "))
	}
	if err := s.check(c); err != nil {
		return hint.Add(fmt.Errorf("%s: %w", c.Verb, err), "usage: %s", s)
	}
	return nil
}

func (s Signature) check(c Call) error {
	if err := operation.CheckLine([]string{c.By}); err != nil {
		return fmt.Errorf("the caller's name %w", err)
	}
	args := c.Args
	if c.Option() {
		args = args[:len(args)-1]
	}
	if len(args) < s.Least || len(args) > s.Most {
		return fmt.Errorf("got %s", words.Count(len(c.Args), "argument"))
	}
	for i, arg := range args {
		switch {
		case i < s.Hosts && !harness.ValidHostName(arg):
			return fmt.Errorf("%q is not a host name: use lower-case letters, digits and -", arg)
		case strings.Contains(arg, "\x00"):
			return fmt.Errorf("argument %q contains a NUL character", arg)
		case i == s.Hosts && arg == "":
			return errors.New("an argument is empty")
		}
	}
	if check := operation.Of(s.Verb).Check; check != nil {
		return check(args)
	}
	return nil
}

// Option reports whether the call has its verb's option.
func (c Call) Option() bool {
	s, _ := SignatureOf(c.Verb)
	return s.Option != "" && len(c.Args) > 0 && c.Args[len(c.Args)-1] == s.Option
}

// FormatMode writes a file's permissions as Put takes them.
func FormatMode(mode fs.FileMode) string { return fmt.Sprintf("%04o", uint32(mode.Perm())) }

// ParseMode reads a file's permissions, in octal: from 0 to 0777.
func ParseMode(text string) (fs.FileMode, error) { return operation.ParseMode(text) }
