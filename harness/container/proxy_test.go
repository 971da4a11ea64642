//go:build linux

package container

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

func TestBuildsGetTheProxiesOfTheDockerCommand(t *testing.T) {
	for name, c := range map[string]struct{ config, want string }{
		"no file":     {"", "BASE=base"},
		"broken file": {`{"proxies": {"default": {"httpProxy": "a", "noProxy": 1}}}`, "BASE=base"},
		"default": {
			`{"proxies": {"unix:///other": {"httpProxy": "x"}, "default": {"httpProxy": "a", "httpsProxy": "b", "ftpProxy": "c", "allProxy": "d", "noProxy": "e"}}}`,
			"BASE=base HTTP_PROXY=a http_proxy=a HTTPS_PROXY=b https_proxy=b FTP_PROXY=c ftp_proxy=c ALL_PROXY=d all_proxy=d NO_PROXY=e no_proxy=e",
		},
		"this engine":          {`{"proxies": {"default": {"httpProxy": "a"}, "ENGINE": {"httpsProxy": "b"}}}`, "BASE=base HTTPS_PROXY=b https_proxy=b"},
		"none for this engine": {`{"proxies": {"default": {"httpProxy": "a"}, "ENGINE": {}}}`, "BASE=base"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			mock := newRecordingEngine(t)
			dir := t.TempDir()
			t.Setenv("DOCKER_HOST", mock.host)
			t.Setenv("DOCKER_CONFIG", dir)
			t.Setenv("XDG_CACHE_HOME", dir)
			if c.config != "" {
				g.Expect(os.WriteFile(filepath.Join(dir, "config.json"), []byte(strings.ReplaceAll(c.config, "ENGINE", mock.host)), 0o600)).To(Succeed())
			}
			e, err := ask(t.Context(), endpoint{host: mock.host})
			g.Expect(err).NotTo(HaveOccurred())
			r := &Runtime{engine: e, opt: Options{Progress: io.Discard}}
			_, err = r.buildOurs(t.Context(), "host", "the image", "base")
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(e.close()).To(Succeed())

			mock.mu.Lock()
			defer mock.mu.Unlock()
			var args map[string]string
			g.Expect(json.Unmarshal([]byte(mock.buildArgs), &args)).To(Succeed())
			var got []string
			for name, value := range args {
				got = append(got, name+"="+value)
			}
			g.Expect(got).To(ConsistOf(strings.Fields(c.want)))
		})
	}
}
