package calls

import (
	"maps"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// readInventories returns the playbook's variables, and those of all files that may be inventories in the INI format.
func (p *playbook) readInventories() variables {
	all := maps.Clone(p.variables)
	for _, f := range p.reader.start.Files.Files {
		if base := path.Base(f.Name); base == "hosts" || base == "inventory" || path.Ext(base) == ".ini" {
			_, content := p.reader.find(path.Join(p.reader.start.Dir, f.Name))
			all.defineInventory(string(content))
		}
	}
	all.override(p.reader.start.Args)
	return all
}

// defineInventory reads the [GROUP:vars] sections. A variable of a single host is Unknown.
func (v variables) defineInventory(inventory string) {
	inVariables := false
	for line := range strings.Lines(inventory) {
		switch line = strings.TrimSpace(line); {
		case line == "", line[0] == '#', line[0] == ';':
		case line[0] == '[':
			inVariables = strings.Contains(line, ":vars]")
		case inVariables:
			name, value, _ := strings.Cut(line, "=")
			v.set(strings.TrimSpace(name), strings.Trim(value, " \t\"'"))
		default:
			for _, word := range strings.Fields(line)[1:] {
				if name, _, isVariable := strings.Cut(word, "="); isVariable {
					v[name] = shellscan.Unknown
				}
			}
		}
	}
}
