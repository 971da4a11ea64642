package extract

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// The parts of etcd's keys that precede the name of a volume, and the namespace of a Service.
const (
	volumeFolder  = "/persistentvolumes/"
	serviceFolder = "/services/specs/"
)

// systemKey ends the key of the namespace whose UID identifies a cluster, because it cannot be deleted.
const systemKey = "/namespaces/" + metav1.NamespaceSystem

// mayBelongTo reports whether an etcd key may be that of a namespace, or of an object in it.
func mayBelongTo(namespace, key string) bool {
	folder, name := path.Split(key)
	return (name == namespace && strings.HasSuffix(folder, "/namespaces/")) || strings.HasSuffix(folder, "/"+namespace+"/")
}

// isShared reports whether an etcd key may be that of an object on which any namespace depends: a definition, a volume, a
// Service that holds addresses and ports, or the namespace that identifies the cluster.
func isShared(key string) bool {
	return strings.Contains(key, manifest.DefinitionFolder) || strings.Contains(key, volumeFolder) || strings.Contains(key, serviceFolder) ||
		strings.HasSuffix(key, systemKey)
}

// item is an object of the namespace.
type item struct {
	fate
	meta    *manifest.Metadata // of the version before; nil if not even that can be read
	problem error              // why that version cannot be read completely
	leftOut Reason             // if it was deleted

	inRollout bool // it is a workload that must wait for its old Pods, or one of them
}

// before returns the last version before its deletion, or else the backup's, or else the current one.
func (it *item) before() *dataset.Key { return cmp.Or(it.last, it.backup, it.now) }

func (it *item) name() string {
	if it.meta == nil {
		return shown(it.before().Name)
	}
	return shown(it.meta.String())
}

// versions are a key in the backup, and its history in the second snapshot. One of them may be nil.
type versions struct{ old, history *dataset.Key }

// newest returns the last version that one of the snapshots has.
func (v versions) newest() *dataset.Key { return cmp.Or(v.history, v.old) }

// namespace is a namespace in both snapshots.
type namespace struct {
	*extraction
	deletion
	root          string // the API server's --etcd-prefix
	self          *item
	isTerminating bool
	items         []*item             // in the order of their keys
	byName        map[string]*item    // by KIND/NAME
	shared        map[string]versions // by the key without the root
}

// readNamespace finds the objects of the namespace, and reads their metadata.
func (x *extraction) readNamespace(ctx context.Context) (*namespace, error) {
	n := &namespace{extraction: x, byName: map[string]*item{}, shared: map[string]versions{}}
	if err := n.findSelf(); err != nil {
		return nil, err
	}
	for old, history := range pairs(x.backup.keys, x.against.keys) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		key := keyName(old, history)
		if rest, ok := strings.CutPrefix(key, n.root); ok && isShared(rest) {
			n.shared[rest] = versions{old, history}
		}
		it := n.self
		if key != it.before().Name {
			it = n.readItem(old, history)
		}
		if it == nil {
			continue
		}
		n.note(it.fate)
		n.items = append(n.items, it)
		if it.meta != nil {
			n.byName[it.meta.String()] = it
		}
	}
	return n, nil
}

// findSelf finds the Namespace, and the revision at which its deletion began.
func (n *namespace) findSelf() error {
	for old, history := range pairs(n.backup.keys, n.against.keys) {
		root, ok := strings.CutSuffix(keyName(old, history), "/namespaces/"+n.Namespace)
		if !ok {
			continue
		}
		began := n.DeletedAt
		if began == 0 && old != nil {
			began = n.backup.Revision + 1 // it is the backup's namespace that comes back
		}
		isGoing := current(history) != nil && n.isDeleting(history)
		it := &item{fate: n.trace(old, history, began, isGoing)}
		if old == nil && it.last == nil {
			continue
		}
		it.meta, it.problem = n.metadata(it.before())
		if !n.isObject(it) || (it.meta != nil && it.meta.Kind != "Namespace") {
			continue
		}
		if n.self != nil {
			return hint.Add(fmt.Errorf("two clusters in the snapshot have the namespace %s, under %s and %s", n.Namespace, shown(n.root+"/"), shown(root+"/")),
				"choose one with --prefix")
		}
		n.self = it
		n.root = root
		n.isTerminating = isGoing
		n.began = cmp.Or(n.DeletedAt, it.deletedAt)
		if it.isFromBackup() {
			n.began = cmp.Or(n.began, n.backup.Revision+1) // the deletion is compacted, so what the history has are successors
		}
		n.noteOtherDeletions(history)
	}

	switch {
	case n.self != nil:
		return nil
	case len(n.Prefixes) > 0:
		return hint.Add(fmt.Errorf("%w namespace %s under --prefix", ErrNotInBackup, n.Namespace),
			"with --namespace, --prefix must be the API server's --etcd-prefix, such as /registry/")
	}
	return notInBackup("namespace " + n.Namespace)
}

