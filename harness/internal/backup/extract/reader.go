package extract

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
)

// reader reads values from the snapshots' files each time that they are needed, so that they take no memory in between.
type reader struct {
	configs []*encryption.Config
	failed  error // the first error in reading a file, which voids the result
}

// newReader uses a configuration, which may be nil, and then those in the archives.
func newReader(config *encryption.Config, backup, against *opened) *reader {
	r := new(reader)
	if config != nil {
		r.configs = append(r.configs, config)
	}
	for _, text := range slices.Concat(backup.configs, against.configs) {
		if config, err := encryption.Parse(text); err == nil { // no API server can have used another file
			r.configs = append(r.configs, config)
		}
	}
	if r.configs == nil {
		r.configs = append(r.configs, nil) // it explains why a value cannot be read
	}
	return r
}

func (r *reader) value(key *dataset.Key) []byte {
	value, err := key.Value()
	r.failed = cmp.Or(r.failed, err)
	return value
}

// plain returns a value without Kubernetes' encryption.
func (r *reader) plain(key *dataset.Key) (_ []byte, problem error) {
	value := r.value(key)
	if !bytes.HasPrefix(value, []byte("k8s:enc:")) {
		return value, nil
	}
	for _, config := range r.configs {
		plain, why := config.Decrypt([]byte(key.Name), value)
		if why == "" {
			return plain, nil
		}
		problem = cmp.Or(problem, errors.New("encrypted: "+why))
	}
	return nil, problem
}

// metadata is manifest.DecodeMetadata for a key.
func (r *reader) metadata(key *dataset.Key) (_ *manifest.Metadata, problem error) {
	plain, problem := r.plain(key)
	if problem != nil {
		return nil, problem
	}
	return manifest.DecodeMetadata(plain)
}

// decode returns a new object, which the caller may change.
func (r *reader) decode(key *dataset.Key) (_ *manifest.Object, problem error) {
	plain, problem := r.plain(key)
	if problem != nil {
		return nil, problem
	}
	return manifest.Decode(plain)
}

// object is decode for callers that can do without the object. It returns nil if the key is nil or cannot be read.
func (r *reader) object(key *dataset.Key) *manifest.Object {
	if key == nil {
		return nil
	}
	o, _ := r.decode(key)
	return o
}

// isDeleting reports whether a value is an object of Kubernetes with a deletionTimestamp.
func (r *reader) isDeleting(key *dataset.Key) bool {
	plain, _ := r.plain(key)
	if !bytes.HasPrefix(plain, []byte("k8s\x00")) && !bytes.Contains(plain, []byte("deletionTimestamp")) {
		return false
	}
	m, _ := manifest.DecodeMetadata(plain)
	return m != nil && m.Deleting
}
