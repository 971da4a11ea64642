package runbook

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// maxSearched is how many bytes of a used file are searched for the names of further files.
const maxSearched = 1 << 20

var (
	// computedPart matches a variable of a shell or a template, and a placeholder.
	computedPart = lazyregexp.New(`\$\w+|\$?\{+\s*[\w.]+\s*\}+`)
	pathWord     = lazyregexp.New(`[\pL\pN_.*?+/\[\]-]+`)
	// literalPart matches a pattern that is specific enough to mean certain files.
	literalPart = lazyregexp.New(`^[^\[]*[\pL\pN]{2}|[\pL\pN]{2}[^\]]*$`)
	// loadedByAnsible matches the files that Ansible finds although nothing names them.
	loadedByAnsible = lazyregexp.New(`(^|/)(ansible\.cfg$|hosts(\.\w+)?$|inventory|requirements\.ya?ml$|` +
		`(inventories|roles|collections|group_vars|host_vars|library|module_utils|\w+_plugins)/)`)
	// starterAdvice matches the name of another starter in a message, such as "run: rebuild.sh".
	starterAdvice = lazyregexp.New(`\b([Rr]un:?|use) (restore|rebuild|replace-member|free-quota)\.sh`)
)

// usedFiles returns the names of the other files of the project that the runbook may use: those that it or its options mention,
// directly or through other files. It prefers too many files to too few.
func (r *Runbook) usedFiles() (map[string]bool, error) {
	o := r.Options
	options := slices.Concat(o.Args, o.Env, o.Input, slices.Collect(maps.Values(o.Set)))
	_, isPage := r.Kind.(*Page)
	texts := []string{searchedPart(r.Source, isPage), strings.Join(options, "\n")}
	used := map[string]bool{}

	for len(texts) > 0 {
		found := mentionsIn(texts)
		usesAnsible := r.UsesAnsible() || found.words["ansible-playbook"]
		texts = nil
		for _, f := range r.Files.Files {
			if used[f.Name] || f.Name == r.Name {
				continue
			}
			used[f.Name] = found.include(f.Name) || (usesAnsible && loadedByAnsible.MatchString(f.Name))
			switch {
			case !used[f.Name]:
			case f.Link != "":
				texts = append(texts, f.Link)
			case !f.Mode.IsDir():
				content, err := r.Files.ReadStart(f.Name, maxSearched)
				if err != nil {
					return nil, err
				}
				if !bytes.Contains(content, []byte{0}) { // a binary file has arbitrary words
					texts = append(texts, searchedPart(string(content), false))
				}
			}
		}
	}
	return used, nil
}

// mentions are the words of texts that may name a file or a directory.
type mentions struct {
	text     string
	words    map[string]bool // the last element of each path
	modules  map[string]bool // the same, split at dots
	patterns map[string]bool
}

// searchedPart returns a text without advice and comments. In a page, # can be root's prompt, so those lines stay.
func searchedPart(text string, isPage bool) string {
	if starter.IsGenerated(text) {
		text = starterAdvice.ReplaceAllString(text, "")
	}
	if isPage {
		return text
	}
	return comments.ReplaceAllString(text, "")
}

func mentionsIn(texts []string) mentions {
	m := mentions{text: strings.Join(texts, "\n") + "\n", words: map[string]bool{}, modules: map[string]bool{}, patterns: map[string]bool{}}
	unquoted := strings.NewReplacer(`"`, "", `'`, "").Replace(computedPart.ReplaceAllString(m.text, "*"))
	for _, word := range pathWord.FindAllString(m.text+unquoted, -1) {
		m.add(word)
	}
	return m
}

func (m mentions) add(word string) {
	dir, name := path.Split(strings.TrimRight(word, "/"))
	if strings.ContainsAny(name, "*?[") && literalPart.MatchString(name) {
		m.patterns[name] = true
	} else if strings.Contains(name, "*") && dir != "" { // as in steps/*
		m.add(dir)
	}

	name = strings.Trim(name, "[]-") // as in the list [a.yml], and in ${LIB:-lib.sh}
	m.words[name] = true
	for module := range strings.SplitSeq(name, ".") {
		m.modules[module] = true
	}
}

// include reports whether a file, or one of the directories that contain it, is mentioned.
func (m mentions) include(file string) bool {
	for name := range strings.SplitSeq(file, "/") {
		isOneWord := pathWord.FindString(name) == name
		if m.words[name] || (!isOneWord && strings.Contains(strings.ReplaceAll(m.text, `\`, ""), name)) {
			return true
		}
	}

	if extension := path.Ext(file); slices.Contains([]string{".py", ".pm", ".rb"}, extension) {
		module := strings.TrimSuffix(strings.TrimSuffix(file, extension), "/__init__")
		if m.modules[path.Base(module)] {
			return true
		}
	}

	for pattern := range m.patterns {
		if matches, _ := path.Match(pattern, path.Base(file)); matches { // an invalid pattern matches nothing
			return true
		}
	}
	return false
}
