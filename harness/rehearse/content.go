package rehearse

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/rehearse/encryption"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// contentSeen holds the observations on the keys and values.
type contentSeen struct {
	decrypted bool // the encryption of every value was checked
}

func (r *rehearsal) contentPromises(promise promiseFunc) {
	_, _, _, unserved := r.obstacles()
	if r.o.EncryptionConfig != "" {
		promise("secrets-readable", "The given encryption configuration decrypts every value that Kubernetes encrypted.", unserved, r.secretsReadable)
	}
}

func (r *rehearsal) secretsReadable() harness.Result {
	var values, byKMS int64
	var unreadable []string
	for _, u := range r.report.Encryption {
		values += u.Values
		switch {
		case u.Problem == encryption.ByKMS:
			byKMS += u.Values
		case u.Readable < u.Values:
			unreadable = append(unreadable, fmt.Sprintf("%d of %d values by %s, key %s: %s", u.Values-u.Readable, u.Values, u.Provider, escaped(u.Key), u.Problem))
		}
	}
	switch {
	case !r.seen.content.decrypted:
		return result(harness.Inconclusive, "the values were not read")
	case len(unreadable) > 0:
		return harness.Result{Verdict: harness.Violated, Detail: "the configuration does not decrypt every value", Offending: unreadable}
	case byKMS > 0:
		return result(harness.Inconclusive, "a KMS plugin encrypted %s, and only the API server can ask it", words.Count(byKMS, "value"))
	}
	return result(harness.Held, "the configuration decrypts %s", words.Count(values, "encrypted value"))
}
