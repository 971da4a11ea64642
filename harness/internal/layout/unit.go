package layout

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// UnitSettings returns the settings with which a unit would start etcd on the running host whose file system is at root. It
// fails if the settings cannot be derived from the files.
func UnitSettings(root, unit, hostname string) (*etcdconfig.Config, error) {
	n := &node{Hostname: hostname, cluster: &Cluster{}, root: root}
	if err := n.readUnit(unit); err != nil {
		return nil, err
	}
	if err := n.readConfig(); err != nil {
		return nil, err
	}
	return n.config, nil
}

// inUnitDirs returns the path of name in each unit directory, highest priority first (systemd.unit(5), "Unit File Load Path").
func inUnitDirs(name string) []string {
	return []string{"/etc/systemd/system/" + name, "/usr/local/lib/systemd/system/" + name, "/usr/lib/systemd/system/" + name}
}

// service has the assignments of a unit and its drop-ins, by key.
type service map[string][]assignment

func (s service) last(key string) (a assignment) {
	if all := s[key]; len(all) > 0 {
		a = all[len(all)-1]
	}
	return a
}

// readService reads a unit or its template, and then its drop-ins in the order of their names.
func (n *node) readService(unit string) (service, error) {
	names := []string{unit}
	if prefix, _, instance := strings.Cut(unit, "@"); instance {
		names = append(names, prefix+"@"+path.Ext(unit))
	}
	main := ""
	dropIns := map[string]string{}
	for _, name := range append(names, "service") {
		for _, at := range inUnitDirs(name) {
			if _, ok := n.file(at); ok {
				main = cmp.Or(main, at)
			}
			for _, f := range n.glob(at + ".d/*.conf") {
				dropIns[path.Base(f.Path)] = cmp.Or(dropIns[path.Base(f.Path)], f.Path)
			}
		}
	}
	paths := []string{cmp.Or(main, inUnitDirs(unit)[0])}
	for _, name := range slices.Sorted(maps.Keys(dropIns)) {
		paths = append(paths, dropIns[name])
	}
	s := service{}
	for _, name := range paths {
		f, err := n.use(name)
		if err != nil {
			return nil, err
		}
		for _, a := range n.cluster.assignments(f) {
			s[a.key] = append(s[a.key], a)
			if a.value == "" {
				delete(s, a.key) // an empty value resets a list
			}
		}
	}
	return s, nil
}

// readUnit finds out how a unit starts etcd.
func (n *node) readUnit(unit string) error {
	s, err := n.readService(unit)
	if err != nil {
		return err
	}
	n.Unit = unit
	n.service = s
	n.runner = inUnit{n}
	for _, key := range []string{"User", "Group", "WorkingDirectory", "StateDirectory", "Environment", "EnvironmentFile", "ExecStart"} {
		for i, a := range s[key] {
			if s[key][i].value, err = n.expandSpecifiers(a.value); err != nil {
				return fmt.Errorf("%s: %w", a.place, err)
			}
		}
	}
	n.User = cmp.Or(s.last("User").value, "root")
	n.Group = cmp.Or(s.last("Group").value, n.User)
	n.Dir = path.Join("/", strings.TrimLeft(s.last("WorkingDirectory").value, "-~"))
	for _, a := range slices.Concat(s["User"], s["Group"]) {
		if !userName.MatchString(a.value) {
			return fmt.Errorf("%s: %q is not a valid user or group name", a.place, a.value)
		}
	}
	env, err := n.environment(s)
	if err != nil {
		return err
	}
	if count := len(s["ExecStart"]); count != 1 && (count == 0 || s.last("Type").value != "oneshot") {
		return fmt.Errorf("%s: an etcd unit requires exactly one ExecStart=, but %s has %d",
			cmp.Or(s.last("ExecStart").place, n.cluster.place(n.sources[0], 1)), unit, count)
	}
	return n.readStart(env)
}

