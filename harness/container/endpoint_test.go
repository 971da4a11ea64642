//go:build linux

package container

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// The engine is the one that the docker command would use.
func TestChosenEndpoint(t *testing.T) {
	config := t.TempDir()
	t.Setenv("DOCKER_CONFIG", config)
	write := func(path, text string) {
		t.Helper()
		path = filepath.Join(config, path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write("config.json", `{"currentContext":"rootless"}`)
	for name, host := range map[string]string{"rootless": "unix:///run/user/1000/docker.sock", "second": "unix:///run/second.sock", "build server": "ssh://me@build", "production": "tcp://production:2376"} {
		id := fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
		write("contexts/meta/"+id+"/meta.json", fmt.Sprintf(`{"Name":%q,"Metadata":{},"Endpoints":{"docker":{"Host":%q,"SkipTLSVerify":false}}}`, name, host))
	}
	for _, c := range []struct {
		host, context, ci string
		want              string   // "": none was chosen
		refused           []string // parts of the error
	}{
		{host: "unix:///run/mine.sock", context: "second", want: "unix:///run/mine.sock"},
		{context: "second", want: "unix:///run/second.sock"},
		{want: "unix:///run/user/1000/docker.sock"},
		{context: "default"},
		{host: "tcp://production:2376", refused: []string{"another machine", "run-in-ci"}},
		{host: "tcp://docker:2375", ci: "true", want: "tcp://docker:2375"},
		{host: "ssh://me@build", ci: "true", refused: []string{"another machine", "\nhint: unset DOCKER_HOST"}},
		{context: "production", ci: "true", refused: []string{"tcp://production:2376", "another machine"}},
		{context: "secnod", refused: []string{`no Docker context "secnod"`, "DOCKER_CONTEXT", "\nhint: run docker context ls"}},
		{context: "build server", refused: []string{"ssh://me@build", `the Docker context "build server"`, "another machine", "\nhint: set DOCKER_CONTEXT=default"}},
	} {
		t.Setenv("DOCKER_HOST", c.host)
		t.Setenv("DOCKER_CONTEXT", c.context)
		t.Setenv("CI", c.ci)
		places, err := endpoints()
		if len(c.refused) > 0 {
			expectError(t, err, c.refused...)
			if !errors.Is(err, ErrChosen) {
				t.Errorf("%v is not about the user's choice", err)
			}
			continue
		}
		if err != nil || (places[0].choice != "") != (c.want != "") || c.want != "" && places[0].host != c.want {
			t.Errorf("DOCKER_HOST=%s DOCKER_CONTEXT=%s: %+v, %v; want %s", c.host, c.context, places, err, c.want)
		}
	}
}
