package apiserver

import (
	"bytes"
	"cmp"
	"context"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	apiobject "github.com/etcd-firedrill/firedrill/harness/internal/kube/object"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Resource counts the objects of one directory in etcd.
type Resource struct {
	Name, Kind string // "deployments.apps" and "Deployment"; the directory and "" if it is not served
	Outcomes   map[Outcome]int64
	// LacksObjects says that no value looks like an object of the API. Then the directory is the user's own key prefix.
	LacksObjects bool
	endpoints    []string        // such as /apis/apps/v1/deployments; the preferred one first
	pending      map[string]bool // objects without an outcome, as NAMESPACE/NAME or NAME
}

// OtherPrefixes is the name of a Resource whose keys are in no directory of the API server.
const OtherPrefixes = "other prefixes"

// objectKey splits a key under the prefix into directory and object. A directory may begin with a group, which has a dot.
var objectKey = lazyregexp.New(`^((?:[^/]*\.[^/]*/|services/)?[^/]+)/(.+)`)

// ownRecords are the directories that the API server keeps for itself.
var ownRecords = map[string]bool{"masterleases": true, "peerserverleases": true, "ranges": true}

// findPrefix returns the --etcd-prefix of the backup's cluster, with a final slash. Of several it returns the shortest.
func findPrefix(ctx context.Context, etcd observe.Target, revision int64) (shortest string, err error) {
	err = observe.Keys(ctx, etcd, revision, func(key []byte, _ int) error {
		prefix, found := bytes.CutSuffix(key, []byte("namespaces/kube-system"))
		if found && (shortest == "" || len(prefix) < len(shortest)) {
			shortest = string(prefix)
		}
		return nil
	})
	return cmp.Or(shortest, "/registry/"), err
}

// findObjects returns the backup's objects, grouped by their directory in etcd. Objects whose encryption keys are unavailable
// get their outcome at once, and the others are added to Resource.pending.
func findObjects(ctx context.Context, etcd observe.Target, revision int64, prefix string, decrypts bool) (map[string]*Resource, error) {
	resources := map[string]*Resource{}
	return resources, observe.KeyValues(ctx, etcd, revision, func(key, value []byte) error {
		object, below := strings.CutPrefix(string(key), prefix)
		directory := OtherPrefixes
		parts := objectKey.FindStringSubmatch(object)
		if below && parts != nil && !ownRecords[parts[1]] {
			directory = parts[1]
			object = parts[2]
		} else if below || !bytes.HasPrefix(value, []byte("k8s")) {
			// The key is not an object. Objects outside the prefix do count: they belong to another API server, as in OpenShift.
			return nil
		}
		if resources[directory] == nil {
			resources[directory] = &Resource{Name: directory, Outcomes: map[Outcome]int64{}, pending: map[string]bool{}, LacksObjects: true}
		}
		if r := resources[directory]; r.LacksObjects {
			_, isObject := apiobject.Resource(string(key), value)
			r.LacksObjects = !isObject && !bytes.HasPrefix(value, []byte("k8s"))
		}
		switch {
		case bytes.HasPrefix(value, []byte("k8s:enc:kms:")):
			resources[directory].Outcomes[NeedsKMS]++
		case bytes.HasPrefix(value, []byte("k8s:enc:")) && !decrypts:
			resources[directory].Outcomes[NeedsConfig]++
		default:
			resources[directory].pending[object] = true
		}
		return nil
	})
}
