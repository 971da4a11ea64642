package download

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

const (
	kubeletPath = "/release/v1.34.2/bin/linux/" + runtime.GOARCH + "/kubelet"
	crictlPath  = "/cri/v1.34.0/crictl-v1.34.0-linux-" + runtime.GOARCH + ".tar.gz"
)

// mirror serves files by their paths, to a client with the password.
type mirror map[string]string

func (m mirror) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content, found := m[r.URL.Path]
	switch _, password, _ := r.BasicAuth(); {
	case password != "secret":
		w.WriteHeader(http.StatusUnauthorized)
	case !found:
		http.NotFound(w, r)
	default:
		fmt.Fprint(w, content)
	}
}

func (m mirror) publish(path, content string) mirror {
	m[path], m[path+".sha256"] = content, fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
	return m
}

// serve returns a release whose mirrors are on loopback, with an empty cache.
func serve(t *testing.T, handler http.Handler) (Release, *httptest.Server) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	base := "http://user:secret@" + server.Listener.Addr().String()
	return Release{Version: "v1.34.2", Mirror: base + "/release/", CrictlMirror: base + "/cri"}, server
}

func archiveWith(t *testing.T, names ...string) string {
	files := fstest.MapFS{"README": {}}
	for _, name := range names {
		files[name] = &fstest.MapFile{Data: []byte(name)}
	}
	var b strings.Builder
	zipped := gzip.NewWriter(&b)
	archive := tar.NewWriter(zipped)
	if err := errors.Join(archive.AddFS(files), archive.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func expectCached(t *testing.T, r Release, want ...string) {
	t.Helper()
	dir, _, _ := r.Cached()
	entries, _ := os.ReadDir(dir)
	var got []string
	for _, entry := range entries {
		got = append(got, entry.Name())
	}
	if !slices.Equal(got, want) {
		t.Errorf("the cache has %q, want %q", got, want)
	}
}

func TestParallelFetchesFillTheCacheForOfflineUse(t *testing.T) {
	m := mirror{}.publish(kubeletPath, "kubelet").publish(crictlPath, archiveWith(t, "crictl"))
	m[crictlPath+".sha256"] += "  crictl.tar.gz\n"
	r, server := serve(t, m)
	names := []string{"crictl", "kubelet"}
	fetch := func() {
		dir, err := r.Fetch(t.Context(), names, t.Logf)
		for _, name := range names {
			if got, _ := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != name {
				t.Errorf("Fetch gave %q, %v, want %q", got, err, name)
			}
		}
	}
	var drills sync.WaitGroup
	for range 4 {
		drills.Go(fetch)
	}
	drills.Wait()
	expectCached(t, r, names...)
	server.Close()
	r.Version = "1.34.2"
	fetch()
}

func TestFailedDownloadKeepsNothing(t *testing.T) {
	otherSum := strings.Repeat("0", 64)
	for name, c := range map[string]struct {
		files         mirror
		program, want string
	}{
		"no checksum":     {mirror{kubeletPath: "kubelet"}, "kubelet", "kubelet.sha256: 404 Not Found\nhint: check that this version"},
		"login page":      {mirror{kubeletPath + ".sha256": "<html>"}, "kubelet", "invalid SHA-256 checksum"},
		"damaged program": {mirror{kubeletPath: "x", kubeletPath + ".sha256": otherSum}, "kubelet", "the published checksum is " + otherSum},
		"damaged archive": {mirror{crictlPath: archiveWith(t, "crictl"), crictlPath + ".sha256": otherSum}, "crictl", "--crictl-mirror"},
		"wrong archive":   {mirror{}.publish(crictlPath, archiveWith(t, "critest")), "crictl", "has no file crictl"},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := serve(t, c.files)
			_, err := r.Fetch(t.Context(), []string{c.program}, t.Logf)
			if got := fmt.Sprint(err); !strings.Contains(got, c.want) || strings.Contains(got, "secret") {
				t.Errorf("got %q, want %q and no password", got, c.want)
			}
			expectCached(t, r)
		})
	}
}

func TestInterruptKeepsNothing(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	r, _ := serve(t, http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.URL.Path == kubeletPath {
			interrupt()
		}
		fmt.Fprint(w, strings.Repeat("0", 64))
	}))
	if _, err := r.Fetch(ctx, []string{"kubelet"}, t.Logf); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
	expectCached(t, r)
}

func TestFetchRemovesOnlyAbandonedDownloads(t *testing.T) {
	r, _ := serve(t, mirror{}.publish(kubeletPath, "kubelet"))
	dir, _, _ := r.Cached()
	old := time.Now().Add(-2 * maxStagingAge)
	for name, changed := range map[string]time.Time{stagingPrefix + "killed": old, stagingPrefix + "running": time.Now(), "other": old} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(path, 0o755), os.Chtimes(path, changed, changed)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := r.Fetch(t.Context(), []string{"kubelet"}, t.Logf); err != nil {
		t.Fatal(err)
	}
	expectCached(t, r, stagingPrefix+"running", "kubelet", "other")
}

// The server is a pipe, because a socket would stop the fake clock.
func TestSlowDownloadShowsProgressUntilItStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		http.DefaultClient.Transport = &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return client, nil }}
		defer func() { http.DefaultClient.Transport = nil }()
		go func() {
			_, _ = server.Read(make([]byte, 4096))
			fmt.Fprint(server, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n")
			for range 3 {
				<-time.After(stallTimeout - time.Second)
				fmt.Fprint(server, "x")
			}
		}()
		from, err := Release{Version: "v1.34.2", Mirror: "http://127.0.0.1"}.sourceOf("kubelet")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		err = from.copyVerified(t.Context(), io.Discard, "", func(amount string) { got = append(got, amount) })
		if want := []string{"1 B of 9 B", "2 B of 9 B", "3 B of 9 B"}; !slices.Equal(got, want) {
			t.Errorf("got the progress %q, want %q", got, want)
		}
		if want := "sent nothing for 30s\nhint: "; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	})
}
