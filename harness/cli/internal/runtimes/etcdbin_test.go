package runtimes

import (
	"maps"
	"os"
	"strings"
	"testing"
)

func TestEtcdBin(t *testing.T) {
	comma := t.TempDir() + "/a,b"
	if err := os.Mkdir(comma, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		values []string
		all    string
		to     string
		on     map[string]string
		says   string
	}{
		{values: nil},
		{values: []string{comma}, all: comma},
		{values: []string{"first", "last"}, all: "last"},
		{values: []string{""}, says: "the value is empty"},
		{values: []string{"bin/etcd-3.6.17"}, all: "bin/etcd-3.6.17"},
		{values: []string{"old", "m2=new", "m10=/opt/new"}, all: "old", on: map[string]string{"m2": "new", "m10": "/opt/new"}},
		{values: []string{"m2=new,old"}, all: "old", on: map[string]string{"m2": "new"}},
		{values: []string{"./a=b"}, all: "./a=b"},
		{values: []string{"m2="}, says: "the directory is missing"},
		{values: []string{"old", "new", "m2=a"}, all: "old", to: "new", on: map[string]string{"m2": "a"}},
		{values: []string{"m2=a", "m2=b"}, says: "two directories are specified for m2"},
		{values: []string{"a", "b", "c"}, says: "at most two directories can apply to all hosts"},
	} {
		var b EtcdBin
		var err error
		for _, value := range c.values {
			if err = b.Set(value); err != nil {
				break
			}
		}
		if c.says != "" {
			if err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%q: %v", c.values, err)
			}
			continue
		}
		if o := b.options(c.to != ""); err != nil || o.EtcdBin != c.all || o.UpgradeTo != c.to || !maps.Equal(*o.EtcdOn, c.on) {
			t.Errorf("%q: %+v, %v", c.values, o, err)
		}
	}
}
