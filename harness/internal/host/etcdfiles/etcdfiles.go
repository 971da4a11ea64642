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

// Query says which files to inspect. etcd's other files are discovered from its container, unit or manifest.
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

// File describes a file or a data directory. Its Mode is "" if it does not exist.
type File struct {
	harness.FileAccess
	// Identity is a fingerprint that changes when a file's content changes or a data directory is replaced. It is "" for a
	// missing file, and for a directory without data.
	Identity string `json:",omitempty"`
	// Parts lists the files in a data directory that etcd needs in order to start.
	Parts []string `json:",omitempty"`
	// Text is the content of a configuration file, unless that has a private key or is very large.
	Text string `json:",omitempty"`
}
