package extract

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// values returns the keys under a prefix, without that prefix.
func (s *server) values(prefix string) map[string]string {
	values := map[string]string{}
	for key, r := range s.get(prefix) {
		values[strings.TrimPrefix(key, prefix)] = string(r.Value)
	}
	return values
}

// wantRestored applies an extraction, compares the keys under its prefix, and deletes them again.
func (s *server) wantRestored(o Options, want map[string]string) Result {
	s.t.Helper()
	result := extracted(s.t, o)
	if out, err := s.apply(result.Written); err != nil {
		s.t.Fatalf("apply.sh: %v\n%s\n%s", err, out, result.Text())
	}
	if diff := cmp.Diff(want, s.values(o.Prefixes[0])); diff != "" {
		s.t.Errorf("the keys (-want +got):\n%s\n%s", diff, result.Text())
	}
	s.deletePrefix(o.Prefixes[0])
	return result
}

func TestDeletedKeysReturnWithTheirLastValues(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	s.put("/app/balance", "100")
	s.put("/app/retired", "1")
	o := Options{Backup: s.save(), Prefixes: []string{"/app/"}}
	s.put("/app/balance", "250")
	s.put("/app/order", "paid")
	s.put("/app/cancelled", "1")
	s.deletePrefix("/app/cancelled")
	s.deletePrefix("/app/retired")
	s.deletePrefix("/app/")
	deletion := s.revision()
	o.Against = s.save()

	result := s.wantRestored(o, map[string]string{"balance": "250", "order": "paid", "retired": "1"})
	wantText(t, result.Text(), "/app/balance (changed after the backup)", "/app/order (created after the backup)",
		fmt.Sprintf("/app/cancelled (left out: separate, at revision %d)", deletion-2), fmt.Sprintf("with 2 keys at %d", deletion))
	if len(result.Warnings) > 0 {
		t.Errorf("got the warnings %q, want none", result.Warnings)
	}

	s.put("/app/balance", "0")
	s.put("/app/later", "1")
	s.deletePrefix("/app/")
	o.Against = s.save()
	o.DeletedAt = deletion
	s.wantRestored(o, map[string]string{"balance": "250", "order": "paid"})
	o.DeletedAt = deletion - 2
	s.wantRestored(o, map[string]string{"balance": "250", "order": "paid", "retired": "1", "cancelled": "1"})
	o.DeletedAt = 2
	wantRefusal(t, o, "is not from before 2")
	o.DeletedAt = 1000
	wantRefusal(t, o, "before 1000")

	s.put("/other", "")
	s.compact()
	o.Against = s.save()
	for _, o.DeletedAt = range []int64{0, deletion} {
		wantWarnings(t, s.wantRestored(o, map[string]string{"balance": "100", "retired": "1"}), "the values of 2 keys are those of the backup", "is compacted")
	}
}

func TestAPrefixThatIsNewerThanTheBackupNeedsTheRevision(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	o := Options{Backup: s.save(), Prefixes: []string{"/app/"}}
	s.put("/app/a", "1")
	s.deletePrefix("/app/")
	o.Against = s.save()
	wantRefusal(t, o, "the backup has no key under /app/")
	o.DeletedAt = s.revision()
	s.wantRestored(o, map[string]string{"a": "1"})
}

func TestTheKeyOfAnObjectReturnsWithoutItsDeletionTimestamp(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	s.put("/k/a", inJSON("ConfigMap", "shop", "a", "", ""))
	s.put("/k/b", "k8s:enc:kms:v2:vault:1")
	o := Options{Backup: s.save(), Prefixes: []string{"/k/"}}
	s.put("/k/b", "k8s:enc:kms:v2:vault:2")
	last := inJSON("ConfigMap", "shop", "a", "", `,"data":{"a":"b"}`)
	s.put("/k/a", last)
	s.put("/k/a", inJSON("ConfigMap", "shop", "a", deleting+`,"finalizers":["a"]`, ""))
	s.put("/k/a", inJSON("ConfigMap", "shop", "a", deleting, ""))
	s.deletePrefix("/k/")
	o.Against = s.save()
	wantWarnings(t, s.wantRestored(o, map[string]string{"a": last, "b": "k8s:enc:kms:v2:vault:2"}), "/k/b cannot be decrypted")
}
