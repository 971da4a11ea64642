package starter

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	stateSetting   = "initial-cluster-state"
	membersSetting = "initial-cluster"
	// anchorSetting is the setting before which a missing setting is inserted. Every member of a multi-member cluster has it.
	anchorSetting = "initial-advertise-peer-urls"
)

// joinEdit changes one file, so that an etcd without data joins the running cluster.
type joinEdit struct {
	file  string
	rules rules
}

// rule is a `sed -E` command. Its pattern must have the same meaning in sed and in package regexp.
type rule struct {
	pattern     string
	replacement string // with ${1} for a group; "": the line is deleted
}

type rules []rule

// String returns the script for sed.
func (list rules) String() string {
	toSed := strings.NewReplacer("${0}", "&", "${1}", `\1`, "${2}", `\2`, "\n", `\n`, `\`, `\\`, "&", `\&`, "|", `\|`)
	var commands []string
	for _, r := range list {
		if r.replacement == "" {
			commands = append(commands, "/"+r.pattern+"/d")
		} else {
			commands = append(commands, "s|"+r.pattern+"|"+toSed.Replace(r.replacement)+"|")
		}
	}
	return strings.Join(commands, "; ")
}

// apply returns the text as sed would print it.
func (list rules) apply(text string) string {
	lines := strings.Split(text, "\n")
	for _, r := range list {
		pattern := lazyregexp.New(r.pattern)
		if r.replacement == "" {
			lines = slices.DeleteFunc(lines, pattern.MatchString)
			continue
		}
		for i, line := range lines {
			if at := pattern.FindStringSubmatchIndex(line); at != nil {
				lines[i] = line[:at[0]] + string(pattern.ExpandString(nil, r.replacement, line, at)) + line[at[1]:]
			}
		}
	}
	return strings.Join(lines, "\n")
}

// findJoinEdit tries simple edits on the member's files, and reads the cluster again after each. It returns the first edit that
// gives etcd the settings for joining, changes no other setting, and has no further effect when it is repeated.
func findJoinEdit(c *layout.Cluster, m member) (joinEdit, error) {
	var entries []string
	for _, other := range c.Members {
		entries = append(entries, other.Name+"="+other.PeerURL)
	}
	listed := strings.Split(m.setting(membersSetting), ",")
	isComplete := slices.Equal(slices.Sorted(slices.Values(listed)), slices.Sorted(slices.Values(entries)))

	changes := map[string]string{stateSetting: "existing"}
	if !isComplete || m.HasKubelet() { // `kubeadm upgrade` shortens the list to the node itself
		changes[membersSetting] = strings.Join(entries, ",")
	}

	for _, f := range slices.Backward(m.sources()) {
		before, err := c.FlagsAfterEdit(m.Member, f)
		if err != nil {
			return joinEdit{}, err
		}
		want := settingsOf(before)
		maps.Copy(want, changes)

		for _, candidate := range candidates(m, string(f.Content), changes[membersSetting]) {
			text := candidate.apply(string(f.Content))
			if !saysExisting.MatchString(text) || candidate.apply(text) != text {
				continue
			}
			after, err := c.FlagsAfterEdit(m.Member, layout.File{Path: f.Path, Mode: f.Mode, Content: []byte(text)})
			if err == nil && maps.Equal(settingsOf(after), want) {
				return joinEdit{file: pathOnNode(f), rules: candidate}, nil
			}
		}
	}
	return joinEdit{}, errors.New("cannot make etcd join a running cluster by editing one file: set initial-cluster and initial-cluster-state in the same file")
}

// saysExisting mirrors the check with which the generated script verifies its edit, in case the file has changed since the
// script was generated.
var saysExisting = lazyregexp.New(`(?im)^[^#\n]*initial.cluster.state.*existing`)

// candidates returns edits that may set initial-cluster-state to "existing" and, if members is not empty, initial-cluster to
// members.
func candidates(m member, text, members string) (all []rules) {
	asFlag := func(name string) string { return name }
	asVariable := func(name string) string { return "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_")) }

	for _, spell := range []func(string) string{asFlag, asVariable} {
		state := spell(stateSetting)
		anchor := spell(anchorSetting)
		if !strings.Contains(text, state) && !strings.Contains(text, anchor) {
			continue
		}

		var edits []rules
		if m.setting(stateSetting) == "" || m.HasKubelet() { // kubeadm writes the state only when a node joins
			edits = insertions(state, anchor)
		}
		edits = append(edits, rules{{pattern: `(` + state + `[=: ]+\S*)\bnew\b`, replacement: "${1}existing"}})

		for _, edit := range edits {
			if members != "" {
				edit = slices.Insert(edit, 0, rule{pattern: `(` + spell(membersSetting) + `[=: ]+\W?)\w\S*[0-9]`, replacement: "${1}" + members})
			}
			all = append(all, edit)
		}
	}
	return all
}

// insertions returns edits that insert the state setting before the anchor setting, either on its own line in the same style or
// within a command line.
func insertions(state, anchor string) (edits []rules) {
	for _, start := range []string{`[- ]*`, `\s*export `, `\s*Environment="?`, `[- ]*"-*`, `\s*-+en?v? "?`} {
		for _, end := range []string{"", `"`, ` \`, `" \`, `",`} {
			edits = append(edits, rules{
				{pattern: `^` + start + state + `\b`},
				{pattern: `^(` + start + `)` + anchor + `([=: ]+)`, replacement: "${1}" + state + "${2}existing" + end + "\n${0}"},
			})
		}
	}
	for _, option := range []string{"--", "-e ", "--env "} {
		added := option + state + "=existing "
		edits = append(edits, rules{{pattern: `(` + added + `)?(` + option + anchor + `)`, replacement: added + "${2}"}})
	}
	return edits
}
