package extract

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// reviewDir is a subdirectory, which `kubectl create -f` does not enter.
const reviewDir = "review"

// stage orders the commands.
type stage int

const (
	awaitDeletion stage = iota
	createDefinitions
	createObjects
	stages
)

// output collects the manifests of a namespace, and the commands that apply them.
type output struct {
	dir      string
	files    map[string]*manifest.File // for each kind, by the path without its extension
	commands [stages][]string
	failed   error
}

func newOutput(dir string) *output {
	return &output{dir: dir, files: map[string]*manifest.File{}}
}

func (o *output) run(s stage, command string) { o.commands[s] = append(o.commands[s], command) }

// quoted returns a path of the output as a word of a command.
func (o *output) quoted(name string) string { return words.Quote(filepath.Join(o.dir, name)) }

// add cleans an object, and puts it into the file of its kind. definition may be nil.
func (o *output) add(object, definition *manifest.Object) {
	name := object.FileName()
	if object.MayRunAgain(definition) {
		name = path.Join(reviewDir, manifest.SafeName(object.Kind()))
	}
	if o.files[name] == nil {
		o.files[name] = new(manifest.File)
	}
	object.Clean(definition)
	o.failed = cmp.Or(o.failed, o.files[name].Add(object))
}

// write writes the files, and puts the commands into the result. out may be nil.
func (o *output) write(out *directory, r *Result) error {
	dirs := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		file := o.files[name]
		var extension string
		if out != nil {
			var text []byte
			text, extension = file.Encode()
			o.failed = cmp.Or(o.failed, out.write(name+extension, text, 0o600))
		}
		dirs[path.Dir(name)] = true
		if path.Dir(name) == reviewDir {
			command := "kubectl create -f " + o.quoted(name+extension)
			r.Review = append(r.Review, Review{Kind: shown(file.Kind), Objects: file.Len(), Command: command})
		}
	}

	if dirs[manifest.DefinitionsDir] {
		o.run(createDefinitions, "kubectl create -f "+o.quoted(manifest.DefinitionsDir))
		o.run(createDefinitions, "kubectl wait --for condition=Established -f "+o.quoted(manifest.DefinitionsDir))
	}
	if dirs["."] {
		o.run(createObjects, "kubectl create -f "+words.Quote(o.dir))
	}
	r.Commands = slices.Concat(o.commands[:]...)
	return o.failed
}
