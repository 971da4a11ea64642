package realnodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubeobserve"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// node tracks the state of one host while the drill waits for Kubernetes.
type node struct {
	host   harness.Host
	name   string
	api    *kubeobserve.APIServer // nil: see apiErr
	apiErr error

	running   []container          // the control plane's containers at the last poll
	connects  bool                 // the controllers' kubeconfigs were seen to work
	active    time.Time            // when a container last started, or waited for its restart
	able      map[string]time.Time // by program: since when its dependency (etcd or the API server) has been available
	failures  map[string]int       // by program: exits of containers created after the time in able
	lastWords map[string]string    // the reason for each container's exit, by ID
}

func newNode(ctx context.Context, h harness.Host, name, kubeconfig string, began time.Time) *node {
	n := &node{
		host: h, name: name, active: began,
		able: map[string]time.Time{programs.APIServer: began}, failures: map[string]int{}, lastWords: map[string]string{},
	}
	if err := n.connect(ctx, kubeconfig); err != nil {
		n.apiErr = fmt.Errorf("cannot be queried with %s: %w", kubeconfig, err)
	}
	return n
}

func (n *node) connect(ctx context.Context, kubeconfig string) error {
	var file site.SmallFile
	if err := n.host.Download(ctx, kubeconfig, &file); err != nil {
		return err
	}
	config, err := kubeobserve.ClientConfig(file.Bytes(), dialAPIServer(n.host))
	if err != nil {
		return err
	}
	n.api, err = kubeobserve.NewAPIServer(config)
	return err
}

func (n *node) close() {
	if n.apiErr == nil {
		n.api.Close()
	}
}

// look returns the node's view, without the field Node.
func (n *node) look(ctx context.Context, etcd clientv3.KV, prefix string) harness.NodeView {
	view := harness.NodeView{Host: n.host.Name(), APIServer: textOf(n.tryAPIServer(ctx, etcd, prefix))}
	containers, _ := listContainers(ctx, n.host) // without containerd no program is kept running
	if view.APIServer == "" && !n.connects {
		view.Kubeconfig = textOf(n.tryKubeconfigs(ctx))
		n.connects = view.Kubeconfig == ""
	}
	n.running = nil
	for _, program := range layout.Components {
		if view.APIServer == "" && n.able[program].IsZero() {
			n.able[program] = time.Now()
		}
		if down := n.follow(ctx, program, containers); down != nil {
			view.Down = append(view.Down, *down)
		}
	}
	return view
}

func (n *node) tryAPIServer(ctx context.Context, etcd clientv3.KV, prefix string) error {
	if n.apiErr != nil {
		return n.apiErr
	}
	if err := n.api.Ready(ctx); err != nil {
		return err
	}
	return n.api.WritesTo(ctx, etcd, prefix)
}

// tryKubeconfigs connects with the controllers' kubeconfigs, because a broken kubeconfig has no visible effect while its
// controller is not the leader.
func (n *node) tryKubeconfigs(ctx context.Context) error {
	for _, file := range []string{"/etc/kubernetes/controller-manager.conf", "/etc/kubernetes/scheduler.conf"} {
		out, err := n.host.Run(ctx, "kubectl --request-timeout=5s get --raw /api --kubeconfig "+file)
		if err != nil || out.ExitCode != 0 {
			return fmt.Errorf("%s does not work: %s", file, cmp.Or(textOf(err), words.LastLine(out.Stderr)))
		}
	}
	return nil
}

// tryKubelet returns an error unless the node and the containers of its control plane are Ready.
func (n *node) tryKubelet(ctx context.Context, api *kubeobserve.APIServer, since time.Time) error {
	if err := api.NodeReady(ctx, n.name, since); err != nil {
		return err
	}
	for _, c := range n.running {
		if err := api.ContainerReady(ctx, c.Labels["io.kubernetes.pod.name"], c.ID); err != nil {
			return err
		}
	}
	return nil
}

// minUptime is how long a container must have run, because one with a wrong flag runs for a moment too.
const minUptime = 3 * time.Second

// follow notes the newest container of a program, and returns nil if that runs.
func (n *node) follow(ctx context.Context, program string, containers []container) *harness.DownComponent {
	down := &harness.DownComponent{Name: program}
	at := slices.IndexFunc(containers, func(c container) bool { return c.Metadata.Name == program })
	if at < 0 {
		return down
	}
	c := containers[at]
	created := time.Unix(0, c.CreatedAt)
	if c.State == "CONTAINER_RUNNING" && time.Since(created) > minUptime {
		n.running = append(n.running, c)
		return nil
	}
	n.active = time.Now()
	if _, known := n.lastWords[c.ID]; !known && c.State == "CONTAINER_EXITED" {
		n.lastWords[c.ID] = lastWords(ctx, n.host, c.ID)
		if since, able := n.able[program]; able && created.After(since) {
			n.failures[program]++
		}
	}
	down.LastWords = n.lastWords[c.ID]
	return down
}

func (n *node) keepsFailing() bool {
	return slices.ContainsFunc(layout.Components, func(program string) bool { return n.failures[program] >= maxFailures })
}
