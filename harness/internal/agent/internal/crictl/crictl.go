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

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
)

const (
	commands = "the drill's crictl has ps, pods, inspect, stop, rm, stopp, rmp, logs, exec, pull and version"
	lacks    = "the drill's crictl is an imitation, and lacks this call, which a real one may have"
)

var (
	errUnsupported = errors.New(lacks)
	errHelp        = errors.New("the original prints its help, does nothing, and succeeds")
)

func unsupported(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errUnsupported, fmt.Sprintf(format, args...))
}

// Command is one call of crictl.
type Command struct {
	Socket     string // path of the simulated kubelet's socket
	LogPath    string // etcd's log
	EtcdDir    string // directory with the binaries of etcd's image
	ConfigPath string // the node's crictl.yaml
	Streams    harness.Streams
	AtTerminal bool // the input is a terminal, or would be one on a real node
	// Unsupported, if not nil, reports a call that the original may accept. The caller may discard the error message.
	Unsupported func()
}

// Run runs crictl with the arguments after its name, and returns its exit code.
func (c Command) Run(args []string) int {
	err := c.run(args)
	switch {
	case err == nil:
		return 0
	case errors.Is(err, errHelp):
		_, _ = fmt.Fprintln(c.Streams.Out, "USAGE: crictl [global options] command [command options] [arguments...]\n"+commands)
		return 0
	case errors.Is(err, errUnsupported) && c.Unsupported != nil:
		c.Unsupported()
	}
	_, _ = fmt.Fprintln(c.Streams.Err, "FATA[0000]", err)
	return 1
}

func (c Command) run(args []string) error {
	global := newFlags()
	runtime := withShort(global, global.String, "runtime-endpoint", "r", os.Getenv("CONTAINER_RUNTIME_ENDPOINT"))
	images := withShort(global, global.String, "image-endpoint", "i", os.Getenv("IMAGE_SERVICE_ENDPOINT"))
	if err := global.parse(args); err != nil {
		return err
	}
	for _, endpoint := range []string{*runtime, *images} {
		if endpoint != "" && !c.serves(endpoint) {
			return unsupported("the endpoint %s; if your nodes have it, make it the runtime-endpoint in their %s", endpoint, c.ConfigPath)
		}
	}
	if global.NArg() == 0 {
		return errHelp
	}
	f := newFlags()
	var do func(operands []string) error
	switch name := global.Arg(0); name {
	case "ps", "pods":
		do = c.list(f, name == "pods")
	case "inspect":
		do = c.inspect(f)
	case "version":
		do = c.version
	case "stop":
		do = c.stop(f)
	case "stopp":
		do = c.stopSandboxes
	case "rm", "rmp":
		do = c.remove(f, name == "rmp")
	case "logs":
		do = c.logs(f)
	case "exec":
		do = c.exec(f)
	case "pull": // the script in front of this program answers the others
		return unsupported("pull with anything but one image")
	default:
		return unsupported("unknown command %q; %s", name, commands)
	}
	if err := f.parse(global.Args()[1:]); err != nil {
		return err
	}
	return do(f.Args())
}

// serves reports whether the user's nodes are known to have an endpoint: it is containerd's, or the one in their crictl.yaml.
func (c Command) serves(endpoint string) bool {
	var config struct {
		Endpoint string `json:"runtime-endpoint"`
	}
	text, _ := os.ReadFile(c.ConfigPath) // most nodes have none
	_ = yaml.Unmarshal(text, &config)
	socket := func(endpoint string) string {
		return strings.Replace(strings.TrimPrefix(endpoint, "unix://"), "/var/run/", "/run/", 1)
	}
	return socket(endpoint) == "/run/containerd/containerd.sock" || socket(endpoint) == socket(config.Endpoint)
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

// refuseLateFlags refuses a flag after an ID. The original takes it for another ID, and whether an unknown ID is an error
// depends on the runtime.
func refuseLateFlags(ids []string) error {
	if at := slices.IndexFunc(ids, func(id string) bool { return strings.HasPrefix(id, "-") }); at >= 0 {
		return unsupported("%s after an ID, where the original does not read flags", ids[at])
	}
	return nil
}

// stop implements the subcommand stop. Without --timeout, a container is killed at once.
func (c Command) stop(f flags) func([]string) error {
	all := withShort(f, f.Bool, "all", "a", false)
	timeout := withShort(f, f.Int, "timeout", "t", 0)
	return func(ids []string) error {
		items, err := c.items(false)
		switch {
		case err != nil:
			return err
		case *all && len(ids) > 0:
			return errors.New("cannot specify CONTAINER-ID(s) when using --all")
		case !*all && len(ids) == 0:
			return errors.New("you must specify at least one CONTAINER-ID or use --all")
		}
		for _, i := range items {
			if *all && i.Running {
				ids = append(ids, i.ID)
			}
		}
		if len(ids) == 0 {
			_, _ = fmt.Fprintln(c.Streams.Out, "No running containers found.")
		}
		return c.stopInTurn(false, ids, time.Duration(*timeout)*time.Second)
	}
}

// stopSandboxes implements the subcommand stopp.
func (c Command) stopSandboxes(ids []string) error {
	if len(ids) == 0 {
		return errHelp
	}
	return c.stopInTurn(true, ids, 0)
}

// stopInTurn stops containers or sandboxes, up to the first failure.
func (c Command) stopInTurn(sandbox bool, ids []string, grace time.Duration) error {
	if err := refuseLateFlags(ids); err != nil {
		return err
	}
	for _, id := range ids {
		found, err := c.find(sandbox, id)
		if err != nil {
			return err
		}
		if _, err := kubelet.Ask(c.Socket, kubelet.Request{Stop: found.ID, Grace: grace}); err != nil {
			return err
		}
		c.printDone(sandbox, "Stopped", id)
	}
	return nil
}

func (c Command) printDone(sandbox bool, verb, id string) {
	if sandbox {
		id = verb + " sandbox " + id
	}
	_, _ = fmt.Fprintln(c.Streams.Out, id)
}

// remove implements the subcommands rm and rmp.
func (c Command) remove(f flags, sandbox bool) func([]string) error {
	all := withShort(f, f.Bool, "all", "a", false)
	force := withShort(f, f.Bool, "force", "f", false)
	one := func(id string) error {
		found, err := c.find(sandbox, id)
		switch {
		case err != nil:
		case found.Running && !*force:
			err = fmt.Errorf("%q is running, please stop it first", id)
		case found.Running:
			err = c.stopInTurn(sandbox, []string{id}, 0)
		}
		if err != nil {
			return err
		}
		if _, err = kubelet.Ask(c.Socket, kubelet.Request{Remove: found.ID}); err == nil {
			c.printDone(sandbox, "Removed", id)
		}
		return err
	}
	return func(ids []string) error {
		items, err := c.items(sandbox)
		if err := errors.Join(err, refuseLateFlags(ids)); err != nil {
			return err
		}
		if *all {
			ids = nil
			for _, i := range items {
				ids = append(ids, i.ID)
			}
		} else if len(ids) == 0 {
			return errHelp
		}
		for _, id := range ids {
			err = errors.Join(err, one(id))
		}
		return err
	}
}

// logs prints a container's log. It goes to standard error, because etcd writes it there.
func (c Command) logs(f flags) func([]string) error {
	tail := f.Int("tail", -1, "")
	return func(ids []string) error {
		if len(ids) == 0 {
			return errors.New("ID cannot be empty")
		} else if len(ids) > 1 {
			return errHelp
		}
		found, err := c.find(false, ids[0])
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
