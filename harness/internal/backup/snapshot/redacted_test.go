package snapshot

import "testing"

func TestRedactedHidesTheCredentialsOfAURL(t *testing.T) {
	for location, want := range map[string]string{
		"s3://key:se/cret@bucket/etcd": "s3://…@bucket/etcd",
		"s3://bucket/12:00@db-1.db":    "s3://bucket/12:00@db-1.db",
	} {
		if got := Redacted(location); got != want {
			t.Errorf("%s: got %s, want %s", location, got, want)
		}
	}
}
