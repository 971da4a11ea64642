package etcdfiles

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// Inspector is a host that can describe etcd's files. It starts no process for that.
type Inspector interface {
	Inspect(context.Context, Query) (State, error)
}

// Query says where a host's files are. The container, the unit or the manifest leads to the others.
type Query struct {
	Container   *layout.Container
	Unit        string
	ManifestDir string
	Units       []string                        // for State.Units
	Paths       map[string]harness.EffectObject // further files
}

// State is the answer to a Query.
type State struct {
	Files            map[string]File   // by path
	Units            map[string]string // by name: Enabled, Disabled or Masked
	RestartPolicy    string            // of etcd's static Pod; "": there is none
	HasLivenessProbe bool              // of that Pod
}

// The states of a unit.
const (
	Enabled  = "enabled"
	Disabled = "disabled"
	Masked   = "masked"
)

// File is a file or a directory of data. Its Mode is "" if it does not exist.
type File struct {
	harness.FileAccess
	// Identity changes with the content of a file, and when data are replaced. It is "" if the file does not exist, and
	// for a directory without data.
	Identity string `json:",omitempty"`
	// Parts names the files of a directory with data that etcd needs at its start.
	Parts []string `json:",omitempty"`
	// Text is the content of a configuration file, unless that has a private key or is very large.
	Text string `json:",omitempty"`
}
