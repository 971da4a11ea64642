package disks

import (
	"context"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// Timeout limits the inspection of one host's disk.
const Timeout = 20 * time.Second

// Searcher finds etcd's data on the disks of a drill's machines.
type Searcher struct {
	recorder *record.Recorder
	hosts    Hosts
	provider Provider

	watched    sync.Map // a harness.DataCopy by the host's name: see Vanished
	remembered sync.Map // a []harness.DataCopy by host: see Remember
}

// Hosts is the part of site.Hosts that a Searcher needs.
type Hosts interface {
	Present() []harness.Host
	WithOthers() []harness.Host
	Named(name string) harness.Host
	DataDir(host string) DataDir
	Etcdutl() string
	NoteLost(h harness.Host, err error)
}

// Provider is the part of site.Provider that says where to search.
type Provider interface {
	// SettingsFile returns the path of the last file that has settings of a host's etcd.
	SettingsFile(host string) string
	// FindScript returns a script that lists the files of a machine that may be a database or a log.
	FindScript() string
	// Workstation returns the operator's machine, once it is up.
	Workstation(ctx context.Context) (realhost.Host, error)
}

// New returns a Searcher of these hosts.
func New(recorder *record.Recorder, hosts Hosts, provider Provider) *Searcher {
	return &Searcher{recorder: recorder, hosts: hosts, provider: provider}
}
