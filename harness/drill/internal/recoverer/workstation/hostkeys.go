package workstation

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// hostKey is a TLS key that the drill puts on a member's host.
type hostKey struct{ host, path string }

// hostKeyNamed finds a key on the hosts with the same base name as the project file name. If several hosts have one, it prefers
// the host named in the file's directory path, and otherwise the first.
func hostKeyNamed(members []layout.Member, name string) (key hostKey, found bool) {
	dirs := strings.Split(path.Dir(name), "/")
	for _, m := range members {
		paths := []string{m.TLS.Key, m.TLS.PeerKey}
		if m.TLS.CA != "" {
			paths = append(paths, site.AuthorityKey(m.TLS.CA))
		}
		for _, client := range m.Clients {
			paths = append(paths, client.ClientKey)
		}
		at := slices.IndexFunc(paths, func(p string) bool { return path.Base(p) == path.Base(name) })
		isNamed := slices.ContainsFunc(m.Names(), func(host string) bool { return slices.Contains(dirs, host) })
		if at >= 0 && (!found || isNamed) {
			key = hostKey{m.Host, paths[at]}
			found = true
		}
	}
	return key, found
}

// copyHostKeys returns replacements for the project's keys that come without a certificate. Each is a copy of the hosts' key
// with the same name, because no other key matches the certificate on that host.
func (r *runner) copyHostKeys(ctx context.Context) (standIns []layout.File, err error) {
	for _, name := range r.runbook.Files.KeysWithoutCertificate() {
		key, found := hostKeyNamed(r.workstation.layout.Members, name)
		if !found {
			continue
		}
		h, err := r.workstation.machine(ctx, key.host)
		if err != nil {
			return nil, err
		}
		content, err := output(ctx, h, "sh", "-c", `[ ! -e "$0" ] || cat "$0"`, key.path) // an earlier recovery may have removed it
		if err != nil {
			return nil, err
		}
		if content != "" {
			standIns = append(standIns, layout.File{Path: path.Join(runbookDir, name), Mode: 0o600, Content: []byte(content)})
		}
	}
	return standIns, nil
}
