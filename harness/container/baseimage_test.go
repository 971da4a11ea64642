//go:build linux

package container

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// engineWithoutRegistry has only these images. If it has the tests' image, that is of the current recipe.
type engineWithoutRegistry struct {
	mu     sync.Mutex
	images []string
	pulls  int
}

func (e *engineWithoutRegistry) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, path, _ := strings.Cut(r.URL.Path, "/images/")
	name := strings.TrimPrefix(strings.TrimSuffix(path, "/json"), "docker.io/library/")
	switch {
	case path == "create":
		e.pulls++
		http.Error(w, "no registry", http.StatusInternalServerError)
	case path == "json" && strings.Contains(r.FormValue("filters"), ourRecipe().hash()) && slices.Contains(e.images, debian.BuiltImage):
		fmt.Fprint(w, `[{"Id":"built"}]`)
	case path == "built/tag":
		e.images = append(e.images, strings.TrimPrefix(r.FormValue("repo"), "docker.io/library/")+":"+r.FormValue("tag"))
	case slices.Contains(e.images, name):
		fmt.Fprintf(w, `{"Id":%q,"Os":"linux","Architecture":%q}`, name, runtime.GOARCH)
	default:
		http.NotFound(w, r)
	}
}

func TestWhichBaseImageIsUsed(t *testing.T) {
	for _, c := range []struct {
		named  string
		images []string
		want   string // "" for an error
		pulls  int    // in two runs
	}{
		{images: []string{BuiltBaseImage, DefaultBaseImage}, want: DefaultBaseImage},
		{images: []string{BuiltBaseImage}, want: BuiltBaseImage},
		{images: []string{debian.BuiltImage}, want: BuiltBaseImage, pulls: 1},
		{named: DefaultBaseImage, images: []string{BuiltBaseImage, debian.BuiltImage}, pulls: 2},
	} {
		fake := &engineWithoutRegistry{images: c.images}
		server := httptest.NewServer(fake)
		api, err := client.New(client.WithHost("tcp://"+server.Listener.Addr().String()), client.WithAPIVersion("1.41"))
		if err != nil {
			t.Fatal(err)
		}
		r := &Runtime{engine: &engine{api: api}, opt: Options{BaseImage: c.named, Progress: t.Output()}}
		for range 2 {
			if image, err := r.fetchBase(t.Context()); image.ID != c.want || (err == nil) != (c.want != "") {
				t.Errorf("%+v: got the image %q and the error %v", c, image.ID, err)
			}
		}
		r.Close()
		server.Close()
		if fake.pulls != c.pulls {
			t.Errorf("%+v: got %d pulls", c, fake.pulls)
		}
	}
}

func TestTheBuiltBaseImageHasThePackagesOfBothRoles(t *testing.T) {
	NewWithT(t).Expect(ourRecipe().packages.Others).To(ContainElements("openssh-server", "ansible-core", "zstd", "age"))
}

func TestRealHostsBuildsGetTheMirrorsLoginButDoNotStoreIt(t *testing.T) {
	it := newImageTest(t, Options{})
	ctx, e := t.Context(), it.runtime.engine
	if it.runtime.opt.BaseImage != debian.BuiltImage || !e.isHere(ctx) {
		t.Skip("no base image from apt's mirror: run the test on Debian, with a local engine")
	}
	bridge, err := e.api.NetworkInspect(ctx, "bridge", client.NetworkInspectOptions{})
	it.Expect(err).NotTo(HaveOccurred())
	listener, err := net.Listen("tcp", net.JoinHostPort(nth(bridge.Network.IPAM.Config[0].Subnet, 1).String(), "0"))
	it.Expect(err).NotTo(HaveOccurred())

	secret := rand.Text()
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != secret {
			w.WriteHeader(http.StatusUnauthorized)
		} else if !strings.HasSuffix(r.URL.Path, "/Packages") { // which is empty
			w.WriteHeader(http.StatusNotFound)
		}
	})}}
	server.Start()
	defer server.Close()
	machine := directoryOf(t, map[string]string{"sources.list": fmt.Sprintf("deb http://ci:%s@%s bookworm main", secret, listener.Addr())})
	t.Setenv("APT_CONFIG", filepath.Join(directoryOf(t, map[string]string{"apt.conf": fmt.Sprintf("Dir::Etc %q;", machine)}), "apt.conf"))

	build := func(base, steps string) (string, error) {
		return it.runtime.buildTheirs(ctx, directoryOf(t, map[string]string{"Dockerfile": extendsHost + steps}), base)
	}
	base, err := build(debian.BuiltImage, fmt.Sprintf("LABEL %s=%s\nRUN echo deb [trusted=yes] %[2]s bookworm main >/etc/apt/sources.list\n", mirrorLabel, server.URL))
	it.Expect(err).NotTo(HaveOccurred())
	it.remove(base)
	tag, err := build(base, "RUN apt-get update --error-on=any\n")
	it.Expect(err).NotTo(HaveOccurred())
	it.remove(tag)

	image, err := e.api.ImageInspect(ctx, tag)
	it.Expect(err).NotTo(HaveOccurred())
	history, err := e.api.ImageHistory(ctx, tag)
	it.Expect(err).NotTo(HaveOccurred())
	it.Expect(json.Marshal([]any{image, history})).To(And(ContainSubstring("apt-get update"), Not(ContainSubstring(secret))))
	output, code, err := e.runIn(ctx, tag, realhost.Command{Argv: []string{"grep", "-rs", secret, "/etc", "/var", "/tmp", "/run", "/root", "/dev/shm"}})
	it.Expect(err).NotTo(HaveOccurred())
	it.Expect(code).To(Equal(1), output)

	it.Expect(build(base, "RUN printenv FTP_PROXY && false\n")).Error().To(MatchError(And(ContainSubstring("login ci"), Not(ContainSubstring(secret)))))
}
