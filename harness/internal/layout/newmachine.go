package layout

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// newMachineFor returns a machine that has the files of a lost host, but its own name and address, as configuration management
// would set it up. The other hosts' files still name the lost host.
func (c *Cluster) newMachineFor(lost Member) (Member, error) {
	n := &node{cluster: c, files: map[string]File{}}
	renamed := c.nameNewMachine(&n.Member, lost)
	var files []File
	for _, f := range lost.Files {
		if !f.isBinary() && f.RestIn == "" {
			f.Content = []byte(renamed.applyTo(string(f.Content)))
		}
		files = append(files, f)
		n.files[f.Path] = f
	}

	given := c.given
	ofHost := given.Hosts[lost.Hostname]
	ofHost.DockerStart = renamed.applyTo(ofHost.DockerStart)
	given.DockerStart = renamed.applyTo(given.DockerStart)
	given.Hosts = maps.Clone(given.Hosts)
	if given.Hosts != nil {
		given.Hosts[n.Hostname] = ofHost
	}
	if err := n.read(given); err != nil {
		return Member{}, cannotRename(lost, err)
	}
	for _, url := range []string{n.PeerURL, n.ClientURL} {
		if host, _ := hostAndPort(url); renamed[host] != "" {
			return Member{}, cannotRename(lost, fmt.Errorf("etcd would still advertise %s", url))
		}
	}

	m := n.Member
	m.Files = files
	m.Dirs = lost.Dirs
	m.MountPoints = lost.MountPoints // Files lacks /etc/fstab and the mount units
	m.StandIns = lost.StandIns
	m.Services = lost.Services
	m.Idle = lost.Idle
	m.Job = renamed.applyToJob(lost.Job)
	m.Components = lost.Components
	m.Certificates = lost.Certificates
	m.Readable = lost.Readable
	if m.Container != nil {
		m.Container.EmptyReplacement = lost.Container.EmptyReplacement
	}
	return m, nil
}

func cannotRename(lost Member, why error) error {
	return hint.Add(fmt.Errorf("cannot adapt the files of %s to a machine with another name and address: %w", lost.Hostname, why),
		"write the host's name or address literally in etcd's settings, or choose another replacement")
}

// nameNewMachine gives m the names and the address of a lost host's replacement, and returns them by the lost host's. A host that
// has the drill's own name, such as m3, is followed by the next number. Other names get a suffix.
func (c *Cluster) nameNewMachine(m *Member, lost Member) renaming {
	for number := len(c.Members) + 1; m.Host == "" || c.HostNamed(m.Host) != ""; number++ {
		m.Host = harness.HostName(number)
	}
	rename := func(name string) string {
		label, _, _ := strings.Cut(name, ".")
		if label == lost.Host {
			return m.Host + name[len(label):]
		}
		return label + "-new" + name[len(label):]
	}

	m.Hostname = rename(lost.Hostname)
	m.System = lost.System
	m.Login = lost.Login
	renamed := renaming{lost.Name: m.Hostname, lost.Hostname: m.Hostname}
	for _, alias := range lost.Aliases {
		renamed[alias] = rename(alias)
		m.Aliases = append(m.Aliases, renamed[alias])
	}
	if lost.Address.IsValid() {
		m.Address = c.freeAddressAfter(lost.Address)
		renamed[lost.Address.String()] = m.Address.String()
	}
	return renamed
}

// freeAddressAfter returns the next address that the cluster does not use. It is usually in the same subnet, which firewall rules
// may name.
func (c *Cluster) freeAddressAfter(address netip.Addr) netip.Addr {
	for c.HostNamed(address.String()) != "" || c.Serves(address.String()) {
		address = address.Next()
	}
	return address
}

// renaming has the new names and the new address of a host, by the old ones.
type renaming map[string]string

var (
	nameOrAddress = lazyregexp.New(`[\w.-]+`)
	// beforeMemberName matches the start of a line up to the value of etcd's setting "name".
	beforeMemberName = lazyregexp.New(`(--name[= ]|ETCD_NAME["']?[=:] *|^name: *)["']?$`)
)

// applyTo replaces the old names and the old address in a text. Paths stay as they are.
func (r renaming) applyTo(text string) string {
	var result strings.Builder
	for line := range strings.Lines(text) {
		copied := 0
		for _, at := range nameOrAddress.FindAllStringIndex(line, -1) {
			word := line[at[0]:at[1]]
			if r[word] != "" && namesHost(line[:at[0]], word, line[at[1]:]) {
				result.WriteString(line[copied:at[0]] + r[word])
				copied = at[1]
			}
		}
		result.WriteString(line[copied:])
	}
	return result.String()
}

// applyToJob returns a copy of a host's backup job, with the new names in its cron entries.
func (r renaming) applyToJob(job *HostJob) *HostJob {
	if job == nil {
		return nil
	}
	renamed := *job
	renamed.Entries = slices.Clone(job.Entries)
	for i, entry := range job.Entries {
		renamed.Entries[i].Command = r.applyTo(entry.Command)
	}
	return &renamed
}

// namesHost reports whether a word that is one of a host's names stands for the host. A name without a digit, such as "etcd", may
// also be an ordinary word, so it counts only in a URL, and as the name of a member.
func namesHost(before, word, after string) bool {
	switch {
	case strings.HasSuffix(before, "://"), strings.HasPrefix(after, "=http"):
		return true
	case strings.HasSuffix(before, "/"), strings.HasPrefix(after, "/"):
		return false
	}
	return strings.ContainsAny(word, "0123456789") || beforeMemberName.MatchString(before)
}
