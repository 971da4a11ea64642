//go:build linux

package crictl

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/docker/go-units"
)

// shortID is the length of an ID in a table.
const shortID = 13

type object = map[string]any

func (i item) isSandbox() bool { return i.ID == i.in.ID }

// state returns the name of the state for table output and for JSON output.
func (i item) state() (short, long string) {
	switch {
	case i.isSandbox() && i.Running:
		return "Ready", "SANDBOX_READY"
	case i.isSandbox():
		return "NotReady", "SANDBOX_NOTREADY"
	case i.Running:
		return "Running", "CONTAINER_RUNNING"
	}
	return "Exited", "CONTAINER_EXITED"
}

// labels returns the labels that a kubelet sets. Only a sandbox also gets the Pod's labels (kubernetes
// pkg/kubelet/kuberuntime/labels.go).
func (i item) labels() map[string]string {
	labels := map[string]string{"io.kubernetes.pod.name": i.in.Name, "io.kubernetes.pod.namespace": i.in.Pod.Namespace}
	if i.isSandbox() {
		maps.Copy(labels, i.in.Pod.Labels)
	} else {
		labels["io.kubernetes.container.name"] = i.Name
	}
	return labels
}

func (i item) imageID() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(i.in.Pod.Images[i.Name])))
}

func (i item) object() object {
	_, state := i.state()
	return object{"id": i.ID, "metadata": object{"name": i.Name, "attempt": i.Attempt}, "state": state, "labels": i.labels()}
}

// list implements the subcommands ps and pods.
func (c Command) list(f flags, sandboxes bool) func([]string) error {
	all := new(true)
	if !sandboxes {
		all = withShort(f, f.Bool, "all", "a", false)
	}
	quiet := withShort(f, f.Bool, "quiet", "q", false)
	state := withShort(f, f.String, "state", "s", "")
	output := withShort(f, f.String, "output", "o", "table")
	name := f.String("name", "", "")
	namespace := f.String("namespace", "", "")
	selected := f.labels()
	key := "containers"
	states := []string{"created", "running", "exited", "unknown"}
	if sandboxes {
		key = "items"
		states = []string{"ready", "notready"}
	}
	return func(operands []string) error {
		if len(operands) > 0 {
			return errHelp
		}
		if *state != "" && !slices.Contains(states, strings.ToLower(*state)) {
			return fmt.Errorf("--state should be one of %s", strings.Join(states, ", "))
		}
		names, badName := regexp.Compile(*name)
		namespaces, badNamespace := regexp.Compile(*namespace)
		labels, badLabel := selected()
		items, err := c.items(sandboxes)
		if err := errors.Join(err, badName, badNamespace, badLabel); err != nil {
			return err
		}
		items = slices.DeleteFunc(items, func(i item) bool {
			short, _ := i.state()
			listed := strings.EqualFold(short, *state) || (*state == "" && (i.Running || *all))
			for label, value := range labels {
				has, ok := i.labels()[label]
				listed = listed && ok && has == value
			}
			return !listed || !names.MatchString(i.Name) || !namespaces.MatchString(i.in.Pod.Namespace)
		})
		switch *output {
		case "table":
			return c.printTable(items, sandboxes, *quiet)
		case "json":
			objects := []object{}
			for _, i := range items {
				objects = append(objects, i.object())
			}
			return c.printJSON(object{key: objects})
		}
		return unsupported("--output %s; it has table and json", *output)
	}
}

func (c Command) printTable(items []item, sandboxes, quiet bool) error {
	table := tabwriter.NewWriter(c.Streams.Out, 20, 1, 3, ' ', 0)
	row := func(cells ...string) { _, _ = fmt.Fprintln(table, strings.Join(cells, "\t")) }
	switch {
	case quiet:
	case sandboxes:
		row("POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME")
	default:
		row("CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE")
	}
	for _, i := range items {
		state, _ := i.state()
		age := units.HumanDuration(time.Since(i.Created)) + " ago"
		attempt := strconv.Itoa(i.Attempt)
		switch {
		case quiet:
			row(i.ID)
		case sandboxes:
			row(i.ID[:shortID], age, state, i.Name, i.in.Pod.Namespace, attempt, "(default)")
		default:
			row(i.ID[:shortID], i.imageID()[:shortID], age, state, i.Name, attempt, i.in.ID[:shortID], i.in.Name, i.in.Pod.Namespace)
		}
	}
	return table.Flush()
}

func (c Command) inspect(f flags) func([]string) error {
	output := withShort(f, f.String, "output", "o", "json")
	return func(ids []string) error {
		if *output != "json" {
			return unsupported("--output %s; it has json", *output)
		}
		if len(ids) != 1 {
			return unsupported("inspect with anything but one ID after its flags")
		}
		found, err := c.find(false, ids[0])
		if err != nil {
			return err
		}
		status := found.object()
		status["exitCode"] = found.ExitCode
		return c.printJSON(object{"status": status, "info": object{"pid": found.PID}})
	}
}

// version prints the runtime's version. Like the real crictl, it fails while containerd is stopped.
func (c Command) version(operands []string) error {
	if len(operands) > 0 {
		return errHelp
	}
	_, err := c.items(true)
	if err == nil {
		_, err = fmt.Fprint(c.Streams.Out, "Version:  0.1.0\nRuntimeName:  containerd\nRuntimeVersion:  v2.0.0-firedrill\nRuntimeApiVersion:  v1\n")
	}
	return err
}

func (c Command) printJSON(o object) error {
	out := json.NewEncoder(c.Streams.Out)
	out.SetIndent("", "  ")
	return out.Encode(o)
}
