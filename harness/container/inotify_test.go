//go:build linux

package container

import (
	"testing"
	"testing/fstest"

	. "github.com/onsi/gomega"
)

func TestNodesLeaveInotifyInstancesToTheMachine(t *testing.T) {
	g := NewWithT(t)
	usual := fstest.MapFS{"proc/sys/fs/inotify/max_user_instances": {Data: []byte("128\n")}}
	for range 2 {
		release, err := reserveInotify(usual, 3)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(reserveInotify(usual, 3)).Error().To(MatchError(ContainSubstring("running 6 Kubernetes nodes")))
		release()
	}
}
