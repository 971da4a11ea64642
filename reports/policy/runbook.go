package policy

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Runbook is the user's own recovery, which a sweep runs in system containers. Its keys are flags of `firedrill run`.
type Runbook struct {
	File        string `json:"file,omitempty"`
	Cluster     string `json:"cluster,omitempty"`  // systemd, kubeadm or a directory
	Disaster    string `json:"disaster,omitempty"` // "": data-lost
	Victim      Words  `json:"victim,omitempty"`
	Replacement string `json:"replacement,omitempty"` // "": as in the cluster's directory
	Arg         Words  `json:"arg,omitempty"`
	Input       Words  `json:"input,omitempty"`
	Env         Words  `json:"env,omitempty"`
	On          string `json:"on,omitempty"`
	Workdir     string `json:"workdir,omitempty"`
	Set         Words  `json:"set,omitempty"`
	Section     Words  `json:"section,omitempty"`
	ProjectRoot string `json:"project_root,omitempty"`
	Exclude     Words  `json:"exclude,omitempty"`
	BareBlocks  bool   `json:"bare_blocks,omitempty"`
	FollowText  bool   `json:"follow_text,omitempty"`

	ExpectMembers   string `json:"expect_members,omitempty"`
	ExpectClusterID string `json:"expect_cluster_id,omitempty"`
	ExpectSetting   Words  `json:"expect_setting,omitempty"`
	Kubernetes      bool   `json:"kubernetes,omitempty"`
}

// Words is a list whose values may have commas. For Plan.Get and Plan.Set, each value is a line.
type Words []string

// Name returns the Procedure of the runbook's configurations, or "" without a runbook.
func (r Runbook) Name() string {
	if r.File == "" {
		return ""
	}
	if name := filepath.Base(r.File); strings.Contains(name, ".") {
		return name
	}
	return "./" + filepath.Base(r.File) // avoid a clash with a scenario's name
}

// Recoveries returns the Procedures, and then the runbook's name.
func (s Sweep) Recoveries() []string {
	if s.Runbook.File == "" {
		return s.Procedures
	}
	return append(slices.Clone(s.Procedures), s.Runbook.Name())
}

func (r Runbook) validate(wrong *Problems) {
	switch {
	case r.File == "" && !reflect.ValueOf(r).IsZero():
		wrong.say("sweep.runbook.file", "missing: the other keys of this section require a runbook file")
	case r.File != "" && r.Cluster == "":
		wrong.say("sweep.runbook.cluster", "missing: expected systemd, kubeadm, or your cluster directory")
	case !slices.Contains([]string{"", "data-lost", "quorum-lost"}, r.Disaster):
		wrong.say("sweep.runbook.disaster", "%q: must be data-lost or quorum-lost, because a policy is tested by restoring a backup", r.Disaster)
	case harness.Replacement(r.Replacement).Validate() != nil:
		wrong.say("sweep.runbook.replacement", "%q: must be one of %v", r.Replacement, harness.Replacements())
	}
}
