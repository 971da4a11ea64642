package clusterimport

import (
	"bytes"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// comparedSettings decide whether the team can find and open a node's backups.
var comparedSettings = []string{"destination", "s3_endpoint", "public_keys"}

// starterSecrets is the file on a node whose variables override the job's settings. It never leaves the node.
const starterSecrets = "/etc/etcd-backup.env"

// jobSettings has the variables of a backup.conf. No finding quotes them, because results are published.
type jobSettings map[string]string

// parseJobSettings runs nothing. A variable that the text does not set stands for itself, and so does a command.
func parseJobSettings(text string) (jobSettings, error) {
	text = strings.ReplaceAll(text, "\r", "")
	file, err := shellscan.Parse("", text)
	if err != nil {
		return nil, errors.New("it is not valid bash") // the error may quote it
	}
	settings := jobSettings{}
	config := &expand.Config{Env: expand.FuncEnviron(func(name string) string {
		if value, isSet := settings[name]; isSet {
			return value
		}
		return "$" + name
	})}
	for node := range syntax.Preorder(file) {
		assignment, ok := node.(*syntax.Assign)
		if !ok || assignment.Naked {
			continue
		}
		value, err := expand.Literal(config, assignment.Value)
		if err != nil {
			value = text[assignment.Value.Pos().Offset():assignment.Value.End().Offset()]
		}
		if assignment.Append {
			value = settings[assignment.Name.Value] + value
		}
		settings[assignment.Name.Value] = value
	}

	settings["destination"] = strings.TrimSuffix(settings["destination"], "/")
	settings["public_keys"] = strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(settings["public_keys"]))), " ")
	return settings, nil
}

// readStarterSettings is only for a comparison, because an import copies no settings.
func (n *node) readStarterSettings() {
	if !n.hasCopiedFacts() {
		return
	}
	a, _ := n.shell.try(readFile, layout.StarterJobSettings)
	switch {
	case !a.ok():
		n.settingsError = errors.New("it is missing or unreadable")
	case n.shell.ask(countOverrides, starterSecrets) != "":
		n.settingsError = errors.New(starterSecrets + " overrides its destination or its keys")
	default:
		n.jobSettings, n.settingsError = parseJobSettings(a.output)
	}
}

// plannedSettings returns the settings that the nodes must have, or nil if they are not known.
func (c *comparison) plannedSettings() jobSettings {
	const notCompared = "the destination and the key of the backups were not compared, because "
	name := c.options.BackupSettings
	if name == "" {
		c.note(Finding{Text: notCompared + "no plan uses this directory", Advice: "compare in the plan's directory, or pass --plan"})
		return nil
	}
	var settings jobSettings
	text, err := wholefile.Read(name)
	if err == nil {
		settings, err = parseJobSettings(string(text))
	}

	f := Finding{
		Text:   notCompared + name,
		Advice: "copy a node's " + layout.StarterJobSettings + " to " + name + ", check its destination and its key, and compare again",
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		f.Text += " does not exist"
	case err != nil:
		f.Text += " cannot be read: " + err.Error()
		c.unread(f)
		return nil
	case settings["destination"] == "" || settings["public_keys"] == "":
		f.Text += " does not set them"
	default:
		return settings
	}
	if slices.ContainsFunc(c.members, (*node).predatesInstaller) {
		c.note(f)
	} else {
		c.unread(f)
	}
	return nil
}

// predatesInstaller reports whether the directory has version 3 of the job, whose plans were complete without its settings.
func (n *node) predatesInstaller() bool {
	return bytes.Contains(n.copied.Files["/"+layout.StarterJobScript].Content, []byte(layout.StarterJobTemplate+", version 3."))
}

func (c *comparison) checkInstalledSettings(n *node, planned jobSettings) {
	if planned == nil {
		return
	}
	if n.settingsError != nil {
		c.unread(Finding{Host: n.hostname, Text: layout.StarterJobSettings + " was not compared, because " + n.settingsError.Error()})
		return
	}
	different := slices.DeleteFunc(slices.Clone(comparedSettings), func(name string) bool { return n.jobSettings[name] == planned[name] })
	if len(different) > 0 {
		text := layout.StarterJobSettings + " differs from " + c.options.BackupSettings + " in " + words.And(different)
		c.differ(Finding{Host: n.hostname, Text: text}, "correct the second file if it is wrong, and "+installAdvice)
	}
}
