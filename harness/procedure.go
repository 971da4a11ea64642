package harness

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Source names the place in a document that a rule or a step was read from.
type Source struct {
	Document string `json:"document,omitempty"` // title, e.g. "Talos: Disaster Recovery"
	Section  string `json:"section,omitempty"`  // heading or step, e.g. "step 7.1"
}

func (s Source) String() string {
	if s.Section == "" {
		return s.Document
	}
	return s.Document + ", " + s.Section
}

// Procedure is the runbook under test. It only provides a list of steps, so it can observe the cluster only through their
// output.
type Procedure interface {
	// Steps returns the steps for a cluster of the given hosts, which are sorted by name. An error explains why the source
	// document does not apply to such a cluster.
	Steps(hosts []string) ([]Step, error)
}

// Step is one numbered line of a runbook.
type Step struct {
	Name string // in the imperative, unique within the procedure: "stop etcd on all masters"
	From Source // where the document asks for it; zero means etcd or good practice demands it, and Why says so
	Why  string // the reason for a step that the document lacks, or that is a substitute; shown by explain
	On   Selector
	// AtOnce runs the step on all its hosts in parallel, and not one after another.
	AtOnce bool
	Do     Action
	// Await repeats the action until it succeeds or the procedure runs out of time.
	Await bool
	// Precondition means that if the step exits non-zero, the procedure refuses, and the output is the reason.
	Precondition bool
	// Learns takes facts out of the output, for later steps.
	Learns []Fact
	// Replaces marks the step that replaces the cluster's history, such as a restore or a forced start. Members then start from
	// data that may lack acknowledged writes. HistoryReplaced is recorded when the step begins.
	Replaces bool
	// Completes is the phase that ends with this step, "" if there is none.
	Completes Phase
	// Skipped means that the step is left out, to show the harm that it prevents.
	Skipped bool
	// Cut, if not 0, stops the step this long after it began. The step then counts as done.
	Cut time.Duration
}

// Phase is a part of a recovery whose end is timed.
type Phase string

// Phases that a step can complete.
const (
	Fetch   Phase = "fetch"   // backup and keys are on the hosts
	Restore Phase = "restore" // data directories are ready
)

// Fact is something that a step prints and later steps need, such as the ID of a new member. Scripts use it as {{known
// "ID of m2"}}.
type Fact struct {
	Name    string // "ID of m2"
	Pattern string // regular expression (RE2) over standard output; its first group is the fact
}

// Refuses reports whether an exit status of this step means that the procedure does not apply.
func (s Step) Refuses(exit int) bool {
	own := false
	switch s.Do.(type) {
	case Executable, ByTeam:
		own = true
	}
	return (exit != 0 && s.Precondition) || (own && exit == DoesNotApply)
}

// Action is the work of a step. It runs on one host, or on the operator's machine.
type Action interface {
	// String is the command as an operator would type it, a template (see Desk).
	fmt.Stringer
	// Do runs the action. text is the result of String with its template expanded. on is the host, or nil for the operator's
	// machine. An error means that the action could not be run. If it ran and failed, the exit code is non-zero.
	Do(ctx context.Context, site Site, on Host, text string) (Output, error)
}

// Site has the resources of an on-call engineer during the recovery: hosts, backups, a shell. It never gives access to the
// operation log.
type Site interface {
	// Provision creates a new, clean host under this name.
	Provision(ctx context.Context, name string) error
	// Fetch copies the newest valid backup to a host, or an older backup if back, the number of backups to skip, is positive.
	// It returns the backup's name. The error wraps ErrNoBackup if there is no such backup. Any other error means that
	// firedrill failed, or that the host is off.
	Fetch(ctx context.Context, on Host, path string, back int) (string, error)
	// FetchBundle copies the bundle of certificates to a host. It fails in the same ways as Fetch.
	FetchBundle(ctx context.Context, on Host, path string) (string, error)
	// Certify issues new certificates for a host, with the CA in the bundle at this path on the host.
	Certify(ctx context.Context, on Host, path string) (string, error)
	// Announce points all clients at these hosts only.
	Announce(ctx context.Context, hosts []string) error
	// RestartClients restarts every long-lived client, as the components of Kubernetes are restarted: each drops its
	// cache and lists again. It returns when all have.
	RestartClients(ctx context.Context) error
	// Execute runs a program of the user on the operator's machine, which reaches the hosts only by `firedrill host …`. Its
	// child processes end with it. The error wraps ErrNotExecutable if the program cannot be run at all. If it fails, the exit
	// code says so.
	Execute(ctx context.Context, path string) (Output, error)
	// AwaitTeam waits until the team says that it is done. The exit code is DoesNotApply if the team leaves the cluster as it
	// is, and another non-zero code if somebody stopped it before. The output says who did, and why.
	AwaitTeam(ctx context.Context) (Output, error)
}

