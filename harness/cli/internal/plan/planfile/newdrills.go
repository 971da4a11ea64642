package planfile

import (
	"bytes"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// NewDrills names the drills that a draft has, but an existing plan lacks. It ignores the choice of victims. The text has the
// draft's entries for the disasters of these drills, as YAML.
func (r Reader) NewDrills(plan Plan, draft Draft) (names []string, text string, err error) {
	if len(draft.Runbooks) == 0 {
		return nil, "", nil
	}
	files, err := draft.files()
	if err != nil {
		return nil, "", err
	}
	top, err := yamlfile.Read(bytes.NewReader(files[Name]))
	if err != nil {
		return nil, "", err
	}
	fresh, err := r.readTop(top)
	if err != nil {
		return nil, "", err
	}

	var entries []string
	for _, d := range fresh.Disasters {
		if missing := plan.missingDrills(d); len(missing) > 0 {
			names = append(names, missing...)
			entries = append(entries, entryIn(string(files[Name]), d.Name))
		}
	}
	return names, disastersKey + ":\n" + strings.Join(slices.Compact(entries), "\n"), nil
}

// entryIn returns the lines of a disaster in a generated plan.
func entryIn(plan, disaster string) string {
	return lazyregexp.New(`(?m)^  ` + disaster + `:\n(  [- ].*\n)*`).FindString(plan)
}

// missingDrills names those drills of an entry of a different plan that this plan lacks.
func (p Plan) missingDrills(wanted Disaster) (names []string) {
	losesAll := func(d Disaster) bool { return d.Name == disasterWithList && d.affectsAll() }
	title := wanted.Name
	if losesAll(wanted) {
		title += " (every host is lost)"
	}
	at := slices.IndexFunc(p.Disasters, func(d Disaster) bool { return d.Name == wanted.Name && losesAll(d) == losesAll(wanted) })
	if at < 0 {
		return []string{title}
	}
	have := p.Disasters[at].Settings

	replacements := have.List("replacement")
	if len(replacements) == 0 {
		replacements = []string{string(harness.ReplacementPrepared)}
	}
	for _, kind := range wanted.Settings.List("replacement") {
		if !slices.Contains(replacements, kind) {
			names = append(names, title+", "+kind+" replacement")
		}
	}
	complications := have.List(Complication)
	for _, complication := range wanted.Settings.List(Complication) {
		if !slices.Contains(complications, complication) && !slices.Contains(complications, "all") {
			names = append(names, title+" with "+complication)
		}
	}
	if wanted.Settings.Value("twice") == "true" && have.Value("twice") != "true" {
		names = append(names, title+", second time")
	}
	return names
}

// List returns the values of a key that also accepts commas between them.
func (s Settings) List(key string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(s[key].Values, " "), ",", " "))
}
