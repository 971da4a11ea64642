package realnodes

import (
	"bytes"
	"cmp"
	"context"
	_ "embed" // for kubeadm's configuration
	"encoding/json"
	"net"
	"slices"
	"strings"
	"text/template"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

//go:embed kubeadm.yaml
var configTemplate string

const (
	configPath = "/etc/firedrill/kubeadm.yaml"
	adminConf  = "/etc/kubernetes/admin.conf"
)

// argument is kubeadm's Arg.
type argument struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// etcdTag returns the tag of etcd's image for kubeadm's configuration, or "" for kubeadm's default. kubeadm 1.34 and 1.35 write
// the flags of etcd 3.6 unless the tag names an older version (getEtcdCommand in cmd/kubeadm/app/phases/etcd/local.go).
func etcdTag(etcdVersion string) string {
	if minor := harness.MinorOf(etcdVersion); minor == 0 || minor >= 6 {
		return ""
	}
	release, _, _ := strings.Cut(etcdVersion, "+") // a tag has no plus
	return release + "-0"
}

// writeConfig writes kubeadm's configuration for a node.
func (p *Provider) writeConfig(ctx context.Context, h harness.Host, s *shared) error {
	var managerArgs, apiServerArgs []argument
	for _, flag := range p.layout.Kubernetes.ManagerArgs {
		name, value, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		managerArgs = append(managerArgs, argument{name, cmp.Or(value, "true")})
	}
	if prefix := p.layout.Kubernetes.Prefix; prefix != layout.DefaultPrefix {
		apiServerArgs = []argument{{"etcd-prefix", prefix}}
	}
	var aliases []string
	for _, m := range slices.Concat(p.layout.Members, p.layout.NewMachines) {
		aliases = append(aliases, m.Aliases...)
	}
	var apiServerNames []string
	if e := p.layout.Endpoint(); e != nil {
		apiServerNames = []string{e.Host}
	}
	asJSON := func(value any) (string, error) {
		text, err := json.Marshal(value)
		return string(text), err
	}
	var config bytes.Buffer
	err := template.Must(template.New("").Funcs(template.FuncMap{"json": asJSON}).Parse(configTemplate)).Execute(&config, map[string]any{
		"Name": p.nodeName(h), "Address": h.PeerAddress(), "DataDir": p.layoutOf(h).DataDir, "EtcdNames": aliases,
		"Version": s.version, "EtcdTag": s.etcdTag, "Endpoint": net.JoinHostPort(realhost.ControlPlaneEndpoint, layout.APIServerPort),
		"ServiceSubnet": p.layout.Kubernetes.ServiceSubnet, "APIServerArgs": apiServerArgs, "ManagerArgs": managerArgs,
		"APIServerNames": apiServerNames,
	})
	if err != nil {
		return err
	}
	return h.Upload(ctx, configPath, 0o644, &config)
}

// runPhases runs phases of kubeadm init on a node.
func runPhases(ctx context.Context, h harness.Host, phases ...string) error {
	for _, phase := range phases {
		if _, err := run(ctx, h, "kubeadm init phase "+phase+" --config "+configPath); err != nil {
			return err
		}
	}
	return nil
}
