package rehearse

import (
	"encoding/json"
	"testing"
	"time"
)

func TestLimitsAreStoredWithoutTheExpectedKeys(t *testing.T) {
	o := Options{RTO: time.Nanosecond, MaxAge: time.Second, MinKeys: 2, Revision: 3, Member: "a", Verify: "./v", SkipHashCheck: true, Prefixes: []string{"abc"}}
	const want = `{"max_restore_time_ms":1,"max_age_ms":1000,"min_keys":2,"min_revision":3,"member":"a","verify":"./v",` +
		`"skip_hash_check":true,"key_checksums":["ba7816"]}`
	if got, err := json.Marshal(o.Limits()); err != nil || string(got) != want {
		t.Errorf("got %s and the error %v, want %s", got, err, want)
	}
}
