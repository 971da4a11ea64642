package layout

import (
	"path"
	"slices"
	"strings"
)

// Service is a unit beside etcd's that runs all the time. A host that lacks its program runs a stand-in.
type Service struct {
	Unit    string
	Program string   // that it starts; "": the unit is not among the files
	DropIns []string // their names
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

// chooseServices sets the services that cluster.yaml lists, or else those that the files have.
func (n *node) chooseServices(given settings) {
	listed := given.Hosts[n.Hostname].Units
	if listed == nil {
		listed = given.Units
	}
	if listed == nil {
		listed = slices.DeleteFunc(n.unitNames(), func(unit string) bool { return !n.isDaemon(unit) })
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
	for _, unit := range units {
		n.Services = append(n.Services, n.describeService(unit, slices.Concat(units, n.StandIns, []string{n.Unit})))
	}
}

// isDaemon reports whether a unit is meant to run from the boot on. A job is not: it is of the type oneshot, has a timer,
// or is a script or a tool that systemd does not restart.
func (n *node) isDaemon(unit string) bool {
	s, err := n.scratch().readService(unit)
	if err != nil || !unitName.MatchString(unit) || len(s["[Install]WantedBy"]) == 0 || s.last("Type").value == "oneshot" {
		return false
	}
	hasTimer := slices.ContainsFunc(inUnitDirs(strings.TrimSuffix(unit, "service")+"timer"), n.provides)
	program, _ := n.file(s.program())
	ends := program.isScript() || debianProgram.MatchString(merged(s.program()))
	return !hasTimer && (!ends || s.last("Restart").value == "always") && !n.runsEtcd(unit)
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
