//go:build linux

package crictl

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
)

const (
	commands = "the drill's crictl has ps, pods, inspect, stop, rm, stopp, rmp, logs, exec, pull and version"
	lacks    = "the drill's crictl is an imitation, and lacks this call, which a real one may have"
)

// Command is one call of crictl.
type Command struct {
	Socket  string // path of the simulated kubelet's socket
	LogPath string // etcd's log
	EtcdDir string // directory with the binaries of etcd's image
	Streams harness.Streams
}

// Run runs crictl with the arguments after its name, and returns its exit code.
func (c Command) Run(args []string) int {
	if err := c.run(args); err != nil {
		_, _ = fmt.Fprintln(c.Streams.Err, "FATA[0000]", err)
		return 1
	}
	return 0
}

func (c Command) run(args []string) error {
	global := newFlags()
	global.StringP("runtime-endpoint", "r", "", "")
	global.StringP("image-endpoint", "i", "", "")
	if err := global.Parse(args); err != nil {
		return fmt.Errorf("%s: %w", lacks, err)
	} else if global.NArg() == 0 {
		return errors.New(commands)
	}
	name := global.Arg(0)
	f := newFlags()
	var do func(ids []string) error
	switch name {
	case "ps", "pods":
		do = c.list(f, name == "pods")
	case "inspect":
		do = c.inspect(f)
	case "version":
		do = c.version
	case "stop", "stopp", "rm", "rmp":
		do = c.end(f, strings.HasPrefix(name, "rm"), name == "stopp" || name == "rmp")
	case "logs":
		do = c.logs(f)
	case "exec":
		do = c.exec(f)
	default:
		return fmt.Errorf("%s: unknown command %q; %s", lacks, name, commands)
	}
	f.SetInterspersed(name != "exec")
	if err := f.Parse(global.Args()[1:]); err != nil {
		return fmt.Errorf("%s: %s: %w", lacks, name, err)
	}
	return do(f.Args())
}

func newFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet("crictl", pflag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.SetInterspersed(false)
	return f
}

// item is a container, or a sandbox.
type item struct {
	kubelet.Instance
	in *kubelet.Sandbox
}

// items returns the sandboxes or the containers, the newest first.
func (c Command) items(sandboxes bool) (items []item, err error) {
	all, err := kubelet.Ask(c.Socket, kubelet.Request{})
	for _, s := range all {
		if sandboxes {
			items = append(items, item{s.Instance, s})
			continue
		}
		for _, container := range s.Containers {
			items = append(items, item{*container, s})
		}
	}
	slices.SortStableFunc(items, func(a, b item) int { return b.Created.Compare(a.Created) })
	return items, err
}

// find returns the only item whose ID begins with id.
func (c Command) find(sandbox bool, id string) (item, error) {
	items, err := c.items(sandbox)
	items = slices.DeleteFunc(items, func(i item) bool { return id == "" || !strings.HasPrefix(i.ID, id) })
	switch {
	case err != nil:
		return item{}, err
	case len(items) == 0:
		return item{}, fmt.Errorf("ID %q was not found", id)
	case len(items) > 1:
		return item{}, fmt.Errorf("ID %q is ambiguous", id)
	}
	return items[0], nil
}

// end implements the subcommands stop, stopp, rm and rmp. Without --timeout, a container is killed at once.
func (c Command) end(f *pflag.FlagSet, remove, sandbox bool) func([]string) error {
	all := f.BoolP("all", "a", false, "")
	force := f.BoolP("force", "f", false, "")
	timeout := f.IntP("timeout", "t", 0, "")
	var stopped, removed string
	if sandbox {
		stopped = "Stopped sandbox "
		removed = "Removed sandbox "
	}
	one := func(id string) error {
		found, err := c.find(sandbox, id)
		if err != nil {
			return err
		}
		if remove && found.Running && !*force {
			return fmt.Errorf("%q is running, please stop it first", id)
		}
		if !remove || found.Running {
			if _, err := kubelet.Ask(c.Socket, kubelet.Request{Stop: found.ID, Grace: time.Duration(*timeout) * time.Second}); err != nil {
				return err
			}
			_, _ = fmt.Fprintln(c.Streams.Out, stopped+id)
		}
		if remove {
			if _, err = kubelet.Ask(c.Socket, kubelet.Request{Remove: found.ID}); err == nil {
				_, _ = fmt.Fprintln(c.Streams.Out, removed+id)
			}
		}
		return err
	}
	return func(ids []string) error {
		items, err := c.items(sandbox)
		if len(ids) == 0 && !*all && !remove && !sandbox { // without an ID, the real stopp, rm and rmp print their help and succeed
			return errors.New("you must specify at least one CONTAINER-ID or use --all")
		}
		for _, i := range items {
			if *all && (remove || i.Running) {
				ids = append(ids, i.ID)
			}
		}
		for _, id := range ids {
			err = errors.Join(err, one(id))
		}
		return err
	}
}

// logs prints a container's log. It goes to standard error, because etcd writes it there.
func (c Command) logs(f *pflag.FlagSet) func([]string) error {
	tail := f.Int("tail", -1, "")
	return func(ids []string) error {
		found, err := c.find(false, strings.Join(ids, " "))
		if err != nil || !found.isEtcd() {
			return err
		}
		log, err := os.ReadFile(c.LogPath)
		if err != nil {
			return err
		}
		if !found.Running {
			log = log[:min(len(log), int(found.LogTo))]
		}
		lines := slices.Collect(strings.Lines(string(log[min(len(log), int(found.LogFrom)):])))
		if *tail >= 0 {
			lines = lines[max(0, len(lines)-*tail):]
		}
		_, err = io.WriteString(c.Streams.Err, strings.Join(lines, ""))
		return err
	}
}

func (i item) isEtcd() bool { return i.Name == i.in.Pod.Container }
