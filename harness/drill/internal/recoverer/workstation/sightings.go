package workstation

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/lack"
	"github.com/etcd-firedrill/firedrill/harness/internal/realstep"
)

// sighting is something that was missing on a machine. It may be a lack, or a mistake of the runbook.
type sighting struct {
	Lack    harness.Lack
	line    string // the place of the script's command that ran; Place may be that of a task in it
	args    string // of the call
	probe   bool   // the runbook only asked for it, so it counts only if the runbook then gives up
	inTask  bool   // of Ansible
	printed bool   // it was read in the runbook's output, where it may have come from another machine

	times int
	last  time.Duration
}

// sightings collects the sightings of one run of a runbook.
type sightings struct {
	now func() time.Duration

	mu   sync.Mutex
	list []sighting
}

// maxSightings bounds the sightings of one kind, because a command may miss thousands of files.
const maxSightings = 500

func (ss *sightings) add(s sighting) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	ofKind := 0
	for i, old := range ss.list {
		if old.Lack.Kind != s.Lack.Kind {
			continue
		}
		ofKind++
		if old.Lack.Name == s.Lack.Name && old.Lack.Host == s.Lack.Host && old.Lack.Place == s.Lack.Place && old.args == s.args && old.probe == s.probe && old.printed == s.printed {
			ss.list[i].times, ss.list[i].last, ss.list[i].Lack.Step = old.times+1, ss.now(), s.Lack.Step
			return
		}
	}
	if ofKind < maxSightings {
		s.Lack.At, s.last, s.times = ss.now(), ss.now(), 1
		ss.list = append(ss.list, s)
	}
}

// read adds a sighting for each message in an output. at says where it was printed.
func (ss *sightings) read(output string, at sighting) {
	for line := range strings.Lines(output) {
		if l, ok := lack.In(line); ok {
			at.Lack.Kind, at.Lack.Name = l.Kind, l.Name
			ss.add(at)
		}
	}
}

// all returns the sightings, without those that only repeat another one in the runbook's output.
func (ss *sightings) all() []sighting {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ss.list), func(s sighting) bool {
		return s.printed && slices.ContainsFunc(ss.list, func(o sighting) bool {
			return !o.printed && o.Lack.Name == s.Lack.Name && (s.line == "" || o.line == "" || s.line == o.line)
		})
	})
}

func (ss *sightings) reset() {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	ss.list = nil
}

// observerFiles returns the files by which a machine reports its lacks.
func observerFiles() map[string]string {
	const python = "/usr/lib/python3/dist-packages/firedrill_lacks"
	return map[string]string{
		ownDir + "/observe":       embedded("observe"),
		ownDir + "/notfound.bash": embedded("notfound.bash"),
		python + ".py":            embedded("firedrill_lacks.py"),
		// Python runs this line at each start: see its module site. Ansible says by itself what it misses.
		python + ".pth": `import os, sys; "FIREDRILL_BY" in os.environ and "FIREDRILL_TASK" not in os.environ and ` +
			`"bin/ansible" not in sys.argv[0] and __import__("firedrill_lacks")` + "\n",
	}
}

// retried stands for the arguments of a task that Ansible tries again.
const retried = "until:"

// reported takes a machine's report of something that is missing.
func (r *runner) reported(report realstep.Step) {
	r.mu.Lock()
	during := r.running[report.Host]
	r.mu.Unlock()
	s := during.sighting()
	if report.Kind == realstep.Retry {
		s.args = retried
		r.sightings.read(report.Command, s)
		for _, silent := range during.silentlyMissed() {
			silent.args = retried
			r.sightings.add(silent)
		}
		return
	}
	s.Lack.Kind, s.Lack.Name, s.Lack.Host = harness.LackKind(report.Key), report.Title, report.Host
	s.line, s.args, s.probe = cmp.Or(report.Place, s.line), report.Command, report.Kind == realstep.Probe
	if !during.isTask() {
		s.Lack.Place = s.line
	}
	r.sightings.add(s)
}

// sighting returns a sighting during a step, without its kind and name.
func (r recorded) sighting() sighting {
	s := sighting{Lack: harness.Lack{Host: r.record.Host, Place: r.record.Place, Step: r.record.Number}, inTask: r.isTask()}
	if !s.inTask {
		s.line = s.Lack.Place
	}
	return s
}

// scope returns the facts that distinguish a lack from a mistake.
func (r *runner) scope() lack.Scope {
	site := r.workstation.site
	source, _ := r.runbook.Files.Read(r.runbook.name) // without it, its functions are not known
	scope := lack.Scope{Cluster: r.workstation.layout, Files: r.runbook.Files, CopiedTo: runbookDir, Source: string(source)}
	for _, m := range scope.Cluster.Members {
		scope.Addresses = append(scope.Addresses, m.Address.String())
		for _, address := range m.IPv6 {
			scope.Addresses = append(scope.Addresses, address.String())
		}
	}
	for _, h := range site.Hosts.WithOthers() {
		scope.Addresses = append(scope.Addresses, h.PeerAddress())
	}
	return scope
}

// confirmed returns the sightings that are lacks.
func (r *runner) confirmed(ctx context.Context, seen []sighting) (lacks []sighting) {
	if len(seen) == 0 {
		return nil
	}
	scope := r.scope()
	for _, s := range seen {
		var ok bool
		if s.Lack, ok = scope.Confirm(s.Lack); ok && (s.Lack.Kind != harness.LacksProgram || !r.hasProgram(ctx, s.Lack.Host, s.Lack.Name)) {
			lacks = append(lacks, s)
		}
	}
	return lacks
}

// hasProgram reports whether root's bash knows a command. If the runbook missed it all the same, it had another PATH,
// another shell, or was in etcd's container.
func (r *runner) hasProgram(ctx context.Context, host, name string) bool {
	if has, known := r.programs.Load([2]string{host, name}); known {
		return has.(bool)
	}
	h, err := r.workstation.machine(ctx, host)
	if err == nil {
		_, err = output(ctx, h, "/bin/bash", "-c", `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin; command -v -- "$0" || [[ $0 == /* && -e $0 ]]`, name)
	}
	if ctx.Err() == nil { // otherwise the machine has not answered
		r.programs.Store([2]string{host, name}, err == nil)
	}
	return err == nil
}