// ErrNotExecutable is returned by Site.Execute for a file that is not a program, or that may not be run.
var ErrNotExecutable = errors.New("it cannot be executed")

// ErrNoBackup is returned by Site.Fetch if no backup was taken, or all are damaged.
var ErrNoBackup = errors.New("no valid backup")

// Script is an Action: POSIX sh on a host, a template (see Desk).
type Script string

func (s Script) String() string { return strings.TrimSpace(string(s)) }

// Do runs the rendered script on the host.
func (s Script) Do(ctx context.Context, _ Site, on Host, text string) (Output, error) {
	if on == nil {
		return Output{}, fmt.Errorf("run %q: a script needs a host to run on", text)
	}
	return on.Run(ctx, text)
}

// NewHosts is an Action on the operator's machine: create new, clean machines. They may have the names of hosts that are gone.
type NewHosts struct{ Names []string }

func (a NewHosts) String() string { return "firedrill host new " + strings.Join(a.Names, " ") }

// Do provisions the hosts: all at once on a drill's site, and one after another on any other.
func (a NewHosts) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	begun := time.Now()
	if err := a.provision(ctx, site); err != nil {
		return Output{}, err
	}
	return Output{Stdout: "up: " + strings.Join(a.Names, " ") + "\n", Duration: time.Since(begun)}, nil
}

// batchProvisioner is a Site that creates several hosts at once.
type batchProvisioner interface {
	ProvisionAll(ctx context.Context, names []string) error
}

