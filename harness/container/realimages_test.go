//go:build linux

package container

import (
	"context"
	"crypto/rand"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/container/internal/firstboot"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// imageTest builds images on the base image of tests.
type imageTest struct {
	*WithT
	t        *testing.T
	runtime  *Runtime
	progress strings.Builder
}

func newImageTest(t *testing.T, opt Options) *imageTest {
	needs.Declare(t, needs.Docker, needs.Slow)
	it := &imageTest{WithT: NewWithT(t), t: t}
	opt.BaseImage, opt.Progress = debian.BaseImage(t), &it.progress
	var err error
	it.runtime, err = New(t.Context(), opt)
	it.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { it.Expect(it.runtime.engine.close()).To(Succeed()) })
	return it
}

// cluster returns a cluster whose directory has these files.
func (it *imageTest) cluster(files map[string]string) *layout.Cluster {
	return &layout.Cluster{BuildDir: directoryOf(it.t, files), Members: []layout.Member{{Program: "/opt/etcd/etcd"}}}
}

func directoryOf(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, content := range files {
		NewWithT(t).Expect(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755)).To(Succeed())
	}
	return dir
}

// images builds a cluster's images. Those of its Dockerfile are removed when the test is over.
func (it *imageTest) images(of *layout.Cluster) realImages {
	images, err := it.runtime.imagesOf(it.t.Context(), of)
	it.Expect(err).NotTo(HaveOccurred())
	if of.BuildDir != "" {
		theirs, err := it.runtime.buildTheirs(it.t.Context(), of.BuildDir, it.ourHostImage())
		it.Expect(err).NotTo(HaveOccurred())
		it.remove(theirs)
		it.removeVolumes(images.programs, images.template)
	}
	return images
}

func (it *imageTest) ourHostImage() string {
	base, err := it.runtime.fetch(it.t.Context(), it.runtime.opt.BaseImage)
	it.Expect(err).NotTo(HaveOccurred())
	tag, err := it.runtime.buildOurs(it.t.Context(), "host", "the host image", base.ID)
	it.Expect(err).NotTo(HaveOccurred())
	return tag
}

// remove removes images when the test is over, the last one first.
func (it *imageTest) remove(images ...string) {
	for _, image := range images {
		it.t.Cleanup(func() {
			_, err := it.runtime.engine.api.ImageRemove(context.Background(), image, client.ImageRemoveOptions{PruneChildren: true})
			it.Expect(err).NotTo(HaveOccurred())
		})
	}
}

// removeVolumes removes volumes when the test is over.
func (it *imageTest) removeVolumes(volumes ...sharedVolume) {
	it.t.Cleanup(func() {
		for _, v := range volumes {
			if v.name != "" {
				it.removeVolume(v.name)
				it.removeVolume(v.receipt())
			}
		}
	})
}

func (it *imageTest) removeVolume(name string) {
	_, err := it.runtime.engine.api.VolumeRemove(context.Background(), name, client.VolumeRemoveOptions{Force: true})
	it.Expect(err).NotTo(HaveOccurred())
}

// run returns the output of a script in the image of a cluster's machine, which is finished as at a first boot.
func (it *imageTest) run(of *layout.Cluster, machine, script string) string {
	ctx, e := it.t.Context(), it.runtime.engine
	images, err := it.runtime.imagesOf(ctx, of)
	it.Expect(err).NotTo(HaveOccurred())
	image := images.host
	if machine == realhost.Workstation {
		image = images.workstation
	}
	argv := append([]string{"sh", "-c", `"$@" && exec sh -c "$0"`, script}, firstboot.Finish(of, layout.Member{Host: machine}, false)...)
	var out strings.Builder
	it.Expect(e.withContainer(ctx, image, argv, func(id string) error {
		_, err := e.runAttached(ctx, id, &out)
		return err
	}, images.programs.mountReadOnly)).To(Succeed())
	return out.String()
}

// fakeEtcd returns programs that only print this version.
func fakeEtcd(version string) map[string]string {
	return map[string]string{"etcd": "#!/bin/sh\necho etcd Version: " + version, "etcdctl": "#!/bin/sh\necho etcdctl version: " + version}
}

const extendsHost = "ARG BASE\nFROM $BASE\n"

