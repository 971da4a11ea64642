package site_test

import (
	"context"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

// measured is a host on which stat prints a given text.
type measured struct {
	harness.Host
	stat string
}

func (m measured) Run(context.Context, string) (harness.Output, error) {
	return harness.Output{Stdout: m.stat}, nil
}

func TestOnlyAMeasuredDiskLacksSpace(t *testing.T) {
	for stat, want := range map[string]bool{
		"256 4096\n":         false,
		"255 4096\n":         true,
		"9999 4096\n0 512\n": true,
		"":                   false,
	} {
		if got := site.LacksSpace(t.Context(), measured{sitetest.New("m1"), stat}, 1<<20, "/srv"); got != want {
			t.Errorf("%q: got %t, want %t", stat, got, want)
		}
	}
}
