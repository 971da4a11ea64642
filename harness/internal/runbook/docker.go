package runbook

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// runsContainer matches `docker run` in a non-shell program, including as an argument list.
	runsContainer = lazyregexp.New(`\bdocker["', ]+run\b`)
	// taggedEtcd matches an image of etcd in any text, such as a Compose file that the runbook writes.
	taggedEtcd = lazyregexp.New(`\b[a-z0-9][\w./:-]*etcd:(v?3\.[\w.-]*\w|latest)`)
)

// UseDocker gives the hosts Docker if the runbook creates a container on them, and adds the images that it names.
func (r *Runbook) UseDocker(c *layout.Cluster) {
	start := r.start()
	start.Values = r.Options.Env
	found := r.Kind.calls(start, c)
	found.UseDocker(c)
	code := r.Kind.code(r.Source)
	if found.IsUnread && runsContainer.MatchString(code) {
		c.UseDocker()
	}
	if c.Dockerd != nil {
		c.UseDocker(taggedEtcd.FindAllString(code+" "+strings.Join(r.Options.Args, " "), -1)...)
	}
}
