package clusterimport

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ownSettings returns the keys of a host's entry in cluster.yaml that the user may have set, because the baseline does not
// have their values.
func (c *comparison) ownSettings(h layout.DirectoryHost) (keys []string) {
	entry, err := c.entryOf(h.Member.Hostname)
	if err != nil {
		return []string{"keys"}
	}

	base := c.base.Hosts[h.Member.Hostname]
	user, sshHost, _ := splitDestination(base.Destination)
	for key, isOwn := range map[string]bool{
		"aliases":   len(without(without(entry.Aliases, base.Aliases), items(sshHost))) > 0,
		"ssh-host":  entry.SSHHost != "" && entry.SSHHost != sshHost,
		"ssh-login": (entry.Login.User != "" && entry.Login.User != user) || (entry.Login.Port != "" && entry.Login.Port != fmt.Sprint(base.Port)),
	} {
		if isOwn {
			keys = append(keys, key)
		}
	}

	facts := sortedKeys(entry.Others)
	for key := range entry.System {
		facts = append(facts, "system."+key)
	}
	stated := statedFacts(c.dir, h)
	for _, key := range facts {
		if before, isRecorded := base.Facts[key]; !isRecorded || !slices.Equal(before, stated[key]) {
			keys = append(keys, key)
		}
	}
	return items(keys...)
}

// writtenEntry is a host's entry in cluster.yaml, with every key that it has.
type writtenEntry struct {
	Aliases []string
	SSHHost string                      `yaml:"ssh-host"`
	Login   struct{ User, Port string } `yaml:"ssh-login"`
	System  map[string]any
	Others  map[string]any `yaml:",inline"`
}

func (c *comparison) entryOf(hostname string) (writtenEntry, error) {
	file, err := c.dir.Settings.Whole()
	if err != nil {
		return writtenEntry{}, err
	}
	var written struct{ Hosts map[string]writtenEntry }
	err = yaml.Unmarshal(file.Content, &written)
	return written.Hosts[hostname], err
}
