package observe

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// KeyOwners describes the programs other than the drill that write to a cluster. A dump excludes their keys from the dataset.
type KeyOwners struct {
	Applications []string // the key prefixes of the declared applications
	// Unknown means that programs that nobody declared may write too. Their keys are counted as foreign.
	Unknown bool
	// Preloaded is the revision of the snapshot that the cluster began with. No key of that snapshot is foreign.
	Preloaded int64
}

// ownPrefixes are the prefixes of firedrill's preloaded keys and test traffic. These keys never belong to an application, even
// if its prefix covers them.
var ownPrefixes = []string{"/registry/preload/", "/firedrill/"}

const (
	maxForeignPrefixes = 5
	maxForeignPrefix   = 60 // characters
)

// ownersOf returns the owners of a target's keys, including its Kubernetes.
func ownersOf(t Target) KeyOwners {
	owners := *cmp.Or(t.KeyOwners, &KeyOwners{})
	owners.Applications = append(slices.Clone(owners.Applications), cmp.Or(t.KubernetesPrefix, harness.KubernetesPrefix)+"/")
	return owners
}

// ofApplication reports whether a key belongs to one of the applications.
func (o KeyOwners) ofApplication(key []byte) bool {
	return isBelow(key, o.Applications) && !isBelow(key, ownPrefixes)
}

func (o KeyOwners) isForeign(kv *mvccpb.KeyValue) bool {
	return o.Unknown && kv.CreateRevision > o.Preloaded && !isBelow(kv.Key, ownPrefixes) && !isBelow(kv.Key, o.Applications)
}

func isBelow(key []byte, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(key, []byte(prefix)) })
}

// addForeign counts a key. It keeps only the first part of its name, because the rest may be a secret.
func addForeign(foreign *harness.ForeignKeys, key []byte) {
	foreign.Keys++
	if slash := bytes.IndexByte(key[1:], '/'); slash >= 0 { // etcd has no empty key
		key = key[:slash+2]
	}
	prefix := words.Clip(strings.ToValidUTF8(string(key), "�"), maxForeignPrefix)
	if len(foreign.Prefixes) < maxForeignPrefixes && !slices.Contains(foreign.Prefixes, prefix) {
		foreign.Prefixes = append(foreign.Prefixes, prefix)
	}
}
