package harness

import (
	"fmt"
	"slices"
)

// Replacement says what becomes of a host that a disaster destroys, in system containers.
type Replacement string

// The kinds of replacement.
const (
	ReplacementPrepared Replacement = "prepared" // a machine with the lost host's name, address and files; etcd is stopped
	ReplacementBooted   Replacement = "booted"   // the same, but etcd has started without data
	ReplacementEmpty    Replacement = "empty"    // a machine with the software, but without etcd's configuration, certificates or backups
	ReplacementNew      Replacement = "new"      // a prepared machine with another name and address
	ReplacementNone     Replacement = "none"     // the host stays away, and returns with its old disk after the recovery
)

// Replacements returns all kinds of replacement.
func Replacements() []Replacement {
	return []Replacement{ReplacementPrepared, ReplacementBooted, ReplacementEmpty, ReplacementNew, ReplacementNone}
}

// Validate returns an error if the name is unknown. The zero value is valid, and means the default.
func (r Replacement) Validate() error {
	if r != "" && !slices.Contains(Replacements(), r) {
		return fmt.Errorf("unknown replacement %q", r)
	}
	return nil
}

// ReplacementRecord says what became of the hosts that a disaster destroyed.
type ReplacementRecord struct {
	Kind Replacement `json:"kind"`
	// Lost are the hosts that the disaster destroyed. Hosts are the machines that took their places, in the same order.
	Lost  []string `json:"lost"`
	Hosts []string `json:"hosts,omitempty"`
	// NoContainers is true if a prepared machine has never run etcd's container, as cluster.yaml can say.
	NoContainers bool `json:"no_containers,omitempty"`
	// MissingFiles has, by host, etcd's configuration files and certificates that an empty machine still lacked at collection.
	MissingFiles map[string][]string `json:"missing_files,omitempty"`
	// MissingKubernetesFiles has the same for the keys and settings of Kubernetes, after the loss of every host. It has an entry
	// for each machine that was examined.
	MissingKubernetesFiles map[string][]string `json:"missing_kubernetes_files,omitempty"`
	// Unsaved is set if every host was lost, and neither the backups nor the recovery had etcd's certificates or its settings.
	Unsaved *UnsavedFiles `json:"unsaved,omitempty"`
}

// UnsavedFiles says what a search of all files that survived the disaster did not find.
type UnsavedFiles struct {
	Searched     []string `json:"searched"`               // buckets and directories
	Certificates bool     `json:"certificates,omitempty"` // no file has a private key
	Settings     bool     `json:"settings,omitempty"`     // no file has etcd's settings
}
