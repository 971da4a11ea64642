package cli

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/doctor"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// ofNodes is the value of --etcd-version that stands for the version in the cluster's directory.
const ofNodes = "nodes"

func (h *hostFlags) addEtcdVersion() {
	h.flags.StringVar(&h.etcdVersion, "etcd-version", "", "run this `version` of etcd, such as 3.5.21; \"nodes\" selects the version in your cluster directory. "+
		"The official release is downloaded and cached, unless that version is built into firedrill")
	h.flags.StringVar(&h.Etcd.Mirror, "etcd-mirror", "", "download etcd from this `URL` (default: "+download.EtcdURL+")")
}

// releaseToRun returns the release that --etcd-version names, or "" without the flag.
func (h *hostFlags) releaseToRun() (string, error) {
	switch {
	case h.etcdVersion != ofNodes:
		return strings.TrimPrefix(h.etcdVersion, "v"), nil
	case h.ignoresEtcdVersion():
		return "", nil
	case h.Cluster == "":
		return "", hint.Add(errors.New("--etcd-version nodes requires a cluster directory, but this command has none"),
			"pass a version number, such as --etcd-version 3.5.21")
	}
	return planfile.ReleaseOfNodes(h.Cluster, h.cache)
}

// ignoresEtcdVersion reports whether `etcd-version: nodes` from the configuration file must be ignored, because --cluster is
// not set.
func (h *hostFlags) ignoresEtcdVersion() bool {
	return h.etcdVersion == ofNodes && h.Cluster == "" && !config.Given(h.flags.Lookup("etcd-version"))
}

// checkKubeadm returns an error if the Kubernetes version of the nodes is incompatible with their etcd version. It downloads
// and builds nothing.
func (o *drillFlags) checkKubeadm(ctx context.Context) error {
	switch {
	case !o.drill.Kubernetes || o.hosts.Cluster == "":
		return nil
	case o.release.Version != "":
		return o.hosts.FitsKubeadm(o.release.Version)
	}
	dir, _ := doctor.FindBuilt(ctx, programs.FindForNodes, o.drill.KubernetesBin) // findKubernetes reports the error
	if dir == "" {
		return nil
	}
	version, _ := exec.CommandContext(ctx, filepath.Join(dir, "kubeadm"), "version", "--output", "short").Output() // kubeadm may be unable to run on this machine
	return o.hosts.FitsKubeadm(strings.TrimSpace(string(version)))
}
