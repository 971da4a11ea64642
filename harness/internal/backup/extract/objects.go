package extract

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// comparison finds the objects of a namespace that are to be written.
type comparison struct {
	*extraction
	was, is    *namespace
	manifests  []*manifest.Object
	unreadable []*stored
	needed     map[string]*stored // the missing definitions of the custom resources among manifests
}

// extractNamespace compares the objects, and writes manifests for the missing ones.
func (x *extraction) extractNamespace(ctx context.Context, out *directory) (err error) {
	x.Unit = "object"
	c := &comparison{extraction: x, needed: map[string]*stored{}}
	if c.was, err = x.readNamespace(ctx, x.old); err != nil {
		return err
	}
	if c.is, err = x.readNamespace(ctx, x.now); err != nil {
		return err
	}
	if c.was.self == nil && len(x.Prefixes) > 0 {
		return hint.Add(fmt.Errorf("%w namespace %s under --prefix", ErrNotInBackup, x.Namespace),
			"with --namespace, --prefix must be the API server's --etcd-prefix, such as /registry/")
	}
	if c.was.self == nil {
		return notInBackup("namespace " + x.Namespace)
	}
	c.was.dropForeign(c.was.root)
	c.is.dropForeign(c.was.root)
	if c.was.self.isDeleting() {
		x.warn("the namespace was already being deleted at the time of the backup, so an earlier backup may have more objects")
	}
	if c.is.self != nil && c.is.self.isDeleting() {
		x.warn("the namespace is still being deleted, so all its objects count as deleted. Wait until it is gone before you create them")
		clear(c.is.objects)
	}

	for old, now := range pairs(c.was.keys(), c.is.keys()) {
		name := cmp.Or(old, now).Name
		if err := c.compare(c.was.objects[name], c.is.objects[name]); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.needed)) {
		if err := c.compare(c.needed[name], nil); err != nil {
			return err
		}
	}

	if len(c.unreadable) > 0 && !x.SkipUnreadable {
		if out != nil {
			return unreadableError(c.unreadable)
		}
		x.warn("%v", unreadableError(c.unreadable))
	}
	return c.write(out)
}

// compare records how an object differs. One of the two may be nil. Only the fields of a manifest count as a change.
func (c *comparison) compare(old, now *stored) error {
	if old != nil && now != nil && now.isDeleting() && !old.isDeleting() {
		c.warn("%s is still being deleted. Wait until it is gone before you create it", now.name())
		now = nil
	}
	was, err := c.was.clean(old)
	if err != nil {
		return err
	}
	is, err := c.is.clean(now)
	if err != nil {
		return err
	}

	e := Entry{Name: cmp.Or(old, now).name(), Old: c.encodeIfAsked(was), New: c.encodeIfAsked(is)}
	switch {
	case now == nil:
		e.LeftOut = c.reasonToLeaveOut(old)
		if c.addMissing(e) {
			return c.add(old, was)
		}
		return nil
	case old == nil:
		e.Change = Added
	case bytes.Equal(old.value, now.value) || (was != nil && reflect.DeepEqual(was, is)):
		c.Unchanged++
		return nil
	default:
		e.Change = Changed
	}
	c.Entries = append(c.Entries, e)
	return nil
}

func (c *comparison) encodeIfAsked(o *manifest.Object) string {
	if o == nil || !c.ShowValues {
		return ""
	}
	text, _ := json.Marshal(o.Object) // it has only the types of JSON
	return string(text)
}

// reasonToLeaveOut returns "" for an object that is to be written.
func (c *comparison) reasonToLeaveOut(s *stored) Reason {
	switch {
	case s.key.Leased && !c.IncludeLeased:
		return Leased
	case s.isDeleting() && s != c.was.self:
		return Deleting
	case s.object != nil && !c.IncludeOwned && c.checkOwned(s):
		return Owned
	case s.problem != nil:
		c.unreadable = append(c.unreadable, s)
		return Unreadable
	case s.object.IsFinished():
		return Finished
	case s.object.IsAutomatic(func(name string) *manifest.Object { return c.was.byName[name] }):
		return Automatic
	}
	return ""
}

// checkOwned reports whether an object has a controller, and warns if that may not bring the object back.
func (c *comparison) checkOwned(s *stored) bool {
	owner, lacking := c.was.ownerOf(s.object)
	switch {
	case lacking:
		c.warn("%s is left out, but its controller %s is not among the namespace's objects, so nothing may create it again", s.name(), shown(owner))
	case owner != "" && s.object.HasData():
		c.warn("%s is left out, and its controller %s may create it again without its old content", s.name(), shown(owner))
	}
	return owner != ""
}

// add adds the manifest of an object to the output.
func (c *comparison) add(s *stored, o *manifest.Object) error {
	c.manifests = append(c.manifests, o)
	if caveat := o.Caveat(); caveat != "" {
		c.warn("%s: %s", s.name(), caveat)
	}
	definition, err := c.was.definitionOf(s)
	if definition != nil && c.is.definitions[definition.key.Name] == nil {
		c.needed[definition.key.Name] = definition
	}
	return err
}

func (c *comparison) write(out *directory) error {
	if out == nil {
		return nil
	}
	files, err := manifest.Files(c.manifests)
	if err != nil {
		return err
	}
	hasDefinitions := false
	for name, text := range files {
		hasDefinitions = hasDefinitions || filepath.Dir(name) == manifest.DefinitionsDir
		if err := out.write(name, text, 0o600); err != nil {
			return err
		}
	}

	if hasDefinitions {
		dir := words.Quote(filepath.Join(c.Out, manifest.DefinitionsDir))
		c.Commands = []string{"kubectl create -f " + dir, "kubectl wait --for condition=Established -f " + dir}
	}
	c.Commands = append(c.Commands, "kubectl create -f "+words.Quote(c.Out))
	return nil
}
