package debianhosts

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// suppliedDir has a copy of each file that a host gets again at boot.
const suppliedDir = "/usr/lib/firedrill/supplied"

// copyAtBoot is a script whose arguments are paths. The type C of tmpfiles.d(5) copies a file unless it exists.
const copyAtBoot = `for file; do
	[ -e "$file" ] || continue
	mkdir -p "` + suppliedDir + `${file%/*}"
	cp -aT "$file" "` + suppliedDir + `$file"
	printf 'C "%s" - - - - %s\n' "${file//%/%%}" "` + suppliedDir + `${file//%/%%}"
done >/usr/lib/tmpfiles.d/zz-supplied.conf`

// volatile returns those of the paths that a reboot removes.
func volatile(paths ...[]string) []string {
	found := slices.DeleteFunc(slices.Concat(paths...), func(name string) bool { return !realhost.IsVolatile(path.Dir(name)) })
	return slices.Compact(slices.Sorted(slices.Values(found)))
}

// supplyAtBoot restores a host's certificates and the cluster's files at each boot, if a reboot removes them. On the user's nodes, a
// unit or an agent does that. Whatever a recovery writes to these places is lost, as it is there.
func (p *Provider) supplyAtBoot(ctx context.Context, h harness.Host, certificates []string) error {
	var others []string
	for _, f := range p.layoutOf(h.Name()).Files {
		if !strings.HasPrefix(f.Path, "/tmp/") { // people put files there, and nothing restores those
			others = append(others, f.Path)
		}
	}
	for _, name := range certificates {
		others = append(others, site.AuthorityKey(name)) // it exists only for a CA
	}
	files := volatile(certificates, others)
	if len(files) == 0 {
		return nil
	}

	if _, err := output(ctx, h, append([]string{"/bin/bash", "-ec", copyAtBoot, "bash"}, files...)...); err != nil {
		return fmt.Errorf("save the files that a reboot removes, such as %s: %w", files[0], err)
	}
	var dirs []string
	for _, name := range files {
		if !slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(name, dir+"/") }) {
			dirs = append(dirs, path.Dir(name))
		}
	}
	p.assumeOfSetup("each boot restores the files in " + words.And(dirs))
	return nil
}

// recordOutdatedSupplies records a limitation if etcd needs a file from each boot, and the disaster has outdated the drill's copy.
// Only the user's nodes can show what a boot supplies then. An outdated file can explain any failure, because etcd may only fail to
// reach its peers.
func (p *Provider) recordOutdatedSupplies(ctx context.Context, h harness.Host) {
	m := p.layoutOf(h.Name())
	files := volatile(m.CertificateFiles(), m.ConfigurationFiles())
	if len(files) == 0 {
		return
	}

	const reason = "a reboot removes %s, and the drill does not know what your nodes put there %s"
	recorder := p.site.Recorder
	switch {
	case p.layout.ComesBackEmpty(h.Name()):
		recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, files[0], "when they are new")})
	case p.site.Hosts.Moved(h.Name()).To != "":
		recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, files[0], "at a new address")})
	case slices.ContainsFunc(volatile(m.CertificateFiles()), func(file string) bool { return hasExpired(ctx, h, file) }):
		// A reboot would undo the fault.
		recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, files[0], "after a certificate has expired"), PreventsPass: true})
	}
}

// hasExpired reports whether a file on a host begins with a certificate that has expired.
func hasExpired(ctx context.Context, h harness.Host, name string) bool {
	var file site.SmallFile
	if h.Download(ctx, name, &file) != nil {
		return false // the host may be off
	}
	block, _ := pem.Decode(file.Bytes())
	if block == nil {
		return false
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	return err == nil && certificate.NotAfter.Before(time.Now())
}
