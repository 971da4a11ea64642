package starter

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	stateSetting   = "initial-cluster-state"
	membersSetting = "initial-cluster"
	// anchorSetting is the setting before which a missing setting is inserted. Every member of a multi-member cluster has it.
	anchorSetting = "initial-advertise-peer-urls"
)

// membersMark stands for the live member list in an edit. The script replaces it.
const membersMark = "@MEMBERS@"

// joinEdits make an etcd without data join the running cluster.
type joinEdits struct {
	state   edit
	members edit // zero: the files list all members, in a form that no edit fits
}

// edit changes one setting in one file.
type edit struct {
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
	toSed := strings.NewReplacer("${0}", "&", "${1}", `\1`, "${2}", `\2`, "\n", `\n`, `\`, `\\`, "&", `\&`, "#", `\#`)
	var commands []string
	for _, r := range list {
		if r.replacement == "" {
			commands = append(commands, "/"+r.pattern+"/d")
		} else {
			commands = append(commands, "s#"+r.pattern+"#"+toSed.Replace(r.replacement)+"#")
		}
	}
	return strings.Join(commands, "; ")
}

// matches reports whether the last rule, which sets the value, applies to a line of the text.
func (list rules) matches(text string) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), lazyregexp.New(list[len(list)-1].pattern).MatchString)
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

// findJoinEdits returns the edits of initial-cluster-state and initial-cluster.
func findJoinEdits(c *layout.Cluster, m member) (edits joinEdits, err error) {
	edits.state, err = findEdit(c, m, stateSetting, "existing", stateCandidates(m))
	if err != nil {
		return edits, err
	}

	var entries []string
	for _, other := range c.Members {
		entries = append(entries, other.Name+"="+other.PeerURL)
	}
	listed := strings.Split(m.setting(membersSetting), ",")
	if slices.Equal(entries, listed) {
		slices.Reverse(entries) // an edit without any effect must not pass
	}
	edits.members, err = findEdit(c, m, membersSetting, strings.Join(entries, ","), membersCandidates())

	isComplete := slices.Equal(slices.Sorted(slices.Values(listed)), slices.Sorted(slices.Values(entries)))
	if errors.Is(err, errNoEdit) && isComplete {
		return edits, nil
	}
	return edits, err
}

var errNoEdit = errors.New("cannot make etcd join a running cluster by editing one file")

// findEdit tries simple edits on the member's files, and reads the cluster again after each. It returns the first edit that gives
// the setting this value, changes no other setting, and has no further effect when it is repeated.
func findEdit(c *layout.Cluster, m member, setting, value string, candidates []rules) (edit, error) {
	// This mirrors the check with which the script verifies an edit, in case the file has changed since it was generated.
	hasValue := lazyregexp.New(`(?im)^[^#\n]*` + strings.ReplaceAll(setting, "-", ".") + ".*" + regexp.QuoteMeta(value))

	for _, f := range slices.Backward(m.sources()) {
		for _, candidate := range candidates {
			apply := func(text string) string { return strings.ReplaceAll(candidate.apply(text), membersMark, value) }
			text := apply(string(f.Content))
			if !hasValue.MatchString(text) || apply(text) != text || !candidate.matches(text) {
				continue
			}

			before, err := c.FlagsAfterEdit(m.Member, f)
			if err != nil {
				return edit{}, err
			}
			want := settingsOf(before)
			want[setting] = value
			after, err := c.FlagsAfterEdit(m.Member, layout.File{Path: f.Path, Mode: f.Mode, Content: []byte(text)})
			if err == nil && maps.Equal(settingsOf(after), want) {
				return edit{file: pathOnNode(f), rules: candidate}, nil
			}
		}
	}
	return edit{}, fmt.Errorf("%w: write the value of %s on one line, without a variable", errNoEdit, setting)
}

// spellings return the name of a setting as a flag or a key, and as a variable.
var spellings = []func(string) string{
	func(name string) string { return name },
	func(name string) string { return "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_")) },
}

// stateCandidates returns edits that may set initial-cluster-state to "existing".
func stateCandidates(m member) (all []rules) {
	for _, spell := range spellings {
		state := spell(stateSetting)
		if m.setting(stateSetting) == "" || m.HasKubelet() { // kubeadm writes the state only when a node joins
			all = append(all, insertions(state, spell(anchorSetting))...)
		}
		all = append(all, rules{{pattern: `(` + state + `[=: ]+\S*)\b(new|existing)\b`, replacement: "${1}existing"}})
	}
	return all
}

// membersCandidates returns edits that may replace the value of initial-cluster, even if that is a variable.
func membersCandidates() (all []rules) {
	for _, spell := range spellings {
		for _, separator := range []string{`[=: ]+["']?`, `["'][:,] *["']`} {
			all = append(all, rules{{pattern: `(` + spell(membersSetting) + separator + `)[^"'[:space:]\\]+`, replacement: "${1}" + membersMark}})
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
