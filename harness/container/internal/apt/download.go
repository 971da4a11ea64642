//go:build linux

package apt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var debianID = lazyregexp.New(`(?m)^ID="?debian"?$`)

// IsDebian reports whether this machine runs Debian.
func IsDebian() bool {
	release, _ := os.ReadFile("/etc/os-release") // Debian has the file
	return debianID.Match(release)
}

// Request names the packages of a new system.
type Request struct {
	Suite     string   // such as bookworm; it need not be this machine's
	Essential []string // needed to install the others, besides those that Debian marks as essential
	Others    []string
}

// Packages are the files of a Request, with all dependencies.
type Packages struct {
	Mirror            string // the URL that they came from, without a login
	Essential, Others []string
}

// Download downloads packages into dir, from the first of apt's sources that has them all. Other users must not be able to read
// dir, because it also gets the source's login. trying is called with the URL of each source.
func Download(ctx context.Context, dir string, want Request, trying func(url string)) (Packages, error) {
	sources, err := mirrors(ctx)
	if err != nil {
		return Packages{}, err
	}
	if len(sources) == 0 {
		return Packages{}, errors.New("apt's sources name no mirror of Debian")
	}
	var errs []error
	for i, s := range sources {
		trying(s.url())
		packages, err := s.download(ctx, filepath.Join(dir, strconv.Itoa(i)), want)
		if err == nil || ctx.Err() != nil {
			return packages, err
		}
		errs = append(errs, fmt.Errorf("download from %s: %w", s.url(), err))
	}
	return Packages{}, errors.Join(errs...)
}

// privateConfig follows the machine's configuration. It removes the hooks and the pins, and moves apt's state to DIR, where no
// package is installed. The user _apt cannot enter DIR.
const privateConfig = `
#clear APT::Update;
#clear APT::Install;
#clear APT::Default-Release;
#clear APT::Architectures;
#clear AptCli::Hooks;
#clear DPkg;
APT { Architectures { "ARCH"; }; Install-Recommends "false"; Install-Suggests "false"; Sandbox::User "root"; };
Debug::NoLocking "true";
Dir::Etc { SourceList "/dev/null"; SourceParts "DIR/sources"; Preferences "DIR/none"; PreferencesParts "DIR/empty"; };
Dir::State { Lists "DIR/lists"; status "/dev/null"; extended_states "DIR/extended_states"; };
Dir::Cache { Archives "DIR/archives"; pkgcache "DIR/pkgcache.bin"; srcpkgcache ""; };
Dir::Log "DIR";
`

func (s source) download(ctx context.Context, dir string, want Request) (p Packages, err error) {
	for _, name := range []string{"sources", "empty", "lists/partial", "archives/partial"} {
		if err := os.MkdirAll(filepath.Join(dir, name), 0o700); err != nil {
			return p, err
		}
	}
	config := filepath.Join(dir, "apt.conf")
	settings := strings.NewReplacer("DIR", dir, "ARCH", setting(ctx, "APT::Architecture")).Replace(privateConfig)
	err = errors.Join(os.WriteFile(config, []byte(settings), 0o600), os.WriteFile(filepath.Join(dir, "sources/mirror.sources"), []byte(s.entry(want.Suite)), 0o600))
	if err != nil {
		return p, err
	}
	aptGet := func(args ...string) error {
		_, err := run(ctx, []string{"TMPDIR=" + dir}, append([]string{"apt-get", "-qq", "--config-file", config}, args...)...)
		return err
	}
	fetch := func(names []string) (files []string, err error) {
		if err := aptGet(append([]string{"install", "--yes", "--download-only", "?essential"}, names...)...); err != nil {
			return nil, err
		}
		entries, err := os.ReadDir(filepath.Join(dir, "archives"))
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), ".deb") {
				files = append(files, filepath.Join(dir, "archives", e.Name()))
			}
		}
		return files, err
	}

	if err := aptGet("update", "-o", "APT::Update::Error-Mode=any"); err != nil {
		return p, err
	}
	p.Mirror = s.url()
	if p.Essential, err = fetch(want.Essential); err != nil {
		return p, err
	}
	all, err := fetch(slices.Concat(want.Essential, want.Others))
	p.Others = slices.DeleteFunc(all, func(file string) bool { return slices.Contains(p.Essential, file) })
	return p, err
}
