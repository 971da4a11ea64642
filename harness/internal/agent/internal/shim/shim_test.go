//go:build linux

package shim

import (
	"path"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

func TestThePathsAreThoseOfARealHost(t *testing.T) {
	for got, want := range map[string]string{ownProgram: realhost.Program, path.Dir(etcd): realhost.EtcdDir, path.Dir(Socket): realhost.RunDir} {
		if got != want {
			t.Errorf("the shim uses %s, want %s", got, want)
		}
	}
}

func TestEtcdIsAllowedToRunOnArm64(t *testing.T) {
	for arch, want := range map[string][]string{"amd64": {"A=1"}, "arm64": {"A=1", "ETCD_UNSUPPORTED_ARCH=arm64"}} {
		if got := withArch([]string{"A=1"}, arch); !slices.Equal(got, want) {
			t.Errorf("on %s etcd gets the variables %q, want %q", arch, got, want)
		}
	}
}