func TestRealHostsImagesAreBuiltOnce(t *testing.T) {
	it := newImageTest(t, Options{})
	images := it.images(&layout.Cluster{})
	it.Expect(it.run(&layout.Cluster{}, "m1", "etcdutl version; id etcd; id ops; ls /etc/ssh; grep ^hosts /etc/nsswitch.conf; tail -1 /usr/local/bin/etcd")).To(And(
		ContainSubstring("etcdutl version: "+embedded.Version), ContainSubstring("(etcd)"), ContainSubstring("(ops)"),
		Not(ContainSubstring("ssh_host_")), ContainSubstring("hosts: files dns\n"), ContainSubstring("agent etcd")))
	it.Expect(it.run(&layout.Cluster{}, realhost.Workstation, "etcdctl version; command -v ansible-playbook etcd firedrill; etcd")).To(And(
		ContainSubstring("etcdctl version: "+embedded.Version), ContainSubstring("/ansible-playbook"), ContainSubstring("etcd: not found")))

	it.progress.Reset()
	it.Expect(it.images(&layout.Cluster{})).To(Equal(images))
	it.Expect(it.progress.String()).To(BeEmpty())
}

func TestRealHostsGetDebiansEtcdAndNoEtcdutl(t *testing.T) {
	it := newImageTest(t, Options{EtcdBin: debian.Etcd34(t)})
	for _, machine := range []string{"m1", realhost.Workstation} {
		it.Expect(it.run(&layout.Cluster{}, machine, "etcdctl version; etcdutl")).To(And(ContainSubstring("etcdctl version: 3.4."), ContainSubstring("etcdutl: not found")))
	}
}

func TestRealHostsGetTheEtcdOfTheirDockerfileOrImage(t *testing.T) {
	it := newImageTest(t, Options{})
	files := fakeEtcd("3.5.99")
	files["Dockerfile"] = extendsHost + "COPY . /srv/ours/\nRUN ln -s /srv/ours/etcd* /usr/bin && grep '^hosts:.*dns' /etc/nsswitch.conf\nUSER ops\n"
	files["client.key"] = "-----BEGIN PRIVATE " + "KEY-----\n" + rand.Text()
	cluster := it.cluster(files)
	it.images(cluster)
	it.Expect(it.run(cluster, "m1", "/.firedrill/bin/etcd; /opt/etcd/etcdctl; ls /srv/ours; grep -l agent /usr/bin/etcd /opt/etcd/etcd")).To(Equal(
		"etcd Version: 3.5.99\netcdctl version: 3.5.99\nDockerfile\netcd\netcdctl\n/usr/bin/etcd\n/opt/etcd/etcd\n"))
	it.Expect(it.run(cluster, realhost.Workstation, "etcdctl")).To(Equal("etcdctl version: 3.5.99\n"))

	var err error
	it.runtime.opt.Image, err = it.runtime.buildTheirs(t.Context(), cluster.BuildDir, it.ourHostImage())
	it.Expect(err).NotTo(HaveOccurred())
	it.removeVolumes(it.images(&layout.Cluster{}).programs)
	it.Expect(it.run(&layout.Cluster{}, "m1", "/.firedrill/bin/etcd; ls /srv")).To(Equal("etcd Version: 3.5.99\n"))
}

func TestRealHostsImagesSayWhyTheyCannotBeBuilt(t *testing.T) {
	it := newImageTest(t, Options{})
	it.runtime.opt.Progress = io.Discard
	for dockerfile, want := range map[string]string{
		"FROM debian:12\n":                          "Dockerfile:1: the image does not extend firedrill's image",
		extendsHost + "INSTALL jq\n":                "line 3: unknown instruction",
		extendsHost + "RUN echo no $((6*7)); false": "\n  no 42",
	} {
		it.Expect(it.runtime.ForRealHosts(t.Context(), it.cluster(map[string]string{"Dockerfile": dockerfile}))).Error().To(MatchError(ContainSubstring(want)))
	}

	debians, err := readPrograms(debian.Etcd34(t))
	it.Expect(err).NotTo(HaveOccurred())
	lacksLibrary := map[string]string{"etcd": strings.Replace(string(debians["etcd"]), "libc.so.6", "libx.so.6", 1), "etcdctl": ""}
	for want, files := range map[string]map[string]string{
		"etcd has version 3.3.27, but --cluster requires 3.4 or later": fakeEtcd("3.3.27"),
		"etcd needs libraries that the image lacks: libx.so.6":         lacksLibrary,
		"etcd cannot run in the image":                                 {"etcd": "\x7fELF\x00", "etcdctl": ""},
	} {
		it.runtime.opt.EtcdBin = directoryOf(t, files)
		it.Expect(it.runtime.ForRealHosts(t.Context(), &layout.Cluster{})).Error().To(MatchError(ContainSubstring(want)))
	}
}
