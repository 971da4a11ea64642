package debianhosts

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// directoryHost runs commands on this machine, with a directory in the place of /etc.
type directoryHost struct {
	harness.Host
	dir string
}

func (directoryHost) Name() string { return "m1" }

func (h directoryHost) Exec(ctx context.Context, argv []string, s harness.Streams) (int, error) {
	args := slices.Clone(argv[1:])
	for i := range args {
		args[i] = strings.Replace(args[i], "/etc/", h.dir+"/etc/", 1)
	}
	out, err := exec.CommandContext(ctx, argv[0], args...).Output()
	_, _ = s.Out.Write([]byte(strings.ReplaceAll(string(out), h.dir, "")))
	return 0, err
}

func TestANewKeyOrAnEmptyFileIsNotRestored(t *testing.T) {
	if _, err := exec.LookPath("sha256sum"); err != nil {
		t.Skip("the test needs sha256sum")
	}
	h := directoryHost{dir: t.TempDir()}
	put := func(name, content string) {
		if err := os.MkdirAll(filepath.Dir(h.dir+name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(h.dir+name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const dir, old = "/etc/kubernetes/", "made-up"
	m := layout.Member{Host: "m1", Unit: "etcd.service"}
	after := map[string]string{
		"sa.key": "new", "ca.key": "new", "front-proxy-ca.key": old, "apiserver.key": "new", "ca.crt": "renewed",
		"policy.yaml": "", "at-rest.yaml": "new",
	}
	for name := range after {
		content := old
		if name == "at-rest.yaml" {
			content = "kind: EncryptionConfiguration"
		}
		m.Files = append(m.Files, layout.File{Path: dir + name, From: "all" + dir + name, Content: []byte(content)})
		put(dir+name, content)
	}
	p := providerOf(t, m)
	if _, isKnown := p.unrestoredKubernetesFiles(t.Context(), h, nil); isKnown {
		t.Error("the files were compared without checksums from before the loss")
	}
	before, err := checksumsOn(t.Context(), h, layout.KubernetesFiles(m))
	if err != nil {
		t.Fatal(err)
	}
	p.kubernetesFiles.Store("m1", before)

	for name, content := range after {
		put(dir+name, content)
	}
	files, _ := p.unrestoredKubernetesFiles(t.Context(), h, nil)
	if got, want := strings.ReplaceAll(strings.Join(files, " "), dir, ""), "at-rest.yaml ca.key policy.yaml sa.key"; got != want {
		t.Errorf("got the unrestored files %s, want %s", got, want)
	}
}