// readStart follows the unit's command to etcd, or to its container.
func (n *node) readStart(env map[string]string) error {
	start := n.service.last("ExecStart")
	n.start = start.place
	args, err := commandLine(start.value, env)
	if err == nil {
		err = n.follow(args, assigned(env))
	}
	if _, isEngine := engineCall(args); err != nil && isEngine && !n.created.mayHaveEtcd() {
		n.followPreparations(env)
	}
	switch {
	case err != nil && n.created.mayHaveEtcd():
		return n.adoptContainer()
	case errors.Is(err, etcdstart.ErrNoEtcd):
		return hint.Add(fmt.Errorf("%s: %s does not appear to start etcd", n.start, args[0]),
			"the command must be etcd, `docker run`, `docker compose up`, `sh -c`, or a copied shell script, optionally wrapped in env, nice or similar; "+
				"instead of sudo or su, set User= in the copied unit")
	case err != nil:
		return fmt.Errorf("%s: %w", n.start, err)
	}
	n.HasStartScript = n.HasStartScript || n.hasScriptIn("ExecStartPost")
	n.HasPreStartScript = n.hasScriptIn("ExecStartPre")
	n.Program = n.process.Args[0]
	if !path.IsAbs(n.Program) {
		n.Program = "/usr/local/bin/" + path.Base(n.Program)
	}
	return nil
}

// followPreparations looks for the command that creates etcd's container among all of the unit's start commands. It is used
// when the last command only starts an existing container or waits for it.
func (n *node) followPreparations(env map[string]string) {
	for _, a := range slices.Concat(n.service["ExecStartPre"], n.service["ExecStart"]) {
		line, _ := n.expandSpecifiers(a.value) // an unknown specifier may belong to an unrelated command
		if args, err := commandLine(line, env); err == nil {
			_ = n.follow(args, assigned(env)) // called only to update n.created
		}
	}
}

func assigned(env map[string]string) (variables []string) {
	for name, value := range env {
		variables = append(variables, name+"="+value)
	}
	return variables
}

// environment returns the variables of a service. EnvironmentFile= overrides Environment=, regardless of their order
// (systemd.exec(5)).
func (n *node) environment(s service) (map[string]string, error) {
	env := map[string]string{"USER": n.User}
	if dirs := strings.Fields(s.last("StateDirectory").value); len(dirs) > 0 {
		env["STATE_DIRECTORY"] = "/var/lib/" + strings.Join(dirs, ":/var/lib/")
	}
	for _, a := range s["Environment"] {
		variables, err := split(a.value, true)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", a.place, err)
		}
		for _, v := range variables {
			if name, value, ok := strings.Cut(v, "="); ok {
				env[name] = value
			}
		}
	}
	for _, a := range s["EnvironmentFile"] {
		pattern, optional := strings.CutPrefix(a.value, "-")
		files := n.glob(pattern)
		if len(files) == 0 {
			_, err := n.use(pattern)
			if !optional {
				return nil, fmt.Errorf("%s: %w", a.place, err)
			}
			n.notes = append(n.notes, fmt.Sprintf("%s: the optional file %s is missing", a.place, pattern))
		}
		for _, f := range files {
			f, err := n.use(f.Path)
			if err != nil {
				return nil, err
			}
			n.readVariables(f, env)
		}
	}
	return env, nil
}

var specifier = lazyregexp.New(`%[%A-Za-z]`)

// expandSpecifiers replaces the specifiers in a value (systemd.unit(5), "Specifiers").
func (n *node) expandSpecifiers(value string) (_ string, err error) {
	name := strings.TrimSuffix(n.Unit, ".service")
	prefix, instance, _ := strings.Cut(name, "@")
	short, _, _ := strings.Cut(n.Hostname, ".")
	known := map[string]string{
		"%%": "%", "%H": n.Hostname, "%l": short, "%n": n.Unit, "%N": name, "%p": prefix, "%i": instance, "%I": strings.ReplaceAll(instance, "-", "/"),
		"%S": "/var/lib", "%E": "/etc", "%L": "/var/log", "%C": "/var/cache", "%t": "/run", "%T": "/tmp", "%V": "/var/tmp", "%h": "/root", "%u": "root",
	}
	value = specifier.ReplaceAllStringFunc(value, func(s string) string {
		if _, ok := known[s]; !ok {
			err = fmt.Errorf("cannot determine the value of the specifier %s from the files", s)
		}
		return known[s]
	})
	return value, err
}
