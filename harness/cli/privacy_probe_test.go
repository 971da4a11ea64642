package cli

import (
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

// accessProbe is a list of things that a user without credentials tries. It runs in a process of its own, because it may
// change its user.
type accessProbe struct {
	Marker   dataMarker
	AsNobody bool
	Timeout  time.Duration // of a request

	Endpoints []string // TCP addresses
	Writes    bool     // also try to write at the endpoints
	Sockets   []string // Unix sockets
	Files     []string
}

// gainedAccess is an attempt that was not refused.
type gainedAccess struct {
	Kind   accessKind
	Target string
}

type accessKind string

const (
	readsMarker  accessKind = "reads the marked value from"
	writesKey    accessKind = "writes a key at"
	listsMembers accessKind = "gets the members from the peer API at"
	connects     accessKind = "connects to"
	timesOut     accessKind = "gets no answer in time from"
)

// run runs the probe, and returns the access that it has gained.
func (p accessProbe) run(t *testing.T) (gained []gainedAccess) {
	input, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}

	var complaints bytes.Buffer
	cmd := exec.Command(accessProbeCommand)
	cmd.Stdin = bytes.NewReader(input)
	cmd.Stderr = &complaints
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("the probe failed: %v\n%s", err, &complaints)
	}
	if err := json.Unmarshal(output, &gained); err != nil {
		t.Fatal(err)
	}
	return gained
}

// accessProbeCommand is the name by which the test binary is a probe.
const accessProbeCommand = "access-probe"

func accessProbeMain() {
	if err := answerAccessProbe(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// answerAccessProbe reads a probe from standard input, and prints the access that it has gained.
func answerAccessProbe() error {
	var probe accessProbe
	if err := json.NewDecoder(os.Stdin).Decode(&probe); err != nil {
		return err
	}
	if probe.AsNobody {
		const nobody = 65534
		if err := errors.Join(syscall.Setgroups(nil), syscall.Setgid(nobody), syscall.Setuid(nobody)); err != nil {
			return err
		}
	}

	return json.NewEncoder(os.Stdout).Encode(probe.try())
}

// try makes all attempts as the current user.
func (p accessProbe) try() (gained []gainedAccess) {
	var mu sync.Mutex
	var running sync.WaitGroup
	for access, attempt := range p.networkAttempts() {
		running.Go(func() {
			succeeded, err := attempt()

			mu.Lock()
			defer mu.Unlock()
			var netErr net.Error
			if succeeded {
				gained = append(gained, access)
			} else if errors.As(err, &netErr) && netErr.Timeout() {
				gained = append(gained, gainedAccess{timesOut, access.Target})
			}
		})
	}
	running.Wait()

	for _, file := range p.Files {
		if p.Marker.isInFile(file) {
			gained = append(gained, gainedAccess{readsMarker, file})
		}
	}
	return gained
}

// networkAttempts treats each endpoint as etcd's client port, as its peer port, and as another web server.
func (p accessProbe) networkAttempts() map[gainedAccess]func() (bool, error) {
	attempts := map[gainedAccess]func() (bool, error){}

	for _, endpoint := range p.Endpoints {
		for _, url := range []string{"http://" + endpoint, "https://" + endpoint} {
			attempts[gainedAccess{readsMarker, url}] = func() (bool, error) {
				body, err := p.callKV(url, "Range", &etcdserverpb.RangeRequest{Key: []byte(markedKey)})
				return p.Marker.isIn(body), err
			}
			attempts[gainedAccess{readsMarker, url + "/"}] = func() (bool, error) {
				body, err := p.get(url + "/")
				return p.Marker.isIn(body), err
			}
			attempts[gainedAccess{listsMembers, url}] = func() (bool, error) {
				body, err := p.get(url + "/members")
				return bytes.Contains(body, []byte("peerURLs")), err
			}
			if p.Writes {
				attempts[gainedAccess{writesKey, url}] = func() (bool, error) {
					body, err := p.callKV(url, "Put", &etcdserverpb.PutRequest{Key: []byte("/written-by-another-user")})
					return len(body) > 0, err
				}
			}
		}
	}

	for _, socket := range p.Sockets {
		attempts[gainedAccess{connects, socket}] = func() (bool, error) {
			conn, err := net.Dial("unix", socket)
			if err != nil {
				return false, err
			}
			return true, conn.Close()
		}
	}
	return attempts
}

// callKV calls a method of etcd's gRPC service KV, and returns the encoded response. A call that fails has none.
func (p accessProbe) callKV(url, method string, request proto.Message) ([]byte, error) {
	message, err := proto.Marshal(request)
	if err != nil {
		panic(err)
	}
	const uncompressed = 0
	frame := binary.BigEndian.AppendUint32([]byte{uncompressed}, uint32(len(message)))
	frame = append(frame, message...)

	var protocols http.Protocols
	protocols.SetHTTP2(true)
	protocols.SetUnencryptedHTTP2(true)
	response, err := p.newClient(&protocols).Post(url+"/etcdserverpb.KV/"+method, "application/grpc", bytes.NewReader(frame))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if response.Trailer.Get("Grpc-Status") != "0" {
		return nil, err
	}
	return body, err
}

// get returns the body of the response, or nil if no response arrives.
func (p accessProbe) get(url string) ([]byte, error) {
	response, err := p.newClient(nil).Get(url)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	return io.ReadAll(response.Body)
}

// newClient returns a client that has no certificate and trusts every server. It uses no proxy and follows no redirect,
// so it connects only to the listener that was discovered.
func (p accessProbe) newClient(protocols *http.Protocols) *http.Client {
	return &http.Client{
		Timeout:       p.Timeout,
		Transport:     &http.Transport{Protocols: protocols, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func TestAccessProbeReportsASilentListener(t *testing.T) {
	silent, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()

	probe := accessProbe{Marker: "ABCDEFGHIJKLMNOPQRSTUVWXYZ", Timeout: 50 * time.Millisecond, Endpoints: []string{silent.Addr().String()}}
	want := gainedAccess{timesOut, "http://" + silent.Addr().String()}
	if got := probe.try(); !slices.Contains(got, want) {
		t.Errorf("got %q, want %q among them", got, want)
	}
}
