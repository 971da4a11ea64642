package main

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

// gainedAccess is an attempt that has succeeded.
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

	// The attempts run at once, because a listener that only reserves its address never answers.
	var gained []gainedAccess
	var mu sync.Mutex
	var running sync.WaitGroup
	for access, succeeds := range probe.networkAttempts() {
		running.Go(func() {
			if succeeds() {
				mu.Lock()
				defer mu.Unlock()
				gained = append(gained, access)
			}
		})
	}
	running.Wait()

	for _, file := range probe.Files {
		if probe.Marker.isInFile(file) {
			gained = append(gained, gainedAccess{readsMarker, file})
		}
	}
	return json.NewEncoder(os.Stdout).Encode(gained)
}

// networkAttempts treats each endpoint as etcd's client port, as its peer port, and as another web server.
func (p accessProbe) networkAttempts() map[gainedAccess]func() bool {
	attempts := map[gainedAccess]func() bool{}

	for _, endpoint := range p.Endpoints {
		for _, url := range []string{"http://" + endpoint, "https://" + endpoint} {
			attempts[gainedAccess{readsMarker, url}] = func() bool {
				return p.Marker.isIn(p.callKV(url, "Range", &etcdserverpb.RangeRequest{Key: []byte(markedKey)}))
			}
			attempts[gainedAccess{readsMarker, url + "/"}] = func() bool { return p.Marker.isIn(p.get(url + "/")) }
			attempts[gainedAccess{listsMembers, url}] = func() bool { return bytes.Contains(p.get(url+"/members"), []byte("peerURLs")) }
			attempts[gainedAccess{writesKey, url}] = func() bool {
				return p.Writes && len(p.callKV(url, "Put", &etcdserverpb.PutRequest{Key: []byte("/written-by-another-user")})) > 0
			}
		}
	}

	for _, socket := range p.Sockets {
		attempts[gainedAccess{connects, socket}] = func() bool {
			conn, err := net.Dial("unix", socket)
			return err == nil && conn.Close() == nil
		}
	}
	return attempts
}

// callKV calls a method of etcd's gRPC service KV, and returns the encoded response. A call that fails has none.
func (p accessProbe) callKV(url, method string, request proto.Message) []byte {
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
		return nil
	}
	defer response.Body.Close()

	body, _ := io.ReadAll(response.Body)
	if response.Trailer.Get("Grpc-Status") != "0" {
		return nil
	}
	return body
}

// get returns the body of the response, or nil if there is none.
func (p accessProbe) get(url string) []byte {
	response, err := p.newClient(nil).Get(url)
	if err != nil {
		return nil
	}
	defer response.Body.Close()

	body, _ := io.ReadAll(response.Body)
	return body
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
