package plain

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// HostSettings returns none, because the hosts have neither units nor users.
func (*Provider) HostSettings(context.Context, []harness.Host) map[string]harness.HostSettings {
	return map[string]harness.HostSettings{}
}

// RecordComponents does nothing, because the hosts run only etcd.
func (*Provider) RecordComponents(context.Context, []harness.Host) error { return nil }

// InspectCopies does nothing, because the hosts have no copies.
func (*Provider) InspectCopies(context.Context, []harness.KeptBackup) {}

// TryBackup runs the backup job once more.
func (p *Provider) TryBackup(ctx context.Context, hosts []harness.Host, _ string) (*harness.Backup, error) {
	return p.site.Backups.Try(ctx, hosts)
}

// Journal returns "", because the agent logs only etcd's own lines.
func (*Provider) Journal(context.Context, string, int) string { return "" }

// SettingsFile returns the path of the manifest.
func (*Provider) SettingsFile(string) string { return harness.ManifestPath }

// FindScript lists every file outside the system's directories.
func (*Provider) FindScript() string {
	return `for d in /*; do case "$d" in
/proc|/sys|/dev|/run|/usr|/bin|/sbin|/lib*|/boot) ;;
*) find "$d" -type f ;;
esac; done`
}

// Workstation returns site.ErrNoWorkstation.
func (*Provider) Workstation(context.Context) (realhost.Host, error) {
	return nil, site.ErrNoWorkstation
}

// StartObstacles returns nil, because these hosts have neither units nor health checks.
func (*Provider) StartObstacles(context.Context, harness.Host) []string { return nil }
