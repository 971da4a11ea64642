//go:build linux

package apt

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

const secret = "s3cr3t-Xq7"

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		NewWithT(t).Expect(errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(content), 0o644))).To(Succeed())
	}
}

// useMachine gives apt a machine with these files in /etc/apt and without package lists, and returns its root.
func useMachine(t *testing.T, files map[string]string) string {
	t.Helper()
	if _, err := exec.LookPath("apt-get"); err != nil {
		t.Skip("no apt-get: run the test on Debian or Ubuntu")
	}
	root := t.TempDir()
	write(t, root, map[string]string{"apt.conf": fmt.Sprintf("Dir %q;\nAcquire::Retries \"0\";\n", root)})
	write(t, root+"/etc/apt", files)
	t.Setenv("APT_CONFIG", root+"/apt.conf")
	for _, name := range []string{"http_proxy", "https_proxy", "no_proxy"} {
		t.Setenv(name, "")
	}
	return root
}

// newRepository returns a directory with the suite bookworm. Its package base is essential, and tool needs library.
func newRepository(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("dpkg-deb"); err != nil {
		t.Skip("no dpkg-deb: run the test on Debian or Ubuntu")
	}
	g := NewWithT(t)
	dir := t.TempDir()
	index := ""
	for name, fields := range map[string]string{"base": "Essential: yes\n", "tool": "Depends: library\nRecommends: extra\n", "library": "", "extra": ""} {
		control := "Package: " + name + "\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n" + fields
		tree := t.TempDir()
		write(t, tree, map[string]string{"DEBIAN/control": control, "bin/" + name: name, "usr/bin/other-" + name: name})
		g.Expect(os.Chmod(tree+"/DEBIAN", 0o755)).To(Succeed())
		g.Expect(run(t.Context(), nil, "dpkg-deb", "-Znone", "--build", tree, dir+"/"+name+".deb")).Error().NotTo(HaveOccurred())
		deb, err := os.ReadFile(dir + "/" + name + ".deb")
		g.Expect(err).NotTo(HaveOccurred())
		index += fmt.Sprintf("%sFilename: %s.deb\nSize: %d\nSHA256: %x\n\n", control, name, len(deb), sha256.Sum256(deb))
	}
	release := fmt.Sprintf("Codename: bookworm\nDate: Sat, 10 Jun 2023 00:00:00 UTC\nComponents: main\nSHA256:\n %x %d main/binary-all/Packages\n",
		sha256.Sum256([]byte(index)), len(index))
	write(t, dir+"/dists/bookworm", map[string]string{"Release": release, "main/binary-all/Packages": index})
	return dir
}

// serve serves a directory to the clients that send the secret in this header, and returns its host and port.
func serve(t *testing.T, dir, header string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Authorization", r.Header.Get(header))
		if _, password, _ := r.BasicAuth(); password != secret {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

var wantTool = Request{Suite: "bookworm", Others: []string{"tool"}}

func filesIn(t *testing.T, root string) (names []string) {
	NewWithT(t).Expect(filepath.WalkDir(root, func(path string, _ os.DirEntry, err error) error {
		names = append(names, path)
		return err
	})).To(Succeed())
	return names
}

func TestDownloadUsesTheMachinesAccessAndChangesNothing(t *testing.T) {
	repository := newRepository(t)
	host := serve(t, repository, "Authorization")
	proxy := serve(t, repository, "Proxy-Authorization")
	withLogin := "http://ci:" + secret + "@" + host
	write(t, repository, map[string]string{"mirrors.list": "# ours\n" + withLogin + "\tpriority:1\n"})

	for name, c := range map[string]struct {
		files  map[string]string
		mirror string
	}{
		"a login in the URL, on Debian 13": {map[string]string{
			"sources.list":          "# ours\ndeb [arch=all trusted=yes] " + withLogin + " trixie main\n",
			"apt.conf.d/release":    `APT::Default-Release "trixie";`,
			"preferences.d/no-tool": "Package: tool\nPin: version *\nPin-Priority: -1\n",
		}, "http://" + host},
		"auth.conf, after other sources": {map[string]string{
			"sources.list.d/a.sources": "# unused\n\nTypes: deb\nURIs: http://" + host + "/other\nSuites: stable\nComponents: main\n\n" +
				"Types: deb\n# ours\nURIs: http://" + host + "\nSuites: bookworm\nComponents: main contrib\nTrusted: yes\n",
			"auth.conf.d/ci.conf": "machine http://" + host + "\nlogin ci\npassword " + secret + "\n",
		}, "http://" + host},
		"a proxy": {map[string]string{
			"sources.list":     "deb [trusted=yes] http://" + host + " bookworm main\n",
			"apt.conf.d/proxy": `Acquire::http::Proxy "http://ci:` + secret + "@" + proxy + `";`,
		}, "http://" + host},
		"a list of mirrors": {map[string]string{"sources.list": "deb [trusted=yes] mirror+file:" + repository + "/mirrors.list bookworm main\n"}, "http://" + host},
		"a directory":       {map[string]string{"sources.list": "deb [trusted=yes] file:" + repository + " bookworm main\n"}, "file:" + repository},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			root := useMachine(t, c.files)
			write(t, root, map[string]string{"etc/apt/apt.conf.d/hook": fmt.Sprintf(`APT::Update::Post-Invoke { "touch %s/hook"; };`, root)})
			before := filesIn(t, root)

			got, err := Download(t.Context(), t.TempDir(), wantTool, func(url string) { g.Expect(url).NotTo(ContainSubstring(secret)) })
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(got.Mirror).To(Equal(c.mirror))
			g.Expect(got.Essential).To(ConsistOf(HaveSuffix("/base_1_all.deb")))
			g.Expect(got.Others).To(ConsistOf(HaveSuffix("/tool_1_all.deb"), HaveSuffix("/library_1_all.deb")))
			g.Expect(filesIn(t, root)).To(Equal(before))
		})
	}
}

