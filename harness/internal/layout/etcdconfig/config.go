package etcdconfig

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Process is how etcd is started.
type Process struct {
	Args []string // with the program first
	Env  []string // NAME=VALUE; later entries override earlier ones
	Dir  string   // the working directory; "": the root
	// ReadFile reads the configuration file. It gets an absolute path, as etcd sees it.
	ReadFile func(string) ([]byte, error)
}

// Source tells where a setting comes from.
type Source string

// The sources.
const (
	Default  Source = "default"
	Flag     Source = "flag"
	Variable Source = "variable"
	File     Source = "configuration file"
)

// Setting is one setting of etcd.
type Setting struct {
	Value  string
	Source Source
	Word   string // its name in the source, such as --data-dir, ETCD_DATA_DIR or data-dir
	arg    int    // for a flag, the index of the argument that contains the value
}

// Config has the settings of one etcd. They are named like its flags, without the dashes.
type Config struct {
	File    string // the absolute path of the configuration file, or "" without one
	process Process
	given   map[string]Setting
	fileSet Setting        // the flag or variable that specified File
	keys    map[string]any // the decoded content of File
}

// ErrNoServer says that etcd prints its version or its help, or runs a gateway or a proxy.
var ErrNoServer = errors.New("these arguments do not start an etcd server")

// Error says why etcd refuses to start.
type Error struct {
	Word string // the invalid argument or variable; "" if the error is in the configuration file
	File string // the configuration file, if it is wrong
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("%s: %v", cmp.Or(e.Word, e.File), e.Err) }
func (e *Error) Unwrap() error { return e.Err }

// Read returns the settings with which etcd would run. Its error is ErrNoServer or an *Error.
func Read(p Process) (*Config, error) {
	c := &Config{process: p, given: map[string]Setting{}}
	if err := c.readFlags(); err != nil {
		return nil, err
	}
	variables := map[string]Setting{}
	for _, variable := range p.Env {
		word, value, _ := strings.Cut(variable, "=")
		name := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(word, "ETCD_"), "_", "-"))
		if word == variableOf(name) && name != "version" {
			variables[name] = Setting{Value: value, Source: Variable, Word: word}
		}
	}
	// With a file, etcd ignores all other flags and variables.
	for _, c.fileSet = range []Setting{c.given["config-file"], variables["config-file"]} {
		if c.fileSet.Value != "" {
			c.File = c.absolute(c.fileSet.Value)
			c.given = map[string]Setting{}
			if err := c.readFile(); err != nil {
				return nil, &Error{File: c.File, Err: err}
			}
			return c, nil
		}
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		v := variables[name]
		if flag, both := c.given[name]; both {
			return nil, &Error{Word: v.Word, Err: fmt.Errorf("etcd does not start if both this variable and the flag %s are set", flag.Word)}
		}
		if v.Value != "" {
			c.given[name] = v
		}
	}
	return c, nil
}

// Of is the inverse of Flags. If a setting is repeated, the last value wins.
func Of(flags []string) *Config {
	c := &Config{given: map[string]Setting{}}
	for _, flag := range flags {
		name, value, _ := strings.Cut(flag, "=")
		c.given[name] = Setting{Value: value, Source: Flag}
	}
	return c
}

