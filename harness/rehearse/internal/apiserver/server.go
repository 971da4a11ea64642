package apiserver

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/apiserverconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/sandbox"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Server is a kube-apiserver.
type Server struct {
	Version    string
	Kubeconfig []byte      // an administrator's kubeconfig, set by Serve
	Exited     atomic.Bool // it exited by itself at least once
	box        sandbox.Sandbox
	client     client
}

// New returns a Server for a kube-apiserver binary. It fails if the binary cannot run in a sandbox, or is too old. encryption
// is an EncryptionConfiguration in JSON, or nil.
func New(ctx context.Context, program string, encryption []byte) (*Server, error) {
	out, err := sandbox.Sandbox{Command: []string{program, "--version"}, Files: map[string][]byte{}, Listen: "127.0.0.1:0"}.Run(ctx)
	if len(out) == 0 {
		err = hint.Add(fmt.Errorf("--kubernetes: run %s isolated from the network: %w", program, err),
			"--kubernetes requires a statically linked kube-apiserver and Linux namespaces: run as root with CAP_SYS_ADMIN, "+
				"or as a user who can create namespaces; most containers allow neither")
		if remedy := sandbox.UserNamespaceRemedy(); remedy != "" && os.Geteuid() != 0 {
			err = hint.Add(err, "run firedrill with sudo, or %s", remedy)
		}
		return nil, err
	}
	s := &Server{Version: strings.TrimSpace(strings.TrimPrefix(string(out), "Kubernetes")), box: sandbox.Sandbox{Command: []string{program}}, client: client{token: rand.Text()}}
	v, err := version.ParseGeneric(s.Version)
	if err != nil || v.LessThan(version.MajorMinor(1, 30)) { // the first with apidiscovery.k8s.io/v2 (KEP-3352)
		return nil, hint.Add(fmt.Errorf("--kubernetes: %s is version %.60q, but 1.30 or later is required",
			program, s.Version), "download kube-apiserver from https://dl.k8s.io")
	}
	s.box.Files, err = apiserverconfig.Files(s.client.token)
	if err != nil || encryption == nil {
		return s, err
	}
	s.box.Command = append(s.box.Command, "--encryption-provider-config=encryption")
	s.box.Files["encryption"], err = withoutKMS(encryption)
	return s, err
}

// withoutKMS replaces each KMS provider by one with a random key, because a resource must keep at least one provider.
func withoutKMS(config []byte) ([]byte, error) {
	var file struct {
		metav1.TypeMeta
		Resources []struct {
			Resources []string         `json:"resources"`
			Providers []map[string]any `json:"providers"`
		} `json:"resources"`
	}
	if err := json.Unmarshal(config, &file); err != nil {
		return nil, err
	}
	keys := []any{map[string]any{"name": "no KMS", "secret": []byte(rand.Text()[:24])}}
	for _, entry := range file.Resources {
		for i, provider := range entry.Providers {
			if provider["kms"] != nil {
				entry.Providers[i] = map[string]any{"aesgcm": map[string]any{"keys": keys}}
			}
		}
	}
	return json.Marshal(file)
}

// Serve starts the API server, asks it for every object at a revision, and calls use before it stops the API server.
// etcdTLS has the files that apiserverconfig.Flags names, or is nil.
func (s *Server) Serve(ctx context.Context, etcd observe.Target, etcdTLS map[string][]byte, revision int64, use func(map[string]*Resource)) error {
	prefix, err := findPrefix(ctx, etcd, revision)
	if err != nil {
		return err
	}
	resources, err := findObjects(ctx, etcd, revision, prefix, s.box.Files["encryption"] != nil)
	if err != nil {
		return err
	}
	reserved, err := port.Reserve()
	if err != nil {
		return err
	}
	defer reserved.Release()
	s.Kubeconfig = apiserverconfig.Kubeconfig(reserved.Number, s.client.token)
	maps.Copy(s.box.Files, etcdTLS)
	s.client.address = fmt.Sprint("127.0.0.1:", reserved.Number)
	s.box.Listen = s.client.address
	s.box.Etcd = etcd.Endpoint
	s.box.Command = slices.Concat(s.box.Command, apiserverconfig.Flags(reserved.Number, []string{sandbox.EtcdInside}, etcdTLS != nil), []string{
		"--etcd-prefix=" + prefix, "--etcd-compaction-interval=0",
		"--watch-cache=false", "--enable-priority-and-fairness=false", // both would block on a list that has an unreadable object
		"--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook", // webhooks would fail the API server's own writes
	})
	s.client.Transport = &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} // this process reserved the port
	defer s.client.CloseIdleConnections()
	var keeper crew.Crew
	defer keeper.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	keeper.Go(func() { // restart the API server, which serves for only 30 s if it cannot read its own objects, such as roles
		wait.Repeat(ctx, time.Second, func(ctx context.Context) {
			_, err := s.box.Run(ctx)
			s.Exited.Store(true)
			if !s.client.answered.Load() {
				stop(fmt.Errorf("it does not start: %w", err))
			}
		})
	})
	if err := s.client.discover(ctx, resources); err != nil {
		return err
	}
	for _, r := range resources {
		if err := s.client.read(ctx, r, revision); err != nil {
			return err
		}
	}
	use(resources)
	return nil
}
