package site

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/certfile"
)

// AssumeName records that a name has led to a host, although the cluster's files do not have that name.
//
// A host name without a number, such as "backup", also begins the names of buckets and of other servers. So it excuses a failure
// whose error has the name.
func (s *Site) AssumeName(name, host string) {
	s.Recorder.Output.LearnFact(name)
	shown := s.Recorder.Output.Text(strings.ToLower(name))
	s.Recorder.AddAssumption("%s resolves to %s", shown, host)
	if label, _, hasDomain := strings.Cut(name, "."); hasDomain && !strings.ContainsAny(label, "0123456789") {
		const reason = "the drill resolved %s to %s, but it may be another server; if it is that node, list it under `aliases` in cluster.yaml"
		s.Recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, shown, host), Terms: []string{name}})
	}
}

// addGuessedAliases adds the names in a member's URLs that lead to its host under another domain. A name that the
// recovery has added to /etc/hosts is no guess: it must be right on every host.
func (s *Site) addGuessedAliases(ctx context.Context, host *harness.SiteHost, member harness.Member) {
	for _, text := range slices.Concat(member.PeerURLs, member.ClientURLs) {
		u, err := url.Parse(text)
		if err != nil || slices.Contains(strings.Fields(host.Names+" "+host.Aliases), u.Hostname()) {
			continue
		}
		if s.Cluster.ShortNames.Host(u.Hostname()) == host.Host && !s.isInHostsFile(ctx, u.Hostname()) {
			host.Aliases = strings.TrimSpace(host.Aliases + " " + u.Hostname())
			s.AssumeName(u.Hostname(), host.Host)
		}
	}
}

// certifyTimeout is shorter than the time for which an agent holds back its answer to a DNS query.
const certifyTimeout = 3 * time.Second

// CertifyName adds a name to the certificates that the drill has issued to a host's etcd. That needs no restart, because etcd reads
// them at each handshake (GetCertificate in client/pkg/transport/listener.go). It returns false if a certificate may lack the name.
func (s *Site) CertifyName(ctx context.Context, name, host string) bool {
	h := s.Hosts.Named(host)
	if h == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, certifyTimeout)
	defer cancel()

	all := true
	served, _ := s.CertificateFiles(host)
	for _, path := range slices.Compact(served) {
		all = s.addName(ctx, h, path, name) && all
	}
	return all && ctx.Err() == nil
}

// overwriteIfUnchanged takes a path and its SHA-256. The file keeps its inode, because a container may have mounted it. It gets one
// write and is not truncated, because etcd may be reading it.
const overwriteIfUnchanged = `exec 3<"$0" && flock 3 && [ "$(sha256sum <&3)" = "$1  -" ] && dd of="$0" bs=1M iflag=fullblock conv=notrunc,fsync`

// addName returns false if the file has a certificate that lacks the name afterwards.
func (s *Site) addName(ctx context.Context, h harness.Host, path, name string) bool {
	const attempts = 3 // the runbook or another look-up may change the file meanwhile
	for range attempts {
		var content SmallFile
		downloadErr := h.Download(ctx, path, &content)
		file, err := certfile.Parse(content.Bytes())
		if downloadErr != nil || err != nil {
			return true
		}
		hasName := file.Leaf.VerifyHostname(name) == nil
		if owner, _ := s.Certificates.Issued.Load(file.Leaf.SerialNumber.String()); owner != h.Name() {
			return hasName
		}
		s.Recorder.Output.LearnFact(name)
		s.Recorder.AddAssumption("etcd's certificates are valid for %s", s.Recorder.Output.Text(strings.ToLower(name)))
		if hasName { // perhaps from an earlier drill on these hosts
			return true
		}

		extended, err := s.Certificates.withName(file, name)
		if err != nil {
			return false
		}
		padding := bytes.Repeat([]byte("\n"), max(0, len(content.Bytes())-len(extended)))

		argv := []string{"/bin/sh", "-c", overwriteIfUnchanged, path, fmt.Sprintf("%x", sha256.Sum256(content.Bytes()))}
		if code, err := h.Exec(ctx, argv, harness.Streams{In: bytes.NewReader(append(extended, padding...))}); err == nil && code == 0 {
			return true
		}
	}
	return false
}

func (c *Certificates) withName(file certfile.File, name string) ([]byte, error) {
	authority, err := tls.X509KeyPair(c.Authority.CertPEM(), c.Authority.KeyPEM())
	if err != nil {
		return nil, err
	}
	return file.WithName(name, authority)
}
