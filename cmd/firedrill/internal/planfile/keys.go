package planfile

import "slices"

// Name is the usual name of the file.
const Name = "firedrill.yaml"

// Every key but disasters is a flag of `firedrill run`.
var (
	// HostKeys stand only at the top, because all drills share their hosts' images.
	HostKeys = []string{"cluster", "base-image", "no-user-namespace", "etcd-version", "image", "etcd-bin", "kubernetes", "kubernetes-bin", "kubernetes-version"}
	// DrillKeys and ClusterKeys stand at the top, or below a disaster.
	DrillKeys   = []string{"victim", "twice", "max-outage", "within", "strict", AcceptHazard, "expect-setting", "project-root", Env}
	ClusterKeys = []string{"members", "etcd-arg", "preload-keys", "preload-from", "writers", "rate", "value-size", "maintenance"}
	// runbookKeys stand only below a disaster.
	runbookKeys = []string{"runbook", "arg", "input", "on", "set", "section", "bare-blocks", "follow-text", Complication, "expect-loss", "expect-members", "expect-cluster-id"}

	topKeys      = slices.Concat(HostKeys, DrillKeys, ClusterKeys)
	disasterKeys = slices.Concat(runbookKeys, DrillKeys, ClusterKeys)

	// pathKeys have paths, which begin at the file's directory.
	pathKeys = []string{"cluster", "runbook", "project-root", "etcd-bin", "kubernetes-bin", "preload-from"}
)

const disastersKey = "disasters"

// Complication is the only key that differs from its flag: it takes a list, and adds a drill for each entry.
const Complication = "complication"

// Env is the key for the variables of a runbook.
const Env = "env"

// AcceptHazard is the key for the hazards that a strict plan accepts.
const AcceptHazard = "accept-hazard"

// AddsUp reports whether the lists of a key add up: those of the file's top, of the disaster, and of the command line.
func AddsUp(key string) bool { return key == Env || key == AcceptHazard }
