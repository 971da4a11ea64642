package extract

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// mayBelongTo reports whether an etcd key may be that of a namespace, of an object in it, or of a definition that it needs.
func mayBelongTo(namespace, key string) bool {
	folder, name := path.Split(key)
	isNamespace := name == namespace && strings.HasSuffix(folder, "/namespaces/")
	return isNamespace || strings.HasSuffix(folder, "/"+namespace+"/") || strings.HasSuffix(folder, manifest.DefinitionFolder)
}

// stored is an object as a snapshot has it.
type stored struct {
	key     *dataset.Key
	value   []byte
	object  *manifest.Object // nil if not even its metadata can be read
	problem error            // why it cannot be read completely
}

func (s *stored) name() string {
	if s.object == nil {
		return shown(s.key.Name)
	}
	return shown(s.object.String())
}

func (s *stored) isDeleting() bool { return s.object != nil && s.object.GetDeletionTimestamp() != nil }

// namespace is a namespace in one snapshot. Its maps have the keys of etcd.
type namespace struct {
	root        string  // the API server's --etcd-prefix
	self        *stored // nil if the snapshot lacks the namespace
	objects     map[string]*stored
	byName      map[string]*manifest.Object
	definitions map[string]*dataset.Key
	decoded     map[string]*stored // the definitions that were needed so far
	config      *encryption.Config
}

func (n *namespace) read(key *dataset.Key) (*stored, error) {
	value, err := key.Value()
	s := &stored{key: key, value: value}
	if plain, problem := n.config.Decrypt([]byte(key.Name), value); problem != "" {
		s.problem = errors.New("encrypted: " + problem)
	} else {
		s.object, s.problem = manifest.Decode(plain)
	}
	return s, err
}

// readNamespace decodes the selected keys of a snapshot, and keeps those of the namespace.
func (x *extraction) readNamespace(ctx context.Context, keys []*dataset.Key) (*namespace, error) {
	n := &namespace{
		objects: map[string]*stored{}, byName: map[string]*manifest.Object{}, definitions: map[string]*dataset.Key{},
		decoded: map[string]*stored{}, config: x.Encryption,
	}
	for _, key := range keys {
		if strings.Contains(key.Name, manifest.DefinitionFolder) {
			n.definitions[key.Name] = key
			continue
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		s, err := n.read(key)
		if err != nil {
			return nil, err
		}

		root, isNamespace := strings.CutSuffix(key.Name, "/namespaces/"+x.Namespace)
		switch {
		case s.object == nil && !bytes.HasPrefix(s.value, []byte("k8s")): // another client's key
			continue
		case isNamespace && (s.object == nil || s.object.GetKind() == "Namespace"):
			if n.self != nil {
				return nil, hint.Add(fmt.Errorf("two clusters in the snapshot have the namespace %s, under %s and %s", x.Namespace, shown(n.root+"/"), shown(root+"/")),
					"choose one with --prefix")
			}
			n.self = s
			n.root = root
		case s.object != nil && s.object.GetNamespace() != x.Namespace:
			continue
		}
		n.objects[key.Name] = s
		if s.object != nil {
			n.byName[s.object.String()] = s.object
		}
	}
	maps.DeleteFunc(n.objects, func(key string, s *stored) bool { return s != n.self && s.object == nil && n.isClusterScoped(key) })
	return n, nil
}

// dropForeign forgets the objects that other clients of etcd, such as Calico, keep outside the API server's prefix. kubectl cannot
// create them. Unreadable ones stay, because they may belong to another API server of the cluster, as in OpenShift.
func (n *namespace) dropForeign(root string) {
	maps.DeleteFunc(n.objects, func(key string, s *stored) bool { return s.problem == nil && !strings.HasPrefix(key, root+"/") })
}

// isClusterScoped reports whether a key is ROOT/RESOURCE/NAME or ROOT/GROUP/RESOURCE/NAME. A resource may have the name of the
// namespace.
func (n *namespace) isClusterScoped(key string) bool {
	rest, ok := strings.CutPrefix(key, n.root+"/")
	parts := strings.Split(rest, "/")
	return ok && n.self != nil && (len(parts) == 2 || (len(parts) == 3 && strings.Contains(parts[0], ".")))
}

// definitionOf returns the definition of the custom resource at ROOT/GROUP/PLURAL/NAMESPACE/NAME, or nil.
func (n *namespace) definitionOf(s *stored) (_ *stored, err error) {
	parts := strings.Split(strings.TrimPrefix(s.key.Name, n.root+"/"), "/")
	if len(parts) != 4 {
		return nil, nil
	}
	name := n.root + manifest.DefinitionFolder + parts[1] + "." + parts[0]
	if key := n.definitions[name]; key != nil && n.decoded[name] == nil {
		n.decoded[name], err = n.read(key)
	}
	return n.decoded[name], err
}

// clean returns the manifest of an object, or nil if it cannot be read.
func (n *namespace) clean(s *stored) (*manifest.Object, error) {
	if s == nil || s.problem != nil {
		return nil, nil
	}
	definition, err := n.definitionOf(s)
	if definition == nil {
		return s.object.Clean(nil), err
	}
	return s.object.Clean(definition.object), err
}

// keys returns the keys of the objects in byte order.
func (n *namespace) keys() (keys []*dataset.Key) {
	for _, name := range slices.Sorted(maps.Keys(n.objects)) {
		keys = append(keys, n.objects[name].key)
	}
	return keys
}

// ownerOf returns the controller of an object as KIND/NAME, or "". lacking says that the namespace does not have it.
func (n *namespace) ownerOf(o *manifest.Object) (name string, lacking bool) {
	for _, owner := range o.GetOwnerReferences() {
		if owner.Controller == nil || !*owner.Controller {
			continue
		}
		kind := owner.Kind
		if group, _, ok := strings.Cut(owner.APIVersion, "/"); ok {
			kind += "." + group
		}
		name = kind + "/" + owner.Name
		return name, n.byName[name] == nil || n.byName[name].GetUID() != owner.UID
	}
	return "", false
}

// unreadableError explains which objects cannot be written.
func unreadableError(all []*stored) error {
	var names []string
	for _, s := range all {
		names = append(names, fmt.Sprintf("%s (%v)", s.name(), s.problem))
	}
	return hint.Add(fmt.Errorf("%s cannot be read: %s", words.Count(len(all), "object"), words.Few(names, 5, len(names))),
		"pass the API server's --encryption-config from the time of the backup, or leave them out with --skip-unreadable. "+
			"With --prefix instead of --namespace, you can restore their keys unchanged, as values of KMS require")
}
