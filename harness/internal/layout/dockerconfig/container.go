package dockerconfig

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// Container has the settings of a container that decide how its process runs.
type Container struct {
	Name, Image         string
	Entrypoint, Command []string // nil: the image's
	Env                 []string // NAME=VALUE; later entries override earlier ones
	Dir, User, Hostname string
	Network             string   // "host" for the host's network
	Restart             string   // its restart policy
	External            []string // its networks that must exist already
	Unavailable         []string // flags or keys that a drill cannot support: they need a registry or a log server
	Mounts              []Mount
	Ports               []Port

	// The remaining fields are set only for a Compose service.
	Project, Service string
	File             string // the first file that has the service
	Line             int
	Idle             bool // the command line starts neither the service nor one that depends on it
	DependsOn        []string
	Build            *Build   // nil: Compose does not build its image
	Unset            []string // the variables that its project uses without a value or a default
}

// Build is the build section of a service.
type Build struct {
	Context            string // a directory of the host
	Dockerfile, Target string
	Args               []string // NAME=VALUE
}

// Mount is a path of the host or a named volume that the container sees. An anonymous volume has neither.
type Mount struct {
	Inside, HostPath, Volume string
	MustExist                bool   // Docker does not create HostPath
	Unsupported              string // the unsupported key, such as subpath, that makes the host path unknown
}

// Port is a range of published TCP ports.
type Port struct {
	Address     string // the host address; "" means all addresses
	First, Last int    // on the host
	Inside      int    // the container's port for First
}

// Caller is the context in which a Docker command runs: its directory, environment and files.
type Caller struct {
	Dir      string
	Env      []string // NAME=VALUE
	Exists   func(name string) bool
	ReadFile func(name string) (string, error)
}

// Error is a mistake in a file.
type Error struct {
	File string
	Line int // 0 if unknown; Err may then include the line
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err) }
func (e *Error) Unwrap() error { return e.Err }

// Created returns the container of `docker run` or `docker create`, or the services of Compose's `up`.
func (by Caller) Created(call shellscan.EngineCall) ([]Container, error) {
	switch {
	case call.Compose && call.Verb == "up":
		return by.Services(call)
	case !call.Compose && (call.Verb == "run" || call.Verb == "create") && len(call.Operands) > 0:
		c, err := by.run(call)
		return []Container{c}, err
	}
	return nil, nil
}

// mount adds a mount, in the place of an earlier one at the same path.
func (c *Container) mount(m Mount) {
	m.Inside = path.Clean(m.Inside)
	c.Mounts = append(slices.DeleteFunc(c.Mounts, func(old Mount) bool { return old.Inside == m.Inside }), m)
}

// noteUnavailable adds a flag or a key to Unavailable, unless its value works on a drill's offline host. A later value replaces
// an earlier one.
func (c *Container) noteUnavailable(word, value string) {
	harmless := []string{"", "0", "missing", "never", "if_not_present", "journald", "json-file", "local", "none", "syslog"}
	c.Unavailable = slices.DeleteFunc(c.Unavailable, func(old string) bool { return old == word })
	if !slices.Contains(harmless, value) {
		c.Unavailable = append(c.Unavailable, word)
	}
}

// shortMount reads [SOURCE:]TARGET[:OPTIONS].
func shortMount(text, dir string) Mount {
	parts := strings.Split(text, ":")
	if len(parts) == 1 {
		return Mount{Inside: text}
	}
	if strings.IndexAny(parts[0], "/.") == 0 {
		return Mount{Inside: parts[1], HostPath: absolute(dir, parts[0])}
	}
	return Mount{Inside: parts[1], Volume: parts[0]}
}

// longMount returns the mount for the fields of --mount, or of Compose's long syntax.
func longMount(kind, source, target, dir string) Mount {
	if kind == "bind" {
		return Mount{Inside: target, HostPath: absolute(dir, source), MustExist: true}
	}
	return Mount{Inside: target, Volume: source}
}

// publish adds [ADDRESS:]PORTS:PORTS[/tcp]. It skips the forms for which Docker chooses the host's port.
func (c *Container) publish(text string) {
	parts := strings.Split(strings.TrimSuffix(text, "/tcp"), ":")
	at := len(parts) - 2
	if at < 0 {
		return
	}
	p := Port{Address: strings.Join(parts[:at], ":")}
	p.First, p.Last = portRange(parts[at])
	p.Inside, _ = portRange(parts[at+1])
	if p.First > 0 && p.Inside > 0 {
		c.Ports = append(c.Ports, p)
	}
}

// portRange reads 2379 or 2379-2380. It returns 0 for other text.
func portRange(text string) (first, last int) {
	from, to, _ := strings.Cut(text, "-")
	first, _ = strconv.Atoi(from)
	last, _ = strconv.Atoi(cmp.Or(to, from))
	return first, last
}

func absolute(dir, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", dir, name)
}
