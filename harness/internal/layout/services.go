package layout

import (
	"path"
	"slices"
	"strings"
)

// Service is a long-running unit other than etcd's. If the host lacks the unit's program, it runs a stub instead.
type Service struct {
	Unit    string
	Program string   // the program that the unit starts; "" if the unit is not among the files
	DropIns []string // the file names of its drop-ins
	// Dependencies has its lines that name etcd's unit or another service, such as "Requires=etcd.service".
	Dependencies []string
}

func serviceName(name string) string { return strings.TrimSuffix(name, ".service") + ".service" }

// unitNames returns the node's services, without templates.
func (n *node) unitNames() (names []string) {
	for _, pattern := range inUnitDirs("*[^@].service") {
		for _, f := range n.glob(pattern) {
			names = append(names, path.Base(f.Path))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// chooseServices selects the services to run: those listed in cluster.yaml, and the daemons found in the node's files. An
// explicitly empty list in cluster.yaml turns off the search for daemons.
func (n *node) chooseServices(given settings) {
	own := given.Hosts[n.Hostname].Units
	listed := slices.Concat(given.Units, own)
	if isEmpty := func(list []string) bool { return list != nil && len(list) == 0 }; !isEmpty(own) && !isEmpty(given.Units) {
		listed = append(listed, slices.DeleteFunc(n.unitNames(), func(unit string) bool { return !n.isDaemon(unit) })...)
	}
	var units []string
	for _, name := range listed {
		switch unit := serviceName(name); {
		case unit == n.Unit, slices.Contains(units, unit), slices.Contains(n.StandIns, unit):
		case !nodeUnit.MatchString("/systemd/system/" + unit):
			units = append(units, unit)
		case n.Manifest == "":
			n.StandIns = append(n.StandIns, unit)
		}
	}
	for _, unit := range n.unitNames() {
		if unit != n.Unit && !slices.Contains(units, unit) && !nodeUnit.MatchString("/systemd/system/"+unit) {
			n.Idle = append(n.Idle, unit)
		}
	}
	for _, unit := range units {
		n.Services = append(n.Services, n.describeService(unit, slices.Concat(units, n.StandIns, []string{n.Unit})))
	}
}

// isDaemon reports whether a unit is meant to run from the boot on, and is not a job.
func (n *node) isDaemon(unit string) bool {
	s, err := n.scratch().readService(unit)
	if err != nil || !unitName.MatchString(unit) || len(s["[Install]WantedBy"]) == 0 || s.last("Type").value == "oneshot" {
		return false
	}
	hasTimer := slices.ContainsFunc(inUnitDirs(strings.TrimSuffix(unit, "service")+"timer"), n.provides)
	restart := s.last("Restart").value
	kind := s.last("Type").value
	if program, _ := n.file(s.program()); program.isScript() || debianProgram.MatchString(usrMerged(s.program())) {
		return restart == "always" && !hasTimer && !n.runsEtcd(unit) // be stricter: this program is not stubbed, and may be a job that restarts on failure
	}
	return ((restart != "" && restart != "no") || kind == "notify" || kind == "forking") && !hasTimer && !n.runsEtcd(unit)
}

func (n *node) runsEtcd(unit string) bool { return n.scratch().readUnit(unit) == nil }

// program returns the first word of ExecStart=, or "".
func (s service) program() string {
	if start := s.last("ExecStart"); start.value != "" {
		return start.program()
	}
	return ""
}

// describeService reads a unit. known are the units that the host will have.
func (n *node) describeService(unit string, known []string) Service {
	reader := n.scratch()
	s, err := reader.readService(unit)
	if err != nil {
		return Service{Unit: unit}
	}
	described := Service{Unit: unit, Program: strings.TrimPrefix(s.program(), "-")}
	for _, f := range reader.sources[1:] {
		described.DropIns = append(described.DropIns, path.Base(f.Path))
	}
	for _, key := range []string{"Requires", "BindsTo", "PartOf", "Wants", "After"} {
		for _, a := range s["[Unit]"+key] {
			for other := range strings.FieldsSeq(a.value) {
				if slices.Contains(known, other) {
					described.Dependencies = append(described.Dependencies, key+"="+other)
				}
			}
		}
	}
	return described
}
