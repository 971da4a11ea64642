package runbook

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// The placeholders whose values only a running drill knows. Package drill fills in {victim} and {survivor} earlier.
const (
	Backup          = "{backup}"
	BackupName      = "{backup-name}"
	BackupDir       = "{backup-dir}"
	VictimAddress   = "{victim-address}"
	VictimID        = "{victim-id}"
	SurvivorAddress = "{survivor-address}"

	BackupBeforeDeletion = "{backup-before-deletion}"

	Replacement        = "{replacement}"
	ReplacementAddress = "{replacement-address}"
)

var (
	placeholders = []string{
		Backup, BackupName, BackupDir, BackupBeforeDeletion, VictimAddress, VictimID, SurvivorAddress, Replacement, ReplacementAddress,
	}
	// placeholder matches placeholders, including misspelt ones. It also matches a shell's ${backup} and Ansible's {{backup}},
	// so that they can be recognised and left alone.
	placeholder = lazyregexp.New(`[${]?\{(?:backup|replacement|backup[_.](?:name|dir)|(?:backup-|(?:victim|survivor|replacement)[-_.])[\w-]+)\}`)
)

// Values has the value of each placeholder.
type Values map[string]string

// ValuesOfBackup returns the placeholders of a backup with this path or URL.
func ValuesOfBackup(backup string) Values {
	dir, name := path.Split(backup) // path.Dir would shorten the slashes of s3://
	return Values{Backup: backup, BackupName: name, BackupDir: cmp.Or(strings.TrimSuffix(dir, "/"), "/")}
}

// Fill replaces the placeholders in a text.
func (v Values) Fill(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(v[name], name) })
}

// FillAll returns a copy of the texts with the placeholders replaced.
func (v Values) FillAll(texts []string) (filled []string) {
	for _, text := range texts {
		filled = append(filled, v.Fill(text))
	}
	return filled
}

// Texts returns the values of the options that reach the runbook, by the option's name.
func (o Options) Texts() map[string][]string {
	return map[string][]string{"arg": o.Args, "input": o.Input, "env": o.Env, "set": slices.Sorted(maps.Values(o.Set))}
}

// OptionWith returns the name of an option that has one of these placeholders, or "".
func (o Options) OptionWith(names ...string) string {
	texts := o.Texts()
	for _, option := range slices.Sorted(maps.Keys(texts)) {
		if slices.ContainsFunc(placeholdersIn(texts[option]), func(name string) bool { return slices.Contains(names, name) }) {
			return option
		}
	}
	return ""
}

func placeholdersIn(texts []string) []string {
	return slices.DeleteFunc(placeholder.FindAllString(strings.Join(texts, " "), -1), func(name string) bool { return name[1] == '{' })
}

// checkPlaceholders refuses a misspelt placeholder, which the runbook would get as text.
func checkPlaceholders(o Options) error {
	texts := o.Texts()
	for _, option := range slices.Sorted(maps.Keys(texts)) {
		for _, name := range placeholdersIn(texts[option]) {
			if !slices.Contains(placeholders, name) {
				err := fmt.Errorf("--%s has the unknown placeholder %s", option, name)
				return hint.ForOptions(hint.Add(err, "the placeholders are {victim}, {survivor}, %s", words.And(placeholders)), option)
			}
		}
	}
	return nil
}

// Filled returns a copy of the runbook with the placeholders of its options replaced by Values.
func (r *Runbook) Filled() *Runbook {
	values := r.Values
	filled := *r
	filled.Options.Args = values.FillAll(r.Options.Args)
	filled.Options.Input = values.FillAll(r.Options.Input)
	filled.Options.Env = values.FillAll(r.Options.Env)

	if p, isPage := r.Kind.(*Page); isPage {
		pasted := Values{}
		for _, name := range placeholdersIn(r.Options.Texts()["set"]) {
			pasted[name] = values[name]
		}
		filled.Kind = p.filled(pasted)
	}
	return &filled
}

// filled returns a copy of the Markdown runbook in which the placeholders inserted by --set are replaced with their values.
func (p *Page) filled(values Values) *Page {
	filled := *p
	filled.Parsed.Steps = nil
	for _, step := range p.Parsed.Steps {
		step.Text = values.Fill(step.Text)
		step.Parts = slices.Clone(step.Parts)
		for i, part := range step.Parts {
			step.Parts[i].Text = values.Fill(part.Text)
		}
		filled.Parsed.Steps = append(filled.Parsed.Steps, step)
	}
	return &filled
}
