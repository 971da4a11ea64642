//go:build linux

package clusterimport

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func importedSystem(t *testing.T) layout.System {
	t.Helper()
	_, err := run(t, Options{}, "a")
	must(t, err)
	c, err := layout.Load("out", 0, nil)
	must(t, err)
	return c.Members[0].System
}

func TestImportRecordsThatRootFindsNoCrictl(t *testing.T) {
	fakeNodes(t, podNode+`
-- a/says/path --
/home/admin/bin:/usr/bin
-- a/says/path-of-root --
/opt/bin:/usr/bin
-- a/bin/bash --
-- a/usr/bin/curl --
-- a/usr/bin/flock --
-- a/usr/bin/timeout --
-- a/opt/bin/ctr --
-- a/home/admin/bin/crictl --
`)
	NewWithT(t).Expect(importedSystem(t).Missing).To(ConsistOf("crictl"))
}

func TestImportRecordsWhySudoFails(t *testing.T) {
	for want, files := range map[layout.Sudo]string{
		layout.SudoPassword: "-- a/says/sudo --\nsudo: a password is required",
		layout.SudoDenied:   "-- a/says/sudo --\nsudo: sorry, you must have a tty to run sudo",
		layout.SudoMissing:  "-- a/says/no-sudo --",
		"":                  "-- a/says/id --\nroot\n-- a/says/sudo --\nroot is not in the sudoers file.",
	} {
		t.Run(string(want), func(t *testing.T) {
			fakeNodes(t, podNode+files)
			NewWithT(t).Expect(importedSystem(t).Sudo).To(Equal(want))
		})
	}
}

func TestImportRecordsTheUtilities(t *testing.T) {
	fakeNodes(t, podNode+"-- a/usr/bin/unzip --\n-- a/bin/bzip2 --\n-- a/usr/share/zoneinfo/UTC --\n")
	NewWithT(t).Expect(importedSystem(t).Utilities).To(ConsistOf("bzip2", "tzdata", "unzip"))
}
