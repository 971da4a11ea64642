package database

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestParseStatus(t *testing.T) {
	for out, want := range map[harness.Output]Status{
		{Stdout: `{"hash":7,"revision":42,"totalKey":3,"totalSize":20480}`}: {Hash: 7, Revision: 42, Keys: 3, Size: 20480},
		{ExitCode: 1, Stderr: "Error: invalid database\n"}:                  {Problem: "Error: invalid database", Damaged: true},
		{ExitCode: notFound, Stderr: "etcdutl: not found\n"}:                {Problem: "etcdutl: not found"},
		{}: {Problem: "the output of etcdutl snapshot status cannot be read: unexpected end of JSON input"},
	} {
		if got := parseStatus(out); got != want {
			t.Errorf("%+v: got %+v, want %+v", out, got, want)
		}
	}
}
