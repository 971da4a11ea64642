package layout

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// debianUnit and debianProgram match common dependencies of a unit that exist on every host of a drill.
var (
	debianUnit    = lazyregexp.New(`^((network(-online|-pre)?|(local|remote)-fs|time-sync|nss-lookup|basic|sysinit|multi-user)\.target|(ssh|systemd-journald)\.(service|socket))$`)
	debianProgram = lazyregexp.New(`^(/usr/(local/)?bin/)?((ba)?sh|cat|ch(grp|mod|own)|cp|curl|echo|env|etcd(ctl|utl)?|find|install|ionice|ln|logger|mkdir|mv|renice|rm|sed|sleep|systemctl|test|timeout|touch|true)$`)
)

// privileged matches the settings of systemd.exec(5) and systemd.resource-control(5) that need a capability of this machine,
// a cgroup controller, or paths and users of the user's nodes. systemd ignores some, and package firstboot resets the others.
var privileged = lazyregexp.New(`^(AmbientCapabilities|Bind(ReadOnly)?Paths|(CPU|IO)Scheduling\w+|DynamicUser|Nice|NoExecPaths|OOMScoreAdjust|` +
	`PrivateUsers|TemporaryFileSystem|IPAddressDeny|CPUQuota|Memory(High|Max|Limit))$`)

// sandboxing matches the other settings of systemd.exec(5) that need namespaces.
var sandboxing = lazyregexp.New(`^(Private\w+|Protect\w+|(ReadOnly|Inaccessible)(Paths|Directories))$`)

const missing = "%s is not among the copied files, so etcd does not start unless the host image provides it"

// checkNeeds rejects a unit that cannot be enabled. It adds a note for each program that neither the user's files nor Debian
// provide.
func (n *node) checkNeeds() error {
	note := func(a assignment, format string, args ...any) {
		n.notes = append(n.notes, a.place+": "+fmt.Sprintf(format, args...))
	}
	if err := n.checkEngine(); err != nil {
		return err
	}
	n.notePrefixes()
	s := n.service
	for _, key := range slices.Sorted(maps.Keys(s)) {
		switch line := s.last(key).onHost + ": " + key + "=" + s.last(key).value; {
		case privileged.MatchString(key):
			n.Unenforced = append(n.Unenforced, line)
		case sandboxing.MatchString(key) && !slices.Contains([]string{"", "no", "n", "false", "f", "off", "0"}, strings.ToLower(s.last(key).value)):
			n.Sandboxing = append(n.Sandboxing, line)
		}
	}
	n.findPrerequisites()
	for _, a := range s["[Unit]RequiresMountsFor"] {
		n.noteRequiredMounts(a)
	}
	for _, a := range slices.Concat(s["ExecStartPre"], s["ExecStartPost"]) {
		program := a.program()
		if _, ok := n.file(program); !ok && !strings.HasPrefix(program, "-") && !debianProgram.MatchString(usrMerged(program)) && !n.getsWithDocker("/bin/"+program) {
			note(a, missing, program)
		}
	}
	if len(s["[Install]WantedBy"])+len(s["[Install]RequiredBy"]) > 0 {
		return nil
	}
	if by, ok := n.wantedBy(); ok {
		note(by, "only this line starts %s at boot, so its own unit must be enabled, for example by the Dockerfile", n.Unit)
		return nil
	}
	return hint.Add(fmt.Errorf("%s: %s cannot be enabled, because it has no WantedBy= in an [Install] section",
		n.cluster.place(n.sources[0], n.sources[0].lineOf("[Install]")), n.Unit),
		"a drill requires etcd to start at boot: add [Install] with WantedBy=multi-user.target, in the unit or in a drop-in")
}

// findPrerequisites adds the dependencies of etcd's unit to Prerequisites.
func (n *node) findPrerequisites() {
	for _, key := range []string{"Requires", "BindsTo", "Requisite", "Wants"} {
		for _, a := range n.service["[Unit]"+key] {
			for unit := range strings.FieldsSeq(a.value) {
				isMounted := strings.HasSuffix(unit, ".mount") && slices.Contains(n.MountPaths(), pathOfMountUnit(unit))
				if !isMounted && !debianUnit.MatchString(unit) && !n.getsWithDocker(inUnitDirs(unit)[0]) {
					n.Prerequisites = append(n.Prerequisites, unit)
				}
			}
		}
	}
}

// stoppingEngine returns the program by which a unit's command stops or removes a container, or "".
func stoppingEngine(a assignment) string {
	for _, c := range shellscan.Calls(strings.TrimLeft(a.value, "-@:+!")) {
		if c.Is(shellscan.Stops, shellscan.Kills) && slices.Contains([]string{"docker", "podman", "nerdctl", "ctr"}, c.Program) {
			return c.Program
		}
	}
	return ""
}

// checkEngine rejects a unit that stops a container but does not appear to create one. The unit's program is then probably a
// wrapper script named etcd, as in Kubespray.
func (n *node) checkEngine() error {
	if n.Container != nil {
		return nil
	}
	for _, a := range n.service["ExecStop"] {
		if engine := stoppingEngine(a); engine != "" {
			return hint.Add(fmt.Errorf("%s: %s stops etcd with %s, so %s seems to start a container", a.place, n.Unit, engine, n.Program),
				"if %s is a script, copy it from the node; to test the same settings without a container, remove this line from the copied unit", n.Program)
		}
	}
	for _, a := range slices.Concat(n.service["ExecStartPre"], n.service["ExecStopPost"]) {
		if engine := stoppingEngine(a); engine != "" {
			n.notes = append(n.notes, fmt.Sprintf("%s: the unit calls %s, but %s is a plain etcd binary on a drill's hosts", a.place, engine, n.Program))
		}
	}
	return nil
}

// notePrefixes adds a note for each wrapper around etcd, such as chrt, that may fail on a drill's host. nice needs no note,
// because it only prints a warning.
func (n *node) notePrefixes() {
	for _, prefix := range n.prefixes {
		var why string
		wrapper, _ := shellscan.Unwrap(prefix)
		class := wrapper.Value("-c", "--class")
		switch program := wrapper.Name; {
		case program == "chrt", program == "ionice" && (class == "1" || class == "realtime"):
			why = "a drill's hosts cannot set real-time priority"
		case program == "taskset":
			why = "a drill's hosts use this machine's CPUs"
		case program == "numactl":
			why = "a drill's hosts lack numactl, and cannot set a memory policy"
		default:
			continue
		}
		n.notes = append(n.notes, fmt.Sprintf("%s: `%s` may prevent etcd from starting, because %s", n.placeOf(prefix[0]), strings.Join(prefix, " "), why))
	}
}

// wantedBy returns a line of another unit that starts etcd's.
func (n *node) wantedBy() (assignment, bool) {
	for _, pattern := range slices.Concat(inUnitDirs("*"), inUnitDirs("*.d/*.conf")) {
		for _, f := range n.glob(pattern) {
			for _, a := range n.cluster.assignments(f) {
				if slices.Contains([]string{"[Unit]Wants", "[Unit]Requires", "[Unit]BindsTo"}, a.key) && slices.Contains(strings.Fields(a.value), n.Unit) {
					return a, true
				}
			}
		}
	}
	return assignment{}, false
}
