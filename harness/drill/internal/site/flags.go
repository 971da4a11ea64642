package site

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// Render expands a command template for the host named on, or for the operator's machine if on is "".
func (hs *Hosts) Render(text, on string) (string, error) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.templates.Render(text, on)
}

// Learn extracts values from a step's output, for use in the templates of later steps.
func (hs *Hosts) Learn(facts []harness.Fact, printed string) error {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.templates.Learn(facts, printed)
}

// Token returns the cluster's token.
func (hs *Hosts) Token() string { return hs.templates.Token }

// Flags returns the flags that a host's etcd is started with.
func (hs *Hosts) Flags(host string) (flags []string, ok bool) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	flags, ok = hs.templates.Flags[host]
	return flags, ok
}

// DataDir returns the initial data paths of a host's etcd. A recovery may move the data: harness.EtcdState has the current
// paths.
func (hs *Hosts) DataDir(host string) disks.DataDir {
	flags, _ := hs.Flags(host)
	config := etcdconfig.Of(append([]string{"data-dir=" + harness.DataDir}, flags...))
	return disks.DataDir{Dir: config.Path("data-dir"), DB: config.Path("data-dir") + "/member/snap/db", WAL: config.WALDir()}
}

// Etcdutl returns the program that reads and restores snapshots on the hosts.
func (hs *Hosts) Etcdutl() string { return hs.installed.Etcdutl }
