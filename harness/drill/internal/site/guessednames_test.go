//go:build linux

package site

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

// localHost has the files and the programs of this machine.
type localHost struct{ harness.Host }

func (localHost) Name() string { return "m1" }

func (localHost) Download(_ context.Context, path string, w io.Writer) error {
	content, readErr := os.ReadFile(path)
	_, err := w.Write(content)
	return errors.Join(readErr, err)
}

func (localHost) Exec(ctx context.Context, argv []string, s harness.Streams) (int, error) {
	command := exec.CommandContext(ctx, argv[0], argv[1:]...)
	command.Stdin = s.In
	return 0, command.Run()
}

func TestOnlyTheDrillsOwnCertificateGetsAGuessedName(t *testing.T) {
	g := NewWithT(t)
	authority, err := pki.New("test", time.Now())
	g.Expect(err).NotTo(HaveOccurred())
	pair, err := authority.Issue("m1", time.Now())
	g.Expect(err).NotTo(HaveOccurred())
	expired, err := authority.Expire(slices.Concat(pair.CertPEM(), pair.KeyPEM()), time.Now())
	g.Expect(err).NotTo(HaveOccurred())
	path := filepath.Join(t.TempDir(), "both.pem")
	g.Expect(os.WriteFile(path, expired, 0o600)).To(Succeed())
	before, err := tls.LoadX509KeyPair(path, path)
	g.Expect(err).NotTo(HaveOccurred())
	s := &Site{Recorder: &record.Recorder{}, Certificates: &Certificates{Authority: authority, Issued: &sync.Map{}}}

	g.Expect(s.addName(t.Context(), localHost{}, path, "m1.lan")).To(BeFalse(), "a runbook has issued it")
	s.Certificates.Issued.Store(before.Leaf.SerialNumber.String(), "m2")
	g.Expect(s.addName(t.Context(), localHost{}, path, "m1.lan")).To(BeFalse(), "a runbook has copied it from m2")
	g.Expect(os.ReadFile(path)).To(Equal(expired))

	s.Certificates.Issued.Store(before.Leaf.SerialNumber.String(), "m1")
	g.Expect(s.addName(t.Context(), localHost{}, path, "m1.lan")).To(BeTrue())
	after, err := tls.LoadX509KeyPair(path, path)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(after.Leaf.DNSNames).To(ConsistOf("m1", "localhost", "m1.lan"))
	g.Expect(after.Leaf.NotAfter).To(Equal(before.Leaf.NotAfter))

	s.Recorder = &record.Recorder{}
	g.Expect(s.addName(t.Context(), localHost{}, path, "m1.lan")).To(BeTrue())
	g.Expect(s.Recorder.Evidence().Assumptions).To(ConsistOf("etcd's certificates are valid for m1.lan"), "in a second drill")
}

// hostWithNames has only an /etc/hosts.
type hostWithNames struct {
	harness.Host
	entries string
}

func (h hostWithNames) Download(_ context.Context, _ string, w io.Writer) error {
	_, err := io.WriteString(w, h.entries)
	return err
}

func TestANameInAHostsFileIsNoGuess(t *testing.T) {
	for entries, want := range map[string]string{"": "m1.lan", "# 192.0.2.9 m1.lan": "m1.lan", "192.0.2.9 m1.lan": ""} {
		cluster := &Cluster{ShortNames: map[string]string{"m1": "m1"}}
		hosts := &Hosts{cluster: cluster, byName: map[string]harness.Host{"m2": hostWithNames{entries: entries}}}
		s := &Site{Recorder: &record.Recorder{}, Cluster: cluster, Hosts: hosts}
		host := harness.SiteHost{Host: "m1"}
		s.addGuessedAliases(t.Context(), &host, harness.Member{ClientURLs: []string{"http://m1.lan:2379"}})
		NewWithT(t).Expect(host.Aliases).To(Equal(want), "with %q", entries)
	}
}

func TestAGuessedNameWithoutANumberMayBeAnotherMachine(t *testing.T) {
	for name, want := range map[string]int{"backup.s3.example": 1, "etcd.example": 1, "db-1.corp.example": 0, "backup": 0} {
		s := &Site{Recorder: &record.Recorder{}}
		s.AssumeName(name, "m1")
		NewWithT(t).Expect(s.Recorder.Evidence().Limitations).To(HaveLen(want), name)
	}
}

func TestAGuessedNameIsWithheldOnlyAfterItWasMatched(t *testing.T) {
	const name = "hunter.example"
	g := NewWithT(t)
	s := &Site{Recorder: &record.Recorder{Output: withhold.New()}}
	s.AssumeName(name, "m1")
	ev := s.Recorder.Evidence()
	g.Expect(ev.Limitations).To(ConsistOf(HaveField("Terms", ConsistOf(name))))

	text, err := json.Marshal(s.Recorder.Withhold(ev))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(text)).NotTo(ContainSubstring("hunter"))
}