func TestDownloadSaysWhyItFailsWithoutALogin(t *testing.T) {
	host := serve(t, newRepository(t), "Authorization")
	for source, want := range map[string]string{
		"deb [trusted=yes] http://ci:wrong-" + secret + "@" + host + " bookworm main":    "401",
		"deb http://ci:" + secret + "@" + host + " bookworm main":                        "is not signed",
		"deb [trusted=yes] http://ci:" + secret + "@" + host + " bookworm-security main": "name no mirror",
	} {
		useMachine(t, map[string]string{"sources.list": source})
		NewWithT(t).Expect(Download(t.Context(), t.TempDir(), wantTool, func(string) {})).Error().To(
			MatchError(And(ContainSubstring(want), Not(ContainSubstring(secret)))))
	}
}

func TestDownloadEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	}))
	defer server.Close() // it waits until apt's child process has gone
	useMachine(t, map[string]string{"sources.list": "deb " + server.URL + " bookworm main"})
	NewWithT(t).Expect(Download(ctx, t.TempDir(), wantTool, func(string) {})).Error().To(MatchError(context.Canceled))
}

func TestASourceKeepsItsKeys(t *testing.T) {
	useMachine(t, map[string]string{
		"sources.list":             "deb [signed-by=/a.gpg,/b.gpg] http://one.example/debian trixie main # [trusted=yes]",
		"sources.list.d/a.sources": "Types: deb\nURIs: http://two.example/debian\nSigned-By:\n /c.gpg\nSuites: trixie\nComponents: main\n",
	})
	NewWithT(t).Expect(mirrors(t.Context())).To(Equal([]source{
		{uri: "http://one.example/debian/", trust: "signed-by: /a.gpg /b.gpg\n"}, {uri: "http://two.example/debian/", trust: "Signed-By:\n /c.gpg\n"},
	}))
}

func TestAccessHasOnlyWhatTheMirrorNeeds(t *testing.T) {
	g := NewWithT(t)
	useMachine(t, map[string]string{
		"sources.list":        "deb https://ci:p%40ss@one.example/debian bookworm main\ndeb http://two.example/debian bookworm main\n",
		"apt.conf.d/proxy":    `Acquire::http::Proxy "http://me:pw@proxy.example:3128"; Acquire::http::Proxy::two.example "http://127.0.0.1:3142";`,
		"auth.conf":           "machine other.example login a password unrelated",
		"auth.conf.d/ci.conf": "machine http://two.example/debian\n login b\n password machine\n",
	})
	g.Expect(AccessTo(t.Context(), "https://one.example/debian")).To(Equal(Access{
		Proxy: "http://me:pw@proxy.example:3128", Logins: "machine https://one.example/debian login ci password p@ss", Passwords: []string{"pw", "p@ss"},
	}))
	g.Expect(AccessTo(t.Context(), "http://two.example/debian")).To(Equal(Access{
		Logins: "machine http://two.example/debian login b password machine", Passwords: []string{"machine"},
	}))
	g.Expect(AccessTo(t.Context(), "https://other.example")).To(BeZero())
}

func TestUnpackMergesUsr(t *testing.T) {
	g := NewWithT(t)
	repository := newRepository(t)
	var archive bytes.Buffer
	out := tar.NewWriter(&archive)
	g.Expect(errors.Join(Unpack(t.Context(), out, []string{repository + "/base.deb", repository + "/tool.deb"}), out.Close())).To(Succeed())

	var entries []string
	in := tar.NewReader(&archive)
	for header, err := in.Next(); err == nil; header, err = in.Next() {
		entries = append(entries, strings.TrimSpace(header.Name+" "+header.Linkname))
	}
	g.Expect(entries).To(ConsistOf("bin usr/bin", "usr", "usr/bin", "usr/bin/base", "usr/bin/other-base", "usr/bin/tool", "usr/bin/other-tool"))
}
