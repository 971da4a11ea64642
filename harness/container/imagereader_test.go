//go:build linux

package container

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestABuildFollowsDockerignore(t *testing.T) {
	files := []layout.File{{Path: ".dockerignore", Content: []byte("*\n!app\n")}, {Path: ".env"}, {Path: "Dockerfile"}, {Path: "app/run"}}
	got, err := withoutIgnored(files, "Dockerfile")
	if err != nil || len(got) != 2 || got[0].Path != "Dockerfile" || got[1].Path != "app/run" {
		t.Errorf("got %v and %v, want Dockerfile and app/run", got, err)
	}
}

func TestAnEntrypointsOutputIsLimitedAndMasked(t *testing.T) {
	var output outputTail
	fmt.Fprint(&output, strings.Repeat("waiting\n", probeOutput))
	fmt.Fprintln(&output, "cannot log in with hunter22")
	if got := output.kept.Len(); got != probeOutput {
		t.Errorf("got %d bytes, want %d", got, probeOutput)
	}
	if got, want := output.lastLine([]string{"ETCD_ROOT_PASSWORD=hunter22"}), "cannot log in with ***"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestABuildsOutputIsMasked(t *testing.T) {
	var progress strings.Builder
	log := &buildLog{progress: &progress}
	log.masker.LearnVariables([]string{"DB_PASSWORD=hunter33"})
	fmt.Fprint(log, "+ etcdctl --user root:hunter22 get a\ncannot log in with hunter33\n")
	if got := progress.String() + strings.Join(log.last, ""); strings.Contains(got, "hunter") || !strings.Contains(got, "cannot log in") {
		t.Errorf("got %q, want the lines without their passwords", got)
	}
}

func TestAnUnusableImageSuggestsAnOfficialEtcd(t *testing.T) {
	cluster := &layout.Cluster{Members: []layout.Member{{Container: &layout.Container{Image: &layout.ImageConfig{Ref: "own"}}}}}
	for bin, want := range map[string]bool{"": true, "/opt/etcd": false} {
		err := Options{EtcdBin: bin}.suggestOfficialEtcd(fs.ErrNotExist, cluster)
		if strings.Contains(err.Error(), "--etcd-version") != want {
			t.Errorf("with --etcd-bin %q: got %v, want a hint: %t", bin, err, want)
		}
	}
}

func TestTheHostsTakeOnlyProgramsThatTheyCanRun(t *testing.T) {
	glibc := []byte("\x7fELF /lib64/ld-linux-x86-64.so.2")
	musl := []byte("\x7fELF /lib/ld-musl-x86_64.so.1")
	for want, heads := range map[string]map[string][]byte{
		"":                    {"etcd": glibc, "etcdctl": glibc},
		"no etcdctl":          {"etcd": glibc},
		"etcd needs musl":     {"etcd": musl, "etcdctl": musl},
		"etcdutl needs musl":  {"etcd": glibc, "etcdctl": glibc, "etcdutl": musl},
		"etcdctl is a script": {"etcd": glibc, "etcdctl": []byte("#!/bin/sh")},
	} {
		image := &layout.ImageConfig{Ref: "own", Unportable: unportableProgram(heads)}
		source := Options{}.etcdImage(&layout.Cluster{Members: []layout.Member{{Container: &layout.Container{Image: image}}}})
		if !strings.Contains(image.Unportable, want) || (source == "own") != (want == "") {
			t.Errorf("got the reason %q and the source %q, want %q, and the image only without a reason", image.Unportable, source, want)
		}
	}
}

func TestADigestIsLoadedAsATag(t *testing.T) {
	for image, want := range map[string]string{
		"mirror:5000/etcd:v3":           "mirror:5000/etcd:v3",
		"mirror:5000/etcd:v3@sha256:ab": "mirror:5000/etcd:firedrill-digest-ab",
		"etcd@sha256:ab":                "etcd:firedrill-digest-ab",
	} {
		if got := loadableName(image); got != want {
			t.Errorf("%s: got %s, want %s", image, got, want)
		}
	}
}

func TestOnlyAFlagReplacesAServerWithAnotherMinorVersion(t *testing.T) {
	for _, c := range []struct {
		inImage, unportable, flag string
		refused                   bool
	}{
		{"3.4.23", "it has no etcdctl", "", true},
		{"", "its etcd needs musl", "", true},
		{"3.7.0", "it has no etcdctl", "", false},
		{"3.4.23", "it has no etcdctl", "3.7.3", false},
		{"3.4.23", "", "", false},
	} {
		var m layout.Member
		m.Container = &layout.Container{Image: &layout.ImageConfig{EtcdVersion: c.inImage, Unportable: c.unportable}}
		err := Options{EtcdVersion: c.flag}.checkReplacedServer(&layout.Cluster{Members: []layout.Member{m}}, m, "3.7.3")
		if (err != nil) != c.refused {
			t.Errorf("%+v: got %v, want an error: %t", c, err, c.refused)
		}
	}
}
