//go:build linux

package docker

import (
	"errors"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAFailedStartHasAHintAndNoPassword(t *testing.T) {
	got := startError(&layout.Container{Source: "start.sh"}, errors.New("exit status 1"), "+ etcdctl --user root:hunter22 get a\n", nil).Error()
	if !strings.Contains(got, "root:*** get a") || !strings.Contains(got, "need the network") {
		t.Errorf("got %q, want the masked command and a hint about the network", got)
	}
}
