//go:build linux

package container

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/testcontainers/testcontainers-go"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
)

// recordingEngine is a mock that has the image "present" and no networks, and records the requests to it.
type recordingEngine struct {
	host string

	mu       sync.Mutex
	requests []string
	labels   []map[string]string // of each network and container

	buildArgs string // of the last build, as JSON
}

func newRecordingEngine(t *testing.T) *recordingEngine {
	e := &recordingEngine{}
	server := httptest.NewServer(e)
	t.Cleanup(server.Close)
	e.host = "tcp://" + server.Listener.Addr().String()
	return e
}

func (e *recordingEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	request := r.Method + " " + strings.TrimPrefix(r.URL.Path, "/v1.41")
	e.requests = append(e.requests, request)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Api-Version", "1.41")
	switch request {
	case "HEAD /_ping", "GET /version", "GET /images/present/json",
		"GET /info": // so that the library, if it searches for an engine, stops at the mock
		fmt.Fprint(w, "{}")
	case "POST /build":
		e.buildArgs = r.URL.Query().Get("buildargs")
		fmt.Fprint(w, "{}")
	case "GET /networks":
		fmt.Fprint(w, "[]")
	case "POST /networks/create", "POST /containers/create":
		var body struct{ Labels map[string]string }
		_ = json.NewDecoder(r.Body).Decode(&body)
		e.labels = append(e.labels, body.Labels)
		fmt.Fprintf(w, `{"Id":"%064d"}`, len(e.labels))
	default:
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"message":"no such object"}`)
	}
}

// createOn creates a network and a host's container on a mock, while DOCKER_HOST names another mock that nobody may ask.
func createOn(t *testing.T, mock *recordingEngine, image string) error {
	t.Helper()
	other := newRecordingEngine(t)
	t.Setenv("DOCKER_HOST", other.host)
	environment := os.Environ()
	e, err := ask(t.Context(), endpoint{host: mock.host})
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	k := &rack{runtime: &Runtime{engine: e, image: image}, drill: "d", network: ourName("d")}
	if k.subnet, err = e.createNetwork(t.Context(), k.network, k.labels(), []netip.Prefix{randomSubnet()}, false); err != nil {
		t.Fatal(err)
	}
	at := place{address: nth(k.subnet, 2), port: &port.Port{Number: 1}}
	_, err = k.create(t.Context(), "m1", at.address, k.plainRequest(harness.HostSpec{Name: "m1"}, at))
	if len(other.requests) > 0 {
		t.Errorf("another engine than ours got %q", other.requests)
	}
	if !slices.Equal(os.Environ(), environment) {
		t.Error("the environment, which runbooks inherit, was changed")
	}
	return err
}

func TestTestcontainersCreatesHostsWithoutAReaper(t *testing.T) {
	t.Setenv("TESTCONTAINERS_RYUK_DISABLED", "false")
	mock := newRecordingEngine(t)
	if err := createOn(t, mock, "present"); err != nil {
		t.Fatal(err)
	}
	want := []string{"HEAD /_ping", "GET /version", "POST /networks/create", "GET /images/present/json", "POST /containers/create"}
	if !slices.Equal(mock.requests, want) {
		t.Errorf("the engine got %q, want %q", mock.requests, want)
	}
	library := testcontainers.GenericLabels()
	for _, labels := range mock.labels {
		if labels[versionLabel] != library[versionLabel] || labels[drillLabel] != "d" {
			t.Errorf("the labels %v are not those of testcontainers and of the drill", labels)
		}
		if labels[reapLabel] != "" || labels[sessionLabel] == library[sessionLabel] {
			t.Errorf("another program's reaper would remove an object with the labels %v", labels)
		}
	}
}

// versionLabel is set by testcontainers alone.
const versionLabel = "org.testcontainers.version"

func TestTestcontainersPullsNoImage(t *testing.T) {
	mock := newRecordingEngine(t)
	expectError(t, createOn(t, mock, "absent"), "no such object")
	if slices.Contains(mock.requests, "POST /images/create") {
		t.Errorf("an image was pulled: %q", mock.requests)
	}
}
