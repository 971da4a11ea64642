//go:build linux

package container

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

func TestDockerfileMustExtendTheHostImage(t *testing.T) {
	for text, line := range map[string]int{
		"ARG BASE\nFROM $BASE\n":                                     0,
		"\ufeffARG BASE\r\nfrom ${BASE} as node\r\n":                 0,
		"ARG BASE\nFROM --platform=linux/amd64 ${BASE:-debian}":      0,
		"ARG BASE\nFROM etcd AS tools\nFROM $BASE\n# FROM debian":    0,
		"ARG BASE\nFROM $BASE\nRUN python3 -c '\\\nfrom a import b'": 0,
		"\ufeffFROM debian:12\n":                                     1,
		"ARG BASE\nFROM $BASE_IMAGE\n":                               2,
		"ARG BASE\nFROM $BASE AS first\n\n  FROM debian\n":           4,
		"RUN true\n": 1,
	} {
		NewWithT(t).Expect(foreignBase([]byte(text))).To(Equal(line), "%q", text)
	}
}

func TestBuildLogKeepsItsLastLinesAsPlainText(t *testing.T) {
	g := NewWithT(t)
	var progress strings.Builder
	log := &buildLog{progress: &progress}
	for i := range 100 {
		fmt.Fprintf(log, "line %d\n ---> Running in 0123\n", i)
	}
	fmt.Fprint(log, "\x1b[91mE: no such package\a\n\x1b[0m")
	g.Expect(strings.Join(log.last, "")).To(And(HavePrefix("\n  line 93\n"), HaveSuffix("\n  line 99\n  E: no such package")))
	g.Expect(progress.String()).To(Equal("  line 0\n"), "the next line is shown after a pause")
}

func TestEtcdBinNeedsEtcdAndEtcdctl(t *testing.T) {
	needs.Declare(t, needs.Hosts) // New requires a static binary
	g := NewWithT(t)
	dir := t.TempDir()
	g.Expect(os.WriteFile(filepath.Join(dir, "etcd-3.4"), []byte("server"), 0o600)).To(Succeed())
	g.Expect(os.Symlink("etcd-3.4", filepath.Join(dir, "etcd"))).To(Succeed())
	_, err := New(t.Context(), Options{EtcdBin: dir})
	g.Expect(err).To(MatchError(ContainSubstring(dir + ": there is no file etcdctl")))

	g.Expect(os.WriteFile(filepath.Join(dir, "etcdctl"), []byte("client"), 0o600)).To(Succeed())
	g.Expect(readPrograms(dir)).To(Equal(programs{"etcd": []byte("server"), "etcdctl": []byte("client")}))
}
