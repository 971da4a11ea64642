package download

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// EtcdURL is the official server of etcd. It has a directory for each version.
const EtcdURL = "https://github.com/etcd-io/etcd/releases/download"

// Etcd is a version of etcd, and the server that has it.
type Etcd struct {
	Version string // without the v
	Mirror  string // replaces EtcdURL
}

// etcdVersion matches the releases from 3.4 on.
var etcdVersion = lazyregexp.New(`^3\.([4-9]|[1-9]\d)\.\d+(-(alpha|beta|rc)\.\d+)?$`)

// IsRelease reports whether the version has the form of a release from 3.4 on.
func (e Etcd) IsRelease() bool { return etcdVersion.MatchString(e.Version) }

// Validate returns an error if the version or the mirror is malformed, or the release has no checksums.
func (e Etcd) Validate() error {
	if !e.IsRelease() {
		return hint.Add(fmt.Errorf("--etcd-version must be \"nodes\" or a release such as 3.5.21 (3.4.1 or later), got %q", e.Version),
			"etcd --version shows your cluster's version; pass it as MAJOR.MINOR.PATCH, without a vendor suffix such as -0")
	}
	// etcd's scripts/release writes SHA256SUMS from 3.4.1 on. A mirror may have its own.
	if strings.HasPrefix(e.Version, "3.4.0") && e.Mirror == "" {
		return hint.Add(fmt.Errorf("etcd %s cannot be downloaded, because releases before 3.4.1 have no SHA256SUMS to verify it", e.Version),
			"pass --etcd-version 3.4.1 or later, or --etcd-bin with a directory of etcd binaries")
	}
	_, err := e.sourceOf("etcd")
	return err
}

// HasEtcdutl reports whether the release has etcdutl, which came with 3.5.
func (e Etcd) HasEtcdutl() bool { return !strings.HasPrefix(e.Version, "3.4.") }

func (e Etcd) programs() []string {
	if e.HasEtcdutl() {
		return []string{"etcd", "etcdctl", "etcdutl"}
	}
	return []string{"etcd", "etcdctl"}
}

func (e Etcd) title() string { return "etcd v" + e.Version }

// Cached returns the release's directory in the cache, and the programs that it lacks. It creates nothing.
func (e Etcd) Cached() (dir string, missing []string, err error) { return cached(e, e.programs()) }

// Fetch returns a directory with the release's programs. It downloads them if they are missing, and reports the progress to say.
func (e Etcd) Fetch(ctx context.Context, say func(format string, args ...any)) (string, error) {
	return fetch(ctx, e, e.programs(), say)
}

// sourceOf returns the one archive that has all programs: see scripts/build-binary.sh and scripts/release.sh of etcd.
func (e Etcd) sourceOf(string) (source, error) {
	dir := fmt.Sprintf("etcd-v%s-linux-%s", e.Version, runtime.GOARCH)
	archive := source{flag: "--etcd-mirror", archiveDir: dir, checksums: "SHA256SUMS"}
	return archive.at(cmp.Or(e.Mirror, EtcdURL), "v"+e.Version+"/"+dir+".tar.gz")
}
