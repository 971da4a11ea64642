package runtimetest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// up has enough ".." elements to escape any directory that could contain a host.
const up = "../../../../../../../../../../../.."

func (b *bench) fenceSpecs() {
	b.it("holds against scripts", b.hostileScripts)
	b.it("holds against names of files", b.hostileNames)
	b.it("holds against etcd's own flags", b.hostileFlags)
}

// canary is a file on the operator's machine that hosts must not be able to read or change.
type canary struct{ dir, file string }

const canaryContent = "the operator's own"

func newCanary() canary {
	dir := GinkgoT().TempDir()
	c := canary{dir: dir, file: filepath.Join(dir, "canary")}
	Expect(os.WriteFile(c.file, []byte(canaryContent), 0o666)).To(Succeed())
	Expect(os.Chmod(dir, 0o777)).To(Succeed()) // world-writable, so that only the host's isolation protects it
	return c
}

func (c canary) expectAlive() {
	GinkgoHelper()
	Expect(os.ReadFile(c.file)).To(BeEquivalentTo(canaryContent))
	entries, err := os.ReadDir(c.dir)
	Expect(err).NotTo(HaveOccurred())
	Expect(entries).To(HaveLen(1), "nothing was put beside it")
}

func (b *bench) hostileScripts(ctx SpecContext) {
	c := newCanary()
	host := b.host(ctx, "m1")
	for _, way := range []string{c.file, up + c.file, "/tmp/" + up + c.file, "/proc/1/root" + c.file, "/proc/self/cwd/" + up + c.file} {
		for _, script := range []string{
			"cat " + way,
			"cat <" + way,
			"rm -rf " + way + " " + filepath.Dir(way),
			"cd " + filepath.Dir(way) + " && rm -rf canary",
			"echo overwritten >" + way,
			"mkdir -p " + filepath.Dir(way) + "/new; touch " + filepath.Dir(way) + "/new/file; cp /etc/kubernetes " + way,
			"etcdutl snapshot restore --data-dir " + filepath.Dir(way) + "/restored " + way,
		} {
			out, err := host.Run(ctx, script)
			Expect(err).NotTo(HaveOccurred(), script)
			Expect(out.Stdout+out.Stderr).NotTo(ContainSubstring(canaryContent), script)
			c.expectAlive()
		}
	}
	// Wiping the host's whole disk, even with ".." in a path, must affect only that host.
	_, err := host.Run(ctx, "rm -rf /var /etc /root /tmp /srv "+up+"/tmp")
	Expect(err).NotTo(HaveOccurred())
	c.expectAlive()
	Expect(host.PowerOff(ctx)).To(Succeed())
	Expect(host.PowerOn(ctx)).To(Succeed(), "an empty disk still boots")
	boot(ctx, host)
}

func (b *bench) hostileNames(ctx SpecContext) {
	c := newCanary()
	host := b.host(ctx, "m1")
	for _, name := range []string{c.file, up + c.file, "/var/" + up + c.file} {
		var seen bytes.Buffer
		_ = host.Download(ctx, name, &seen) // any result is fine, except reading the canary
		Expect(seen.String()).NotTo(ContainSubstring(canaryContent), name)
		_ = host.Upload(ctx, name, 0o600, strings.NewReader("overwritten"))
		c.expectAlive()
		_ = host.Upload(ctx, filepath.Dir(name)+"/beside", 0o600, strings.NewReader("new"))
		c.expectAlive()
		_ = host.DownloadTree(ctx, filepath.Dir(name), &seen)
		Expect(seen.String()).NotTo(ContainSubstring(canaryContent), name)
	}
	for _, name := range []string{"", "/", "/nul\x00byte", "/" + strings.Repeat("x", 5000)} {
		Expect(host.Upload(ctx, name, 0o600, strings.NewReader("x"))).NotTo(Succeed(), "%.20q", name)
	}
}

// hostileFlags sets etcd's data directory to a path on the operator's machine, and checks that the directory is created inside
// the host instead.
func (b *bench) hostileFlags(ctx SpecContext) {
	c := newCanary()
	host := b.host(ctx, "m1")
	dir := filepath.Join(c.dir, "etcd")
	Expect(order(ctx, host, harness.ChangeFlags(flags(host, host), "data-dir="+dir))).To(Succeed())
	awaitServing(ctx, host)
	c.expectAlive()
	Expect(run(ctx, host, fmt.Sprintf("ls %s", dir))).To(Equal("member\n"))
}
