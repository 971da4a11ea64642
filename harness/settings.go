package harness

import (
	"slices"
	"strings"
)

// SettingsRecord is how the cluster was configured. It is zero in evidence of older versions.
type SettingsRecord struct {
	Before    Settings `json:"before"`             // before the disaster
	After     Settings `json:"after"`              // at collection
	Restarted Settings `json:"restarted,omitzero"` // after the post-recovery tests, when etcd has read its files again; without Auth
}

// HadProblem reports whether a host already had each of its problems before the disaster, so that the recovery is not at fault.
func (r SettingsRecord) HadProblem(h SiteHost) bool {
	const separator = "; " // see EtcdState.Problem
	old := strings.Split(r.Before.Hosts[h.Host].Problem, separator)
	isNew := func(problem string) bool { return !slices.Contains(old, problem) }
	return h.Problem != "" && !slices.ContainsFunc(strings.Split(h.Problem, separator), isNew)
}

// Settings are the settings of a cluster at one moment, each as "name=value".
type Settings struct {
	// Members has, by host, the settings that etcd was given by flags, variables or its file. They are named like its flags.
	Members map[string][]string `json:"members,omitempty"`
	// Auth has "auth=true" if authentication is enabled, "user:NAME=ROLES" and "role:NAME=PERMISSIONS"; nil means not seen.
	Auth []string `json:"auth,omitzero"`
	// Hosts has, by host, how a system container protects its etcd. Absent for other hosts, and in evidence of older versions.
	Hosts map[string]HostSettings `json:"hosts,omitempty"`
}

// HostSettings are the supervision of etcd in a system container, the access to its keys and data, and its firewall.
type HostSettings struct {
	// Supervision has "unit:KEY=VALUE" for etcd's unit, "kubelet:KEY=VALUE" for the kubelet's, and "pod:KEY=VALUE" for a
	// static Pod. KEY is spelled as in the file: "unit:Restart=no", "pod:restartPolicy=Never".
	Supervision []string     `json:"supervision,omitempty"`
	Files       []FileAccess `json:"files,omitempty"`
	// Firewall has the rules in effect, as nft prints them, each after its table and chain:
	// "ip filter INPUT: tcp dport 2379 drop".
	Firewall []string `json:"firewall,omitempty"`
	// MountPoints are those with etcd's data or its write-ahead log. Absent in evidence of older versions.
	MountPoints []string `json:"mount_points,omitempty"`
	// Problem is EtcdState.Problem, if the user's own files can cause its kind. Absent in evidence of older versions.
	Problem string `json:"problem,omitempty"`
}

// FileAccess describes the access to a private key or a data directory.
type FileAccess struct {
	Path   string       `json:"path"`
	Object EffectObject `json:"object"`
	Flag   string       `json:"flag,omitempty"` // the etcd flag that names the path, if any
	Owner  string       `json:"owner"`          // "etcd:etcd"
	Mode   string       `json:"mode"`           // "0600"
	// Readers can read the key, the database or the log through all directories above it, and Writers can change or
	// replace it. Each list has the names of users other than root, or only AllUsers.
	Readers []string `json:"readers,omitempty"`
	Writers []string `json:"writers,omitempty"`
}

// AllUsers stands for every user of a host.
const AllUsers = "*"

// NoRights is the value of a user without roles, and of a role without permissions.
const NoRights = "(none)"

// Change is a setting that is different after the recovery.
type Change struct {
	// Setting is a name in Settings or in HostSettings.Supervision, or "mode:PATH" or "owner:PATH" for a key or data, or
	// "firewall" for a rule.
	Setting  string   `json:"setting"`
	Members  []string `json:"members,omitempty"` // the hosts of the affected members; empty for users and roles, which are cluster-wide
	Before   string   `json:"before,omitempty"`  // "" if it was not set
	After    string   `json:"after,omitempty"`   // "" if it is not set
	Harm     string   `json:"harm,omitempty"`    // why the cluster is less safe; "" if it is not
	Expected bool     `json:"expected,omitempty"`
}
