//go:build linux

package container

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/moby/moby/client"
)

// imageStore is an engine whose images were made and tagged two hours ago. Tagging one again renews nothing.
type imageStore struct {
	registry string    // before each name that it lists
	tagged   time.Time // its LastTagTime

	mu   sync.Mutex
	tags []string
}

// eachImageStore runs a test against engines that behave as Podman and as Docker's containerd store do.
func eachImageStore(t *testing.T, test func(t *testing.T, e *engine, used, idle string)) {
	for name, store := range map[string]*imageStore{
		"podman":     {registry: "localhost/"},
		"containerd": {tagged: time.Now().Add(-2 * time.Hour)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("XDG_CACHE_HOME", filepath.Join(t.TempDir(), "cache"))
			const used, idle = "firedrill-host:used", "firedrill-host:idle"
			store.tags = []string{used, idle}
			server := httptest.NewServer(store)
			defer server.Close()
			api, err := client.New(client.WithHost("tcp://"+server.Listener.Addr().String()), client.WithAPIVersion("1.44"))
			if err != nil {
				t.Fatal(err)
			}
			defer api.Close()
			e := &engine{api: api}
			t.Cleanup(func() { _ = forgetImage(used).Close() })
			test(t, e, used, idle)
		})
	}
}

func (s *imageStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, call, _ := strings.Cut(r.URL.Path, "/images/")
	tag, verb, _ := strings.Cut(strings.TrimPrefix(call, s.registry), "/")
	var answer any = []any{}
	switch {
	case call == "json":
		var list []map[string]any
		for _, tag := range s.tags {
			list = append(list, map[string]any{"Id": tag, "RepoTags": []string{s.registry + tag}})
		}
		answer = list
	case !slices.Contains(s.tags, tag):
		w.WriteHeader(http.StatusNotFound)
	case verb == "json":
		answer = map[string]any{"Id": tag, "Created": time.Now().Add(-2 * time.Hour), "Metadata": map[string]any{"LastTagTime": s.tagged}}
	case r.Method == http.MethodDelete:
		s.tags = slices.DeleteFunc(s.tags, func(t string) bool { return t == tag })
	}
	_ = json.NewEncoder(w).Encode(answer)
}

// forgetImage makes an image that this process holds look like one of another process, which exits when the record is closed.
func forgetImage(tag string) *os.File {
	held, _ := ownImages.LoadAndDelete(recordName(tag))
	record, _ := held.(*os.File)
	return record
}

func use(t *testing.T, e *engine, tag string) {
	t.Helper()
	if has, err := e.useAgain(t.Context(), tag); !has || err != nil {
		t.Fatalf("useAgain(%s) = %v, %v, want true", tag, has, err)
	}
}

func expectPruned(t *testing.T, e *engine, age time.Duration, want ...string) {
	t.Helper()
	got, err := e.pruneImages(t.Context(), imageLabel, age)
	for i := range got {
		got[i] = recordName(got[i])
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("pruning images older than %v removed %q, %v, want %q", age, got, err, want)
	}
}

func TestOwnImageIsNotPrunedEvenWithoutACache(t *testing.T) {
	eachImageStore(t, func(t *testing.T, e *engine, used, idle string) {
		home := filepath.Join(t.TempDir(), "no-home")
		t.Setenv("XDG_CACHE_HOME", filepath.Join(home, ".cache"))
		use(t, e, used)
		expectPruned(t, e, imageAge, idle)
		if _, err := os.Stat(home); err == nil {
			t.Errorf("%s was made, want it left missing", home)
		}
	})
}

func TestImageOfAnotherDrillIsKeptWhileItRunsAndForAnHour(t *testing.T) {
	eachImageStore(t, func(t *testing.T, e *engine, used, idle string) {
		use(t, e, used)
		other := forgetImage(used)
		expectPruned(t, e, 0, idle)
		if err := other.Close(); err != nil {
			t.Fatal(err)
		}
		expectPruned(t, e, imageAge)
		if err := os.Chtimes(other.Name(), time.Time{}, time.Now().Add(-imageAge)); err != nil {
			t.Fatal(err)
		}
		expectPruned(t, e, imageAge, used)
		if _, err := os.Stat(other.Name()); err == nil {
			t.Errorf("the record %s outlives its image", other.Name())
		}
	})
}
