package apiserver

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/apiserverconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/port"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// sandbox has a network with only a loopback interface, and a root directory that hides this machine's Unix sockets.
type sandbox struct {
	Command      []string
	Files        map[string][]byte // of the root directory
	Listen, Etcd string            // the API server's address, inside and outside; the one to which etcdInside leads
}

const etcdInside = "127.0.0.1:2379"

// Server is a kube-apiserver.
type Server struct {
	Version, token string
	Kubeconfig     []byte
	Exited, served atomic.Bool // it ended by itself; it answered
	box            sandbox
	client         http.Client
	stop           context.CancelCauseFunc
}

var kmsProvider = regexp.MustCompile(`"kms":\{[^}]*\}`)

// New fails unless the program runs in a sandbox. encryption is the file of its encryption configuration, or "".
func New(ctx context.Context, program, encryption string) (*Server, error) {
	version, err := sandbox{Command: []string{program, "--version"}, Listen: "127.0.0.1:0"}.run(ctx)
	if len(version) == 0 {
		return nil, hint.Add(fmt.Errorf("--kubernetes: run %s isolated from the network: %w", program, err),
			"it takes a static kube-apiserver, and Linux namespaces: as root with CAP_SYS_ADMIN, or as a user who may create them; most containers allow neither")
	}
	s := &Server{Version: strings.TrimSpace(strings.TrimPrefix(string(version), "Kubernetes")), token: rand.Text(), box: sandbox{Command: []string{program}}}
	if s.box.Files, err = apiserverconfig.Files(s.token); err != nil || encryption == "" {
		return s, err
	}
	config, err := os.ReadFile(encryption)
	config, _ = yaml.YAMLToJSON(config) // package encryption has checked it
	// A provider that decrypts no stored value takes the place of each KMS, so the others keep their meaning.
	s.box.Files["encryption"] = kmsProvider.ReplaceAll(config, fmt.Appendf(nil, `"aesgcm":{"keys":[{"name":"no KMS","secret":"%s000000"}]}`, rand.Text()))
	s.box.Command = append(s.box.Command, "--encryption-provider-config=encryption")
	return s, err
}

// Serve starts the API server, asks it for every object at a revision, and calls use before it stops the API server.
// etcdTLS has the files that apiserverconfig.Flags names, or is nil.
func (s *Server) Serve(ctx context.Context, etcd observe.Target, etcdTLS map[string][]byte, revision int64, use func(map[string]*Resource)) error {
	prefix, resources, err := scan(ctx, etcd, revision, s.box.Files["encryption"] != nil)
	if err != nil {
		return err
	}
	reserved, err := port.Reserve()
	if err != nil {
		return err
	}
	defer reserved.Release()
	s.Kubeconfig = apiserverconfig.Kubeconfig(reserved.Number, s.token)
	maps.Copy(s.box.Files, etcdTLS)
	s.box.Listen, s.box.Etcd = fmt.Sprint("127.0.0.1:", reserved.Number), etcd.Endpoint
	s.box.Command = slices.Concat(s.box.Command, apiserverconfig.Flags(reserved.Number, []string{etcdInside}, etcdTLS != nil), []string{
		"--etcd-prefix=" + prefix, "--etcd-compaction-interval=0",
		"--watch-cache=false", "--enable-priority-and-fairness=false", // both wait for lists, which one unreadable object fails
		"--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook", // they would fail its own writes
	})
	s.client.Transport = &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} // the port is ours
	defer s.client.CloseIdleConnections()
	var keeper crew.Crew
	defer keeper.Wait()
	ctx, s.stop = context.WithCancelCause(ctx)
	defer s.stop(nil)
	keeper.Go(func() { // it exits after 30 s if it cannot read its own objects, such as roles, and serves until then
		wait.Repeat(ctx, time.Second, func(ctx context.Context) {
			_, err := s.box.run(ctx)
			if s.Exited.Store(true); !s.served.Load() {
				s.stop(fmt.Errorf("it does not start: %w", err))
			}
		})
	})
	s.readAll(ctx, resources, revision)
	if err = context.Cause(ctx); err == nil {
		use(resources)
	}
	return err
}