// noteOtherDeletions compares the deletion that is undone with the others of the Namespace.
func (n *namespace) noteOtherDeletions(history *dataset.Key) {
	if n.self.backup != nil && n.isDeleting(n.self.backup) {
		n.followsDeletion = true
		n.warn("the namespace was already being deleted at the time of the backup, so an earlier backup may have more objects")
	}
	if n.DeletedAt > 0 {
		return
	}
	for v := history; v != nil; v = v.Previous {
		if v.Deleted != 0 && v.Deleted <= n.backup.Revision && n.self.last == nil {
			n.followsDeletion = true
		}
	}
	if latest := n.trace(n.self.backup, history, 0, n.isTerminating); latest.deletedAt > n.self.deletedAt {
		n.warn("the namespace was deleted more than once. This undoes its first deletion after the backup. To undo the last one, pass --deleted-at %d", latest.deletedAt)
	}
}

// isObject reports whether a key is an object of Kubernetes, even if it cannot be read, and not another client's key.
func (n *namespace) isObject(it *item) bool {
	return it.meta != nil || bytes.HasPrefix(n.value(it.before()), []byte("k8s"))
}

// readItem returns nil unless a key is an object of the namespace that has existed since the backup.
//
// Other clients of etcd, such as Calico, keep objects outside the API server's prefix, and kubectl cannot create them. Unreadable
// ones count, because they may belong to another API server of the cluster, as in OpenShift.
func (n *namespace) readItem(old, history *dataset.Key) *item {
	key := keyName(old, history)
	if !mayBelongTo(n.Namespace, key) {
		return nil
	}
	isGoing := current(history) != nil && (n.isTerminating || (n.isDeleting(history) && (old == nil || !n.isDeleting(old))))
	it := &item{fate: n.trace(old, history, n.began, isGoing)}
	if it.before() == nil {
		return nil
	}
	it.last = n.beforeTeardown(it.fate)
	it.meta, it.problem = n.metadata(it.before())
	switch {
	case !n.isObject(it),
		it.meta != nil && it.meta.Namespace != n.Namespace,
		it.meta == nil && n.isClusterScoped(key),
		it.problem == nil && !strings.HasPrefix(key, n.root+"/"):
		return nil
	case isGoing && !n.isTerminating && old != nil:
		n.warn("%s is still being deleted. Wait until it is gone before you create it", it.name())
	}
	return it
}

// beforeTeardown returns the last version without what controllers wrote while the namespace was being deleted. For example, a Job
// fails because its Pods are deleted first.
func (n *namespace) beforeTeardown(f fate) *dataset.Key {
	began := n.self.deletedAt
	if began == 0 || f.last == nil || f.isFromBackup() || f.last.Created >= began {
		return f.last
	}
	for v := f.last; v != nil && v.Created == f.last.Created; v = v.Previous {
		if v.Modified <= began {
			return v
		}
	}
	return cmp.Or(f.backup, f.last) // the earlier versions are compacted
}

// mayRepair reports whether an object that was created again is certain to be the result of an accident. Otherwise it names the
// difference, and the flag that says so.
func (n *namespace) mayRepair(it *item, difference string) bool {
	if n.self.last != nil || n.DeletedAt > 0 {
		return true
	}
	n.warn("%s was created again with %s. It stays so, because the namespace was not deleted. To undo that, pass --deleted-at %d",
		it.name(), difference, cmp.Or(it.deletedAt, n.backup.Revision+1))
	return false
}

// isClusterScoped reports whether a key is ROOT/RESOURCE/NAME or ROOT/GROUP/RESOURCE/NAME. A resource may have the name of the
// namespace.
func (n *namespace) isClusterScoped(key string) bool {
	rest, ok := strings.CutPrefix(key, n.root+"/")
	parts := strings.Split(rest, "/")
	return ok && (len(parts) == 2 || (len(parts) == 3 && strings.Contains(parts[0], ".")))
}

// controllerOf returns the controller of an object as KIND/NAME, or "". Its item is nil if the namespace does not have it.
func (n *namespace) controllerOf(m *manifest.Metadata) (name string, controller *item) {
	for _, owner := range m.Owners {
		if owner.Controller == nil || !*owner.Controller {
			continue
		}
		kind := owner.Kind
		if group, _, ok := strings.Cut(owner.APIVersion, "/"); ok {
			kind += "." + group
		}
		name = kind + "/" + owner.Name
		if it := n.byName[name]; it != nil && it.meta.UID == owner.UID {
			return name, it
		}
		return name, nil
	}
	return "", nil
}

// belongsToPod reports whether a Pod owns an object. It need not be the controller, as with a CiliumEndpoint.
func belongsToPod(m *manifest.Metadata) bool {
	return slices.ContainsFunc(m.Owners, func(o metav1.OwnerReference) bool { return o.APIVersion == "v1" && o.Kind == "Pod" })
}

// unreadableError explains which objects cannot be written.
func unreadableError(all []*item) error {
	var names []string
	for _, it := range all {
		names = append(names, fmt.Sprintf("%s (%v)", it.name(), it.problem))
	}
	return hint.Add(fmt.Errorf("%s cannot be read: %s", words.Count(len(all), "object"), words.Few(names, 5, len(names))),
		"pass an --encryption-config with the API server's keys from the backup until the deletion, or leave them out with --skip-unreadable. "+
			"With --prefix instead of --namespace, you can restore their keys unchanged, as values of KMS require")
}
