package starter

import "path/filepath"

// Review says how one of the user's runbooks relates to a cluster.
type Review struct {
	IsStarter     bool
	Refusal       error // why the script does not support the cluster
	HasOtherFacts bool
}

// Review compares the generated facts of a runbook with the cluster. A file that cannot be read counts as empty. haveChanged says
// that the cluster's facts have just changed: a script that predates the library does not show all of them.
func (set *Set) Review(path string, haveChanged bool) Review {
	f, _ := readUserFile(path)
	if !f.isStarter() {
		return Review{}
	}
	s, fits := set.sites[f.stamp.name]
	switch {
	case !fits:
		return Review{IsStarter: true, Refusal: set.refusals[f.stamp.name]}
	case f.stamp.predatesLibrary():
		return Review{IsStarter: true, HasOtherFacts: haveChanged || len(lostValues(valuesOfOlder(f.text), s.block())) > 0}
	case f.loadsLibrary():
		s = set.shared
		f, _ = readUserFile(filepath.Join(filepath.Dir(f.path), factsFile))
	}
	block, _ := blockIn(f.text)
	return Review{IsStarter: true, HasOtherFacts: block != s.block()}
}