func (a NewHosts) provision(ctx context.Context, site Site) error {
	if concurrent, ok := site.(batchProvisioner); ok {
		return concurrent.ProvisionAll(ctx, a.Names)
	}
	for _, name := range a.Names {
		if err := site.Provision(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// PowerOn is an Action on a host that is off: it comes back with the same disk and the same addresses.
type PowerOn struct{}

func (PowerOn) String() string { return "firedrill host on {{name}}" }

// Do powers the host on, unless it is on: a procedure may be started a second time.
func (PowerOn) Do(ctx context.Context, _ Site, on Host, _ string) (Output, error) {
	if _, err := on.Etcd(ctx); err == nil {
		return Output{Stdout: on.Name() + " is already on\n"}, nil
	}
	begun := time.Now()
	err := on.PowerOn(ctx)
	return Output{Duration: time.Since(begun)}, err
}

// Reboot is an Action on a host: off and on again, with its disk.
type Reboot struct{}

func (Reboot) String() string { return "firedrill host reboot {{name}}" }

// Do syncs the host's disk, and powers the host off and on.
func (Reboot) Do(ctx context.Context, _ Site, on Host, _ string) (Output, error) {
	if h, ok := on.(Impairable); ok && h.Faultable().Disk {
		_, _ = on.Run(ctx, "sync") // a host that is off, or whose disk fails, reboots all the same
	}
	return powerCycle(ctx, on)
}

func powerCycle(ctx context.Context, on Host) (Output, error) {
	begun := time.Now()
	if err := on.PowerOff(ctx); err != nil {
		return Output{}, err
	}
	err := on.PowerOn(ctx)
	return Output{Duration: time.Since(begun)}, err
}

// FetchBackup is an Action on a host: copy the newest valid backup to it.
type FetchBackup struct {
	To   string // path on the host
	Back int    // how many of the newest backups to skip
}

func (a FetchBackup) String() string {
	if a.Back > 0 {
		return fmt.Sprintf("firedrill host cp \"$FIREDRILL_BACKUPS\"/<newest that verifies, less %d> {{name}}:%s", a.Back, a.To)
	}
	return "firedrill host cp \"$FIREDRILL_BACKUPS\"/<newest that verifies> {{name}}:" + a.To
}

// Do fetches the backup. If there is none, the step fails. If it cannot be read or copied, that is an error.
func (a FetchBackup) Do(ctx context.Context, site Site, on Host, _ string) (Output, error) {
	return runSiteOperation("fetch a backup", func() (string, error) { return site.Fetch(ctx, on, a.To, a.Back) })
}

// runSiteOperation runs an operation of the Site, and converts its result to a step's Output. ErrNoBackup becomes exit code 1.
func runSiteOperation(what string, do func() (string, error)) (Output, error) {
	begun := time.Now()
	text, err := do()
	if errors.Is(err, ErrNoBackup) {
		return Output{Stderr: err.Error() + "\n", ExitCode: 1, Duration: time.Since(begun)}, nil
	}
	if err != nil {
		return Output{Duration: time.Since(begun)}, fmt.Errorf("%s: %w", what, err)
	}
	return Output{Stdout: text + "\n", Duration: time.Since(begun)}, nil
}

// FetchBundle is an Action on a host: copy the bundle of certificates to it.
type FetchBundle struct{ To string } // path on the host

func (a FetchBundle) String() string {
	return "firedrill host cp \"$FIREDRILL_BACKUPS\"/pki.bundle.tar.gz {{name}}:" + a.To
}

// Do fetches the bundle.
func (a FetchBundle) Do(ctx context.Context, site Site, on Host, _ string) (Output, error) {
	return runSiteOperation("fetch the certificate bundle", func() (string, error) { return site.FetchBundle(ctx, on, a.To) })
}

// Certify is an Action on a host: issue new certificates with the CA in a bundle on the host.
type Certify struct{ Bundle string } // path on the host

func (a Certify) String() string { return "firedrill host certify {{name}} " + a.Bundle }

// Do makes the certificates.
func (a Certify) Do(ctx context.Context, site Site, on Host, _ string) (Output, error) {
	return runSiteOperation("generate certificates", func() (string, error) { return site.Certify(ctx, on, a.Bundle) })
}

// Announce is an Action on the operator's machine: point clients at these hosts.
type Announce struct{ Hosts []string }

func (a Announce) String() string { return "firedrill announce " + strings.Join(a.Hosts, " ") }

// Do announces the hosts.
func (a Announce) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	return Output{}, site.Announce(ctx, a.Hosts)
}

// RestartComponents is an Action on the operator's machine: restart the long-lived clients, such as kube-apiserver, so that
// none goes on with outdated data.
type RestartComponents struct{}

func (RestartComponents) String() string { return "firedrill restart-components" }

// Do restarts the clients. They cannot start while etcd is unavailable, in which case the procedure times out.
func (RestartComponents) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	begun := time.Now()
	err := site.RestartClients(ctx)
	return Output{Duration: time.Since(begun)}, err
}

// Controllers is also implemented by a Site if Kubernetes' controllers can be stopped on it. Each method returns a line
// that describes its action.
type Controllers interface {
	// StopControllers ends kube-controller-manager and kube-scheduler.
	StopControllers(ctx context.Context) (string, error)
	// StartControllers starts both components once the API server has been responding for the given duration.
	StartControllers(ctx context.Context, answered time.Duration) (string, error)
}

// StopControllers is an Action on the operator's machine: end kube-controller-manager and kube-scheduler. When etcd serves
// other data than before, they would act on their old caches, and delete healthy pods.
type StopControllers struct{}

func (StopControllers) String() string { return "firedrill stop-controllers" }

// Do stops the controllers. A drill without Kubernetes only records the step.
func (StopControllers) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	return runSiteOperation("stop the controllers", func() (string, error) {
		if of, ok := site.(Controllers); ok {
			return of.StopControllers(ctx)
		}
		return "this drill has no Kubernetes: nothing to stop", nil
	})
}

// ControllersWait is how long the API server should have answered before the controllers are started, because by then its
// caches match etcd.
const ControllersWait = 6 * time.Second

// StartControllers is an Action on the operator's machine: start kube-controller-manager and kube-scheduler once the API server
// has answered for a while.
type StartControllers struct {
	After time.Duration // how long the API server must have been responding; ControllersWait is a good choice
}

func (a StartControllers) String() string {
	return "firedrill start-controllers --after " + a.After.String()
}

// Do starts the controllers. A drill without Kubernetes only records the step.
func (a StartControllers) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	return runSiteOperation("start the controllers", func() (string, error) {
		if of, ok := site.(Controllers); ok {
			return of.StartControllers(ctx, a.After)
		}
		return "this drill has no Kubernetes: nothing to start", nil
	})
}

// DoesNotApply is the exit status by which a runbook or a team refuses, because the recovery does not apply and nothing
// was touched. Shells and their commands do not use it.
const DoesNotApply = 77

// Executable is an Action on the operator's machine: run the user's own program instead of a procedure's steps. Exit status 0
// means that it is done, DoesNotApply that it refuses, and any other that it failed.
type Executable struct{ Path string } // absolute

func (a Executable) String() string { return a.Path }

// Do runs the program. If it cannot be run, the exit status is 126, as in a shell.
func (a Executable) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	begun := time.Now()
	out, err := site.Execute(ctx, a.Path)
	if errors.Is(err, ErrNotExecutable) {
		return Output{Stderr: err.Error() + "\n", ExitCode: 126, Duration: time.Since(begun)}, nil
	}
	return out, err
}