func variableOf(name string) string {
	return "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// booleans are the flags that take no value from the next argument, without those that begin with "experimental-". The last
// two lines have the flags that etcd ignores (IgnoredFlag in pkg/flags, and server/etcdmain/config.go).
var booleans = strings.Fields(`auto-tls client-cert-auth debug discovery-insecure-skip-tls-verify discovery-insecure-transport
	enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof enable-v2 force-new-cluster
	initial-election-tick-advance memory-mlock peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification pre-vote
	socket-reuse-address socket-reuse-port strict-reconfig-check unsafe-no-fsync version h help
	cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer max-retry-attempts
	peer-heartbeat-interval peer-election-timeout retry-interval snapshot v vv`)

// readFlags parses the arguments like Go's flag package: flags have one or two dashes, and the last value wins.
func (c *Config) readFlags() error {
	args := c.process.Args
	if len(args) > 1 && (args[1] == "gateway" || args[1] == "grpc-proxy") {
		return ErrNoServer
	}
	for i := 1; i < len(args) && (args[i] != "--" || i+1 < len(args)); i++ {
		word, value, joined := strings.Cut(args[i], "=")
		name := strings.TrimPrefix(strings.TrimPrefix(word, "-"), "-")
		last := i+1 == len(args)
		switch {
		case name == word || name == "" || name[0] == '-':
			return &Error{Word: cmp.Or(args[i], `""`), Err: errors.New("etcd does not start with an argument that is not a flag")}
		case joined:
		case slices.Contains(booleans, name), strings.HasPrefix(name, "experimental-") && (last || strings.HasPrefix(args[i+1], "-")):
			value = "true"
		case last:
			return &Error{Word: word, Err: errors.New("the flag has no value")}
		default:
			i++
			value = args[i]
		}
		if before := c.given[name].Value; name == "feature-gates" && before != "" {
			value = before + "," + value // etcd merges them (pkg/featuregate)
		}
		c.given[name] = Setting{Value: value, Source: Flag, Word: word, arg: i}
		if name == "h" || name == "help" {
			return ErrNoServer
		}
	}
	if c.Bool("version") {
		return ErrNoServer
	}
	return nil
}

// Lookup returns a setting. It knows the defaults of the name, the data directory, the URLs and the initial cluster. The
// default URLs always use localhost, although a real etcd that listens on 0.0.0.0 advertises the address of its default route.
func (c *Config) Lookup(name string) Setting {
	if s := c.given[name]; s.Value != "" {
		return s
	}
	s := Setting{Source: Default}
	switch name {
	case "name":
		s.Value = "default"
	case "data-dir":
		s.Value = c.Get("name") + ".etcd"
	case "listen-peer-urls", "initial-advertise-peer-urls":
		s.Value = "http://localhost:2380"
	case "listen-client-urls", "advertise-client-urls":
		s.Value = "http://localhost:2379"
	case "initial-cluster":
		member := c.Get("name") + "="
		s.Value = member + strings.Join(c.List("initial-advertise-peer-urls"), ","+member)
	case "initial-cluster-state":
		s.Value = "new"
	case "initial-cluster-token":
		s.Value = "etcd-cluster"
	}
	return s
}

// Get returns the value of a setting, or "" if it has none.
func (c *Config) Get(name string) string { return c.Lookup(name).Value }

// Bool reports whether a setting is given as true.
func (c *Config) Bool(name string) bool {
	on, _ := strconv.ParseBool(c.Get(name))
	return on
}

// List returns the values of a setting that has a list, such as the URLs.
func (c *Config) List(name string) (values []string) {
	for value := range strings.SplitSeq(c.Get(name), ",") {
		value = strings.TrimSpace(value)
		if value != "" {
			values = append(values, value)
		}
	}
	return values
}

// Path returns the value of a setting as an absolute path, or "" if it has none.
func (c *Config) Path(name string) string { return c.absolute(c.Get(name)) }

// WALDir returns the directory of the write-ahead log.
func (c *Config) WALDir() string {
	return cmp.Or(c.Path("wal-dir"), path.Join(c.Path("data-dir"), "member", "wal"))
}

func (c *Config) absolute(name string) string {
	switch {
	case name == "":
		return ""
	case path.IsAbs(name):
		return path.Clean(name)
	}
	return path.Join("/", c.process.Dir, name)
}

// Flags returns the settings that are given, as "name=value", sorted by name.
func (c *Config) Flags() (flags []string) {
	for _, name := range slices.Sorted(maps.Keys(c.given)) {
		flags = append(flags, name+"="+c.given[name].Value)
	}
	return flags
}
