package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// brokenNode returns the first node with a problem, or nil, and a sentence opening that says when the problem was observed.
func (d *drill) brokenNode(has func(harness.NodeView) bool) (_ *harness.NodeView, when string) {
	for _, view := range d.Nodes {
		n := lists.Find(view.Nodes, has)
		if n != nil && view.AfterReboot {
			return n, "After a reboot,"
		} else if n != nil {
			return n, "etcd is back, but"
		}
	}
	return nil, ""
}

// mentionsFile matches a path in the exit message of a component.
var mentionsFile = lazyregexp.New(`(/[\w.-]+){3,}`)

// changerOf returns the last line that changed a file on a host, or nil.
func (d *drill) changerOf(host, file string) *line {
	return lastOf(d.on(host), all(changes, mentions(path.Base(file))))
}

// manifestEditor returns the line that last changed the text of a component's manifest, or nil.
func (d *drill) manifestEditor(host, component string) *line {
	return d.editor(last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && strings.Contains(path.Base(e.Name), component) && e.Change != harness.ChangeRemoved && len(e.Added)+len(e.Removed) > 0
	}), all(edits, mentions(component)))
}

// componentExits detects a component whose exits can be traced to a line.
func componentExits(d *drill) *mistake {
	n, when := d.brokenNode(func(n harness.NodeView) bool { return len(n.Down) > 0 && n.Down[0].LastWords != "" })
	if n == nil {
		return nil
	}
	c := n.Down[0]
	m := &mistake{
		text: fmt.Sprintf("%s %s on %s keeps exiting: %s.", when, c.Name, n.Host, strings.TrimSuffix(c.LastWords, ".")),
		line: d.manifestEditor(n.Host, c.Name),
	}
	if file := mentionsFile.FindString(c.LastWords); file != "" {
		m.line = cmp.Or(d.changerOf(n.Host, file), m.line)
	}
	if m.line == nil {
		return noDiagnosis
	}
	return m
}

func apiServerNotReady(d *drill) *mistake {
	n, when := d.brokenNode(func(n harness.NodeView) bool { return n.APIServer != "" })
	if n == nil {
		return nil
	}
	l := d.manifestEditor(n.Host, "kube-apiserver")
	if l == nil {
		return noDiagnosis
	}
	return &mistake{text: fmt.Sprintf("%s kube-apiserver on %s %s.", when, n.Host, n.APIServer), line: l}
}

// tokensRefused names the line that changed a flag of service accounts, or else their keys, or else the API server's manifest.
func tokensRefused(d *drill) *mistake {
	n, when := d.brokenNode(func(n harness.NodeView) bool { return n.RefusesToken })
	if n == nil {
		return nil
	}
	return &mistake{
		text:   fmt.Sprintf("%s kube-apiserver on %s rejects service account tokens issued before the disaster, so running Pods are locked out.", when, n.Host),
		remedy: "Keep sa.key, sa.pub, --service-account-issuer and --api-audiences. If you change any of them, pass the old value too.",
		line:   cmp.Or(d.addedBy(n.Host, "service-account"), d.changerOf(n.Host, "sa.pub"), d.changerOf(n.Host, "sa.key"), d.manifestEditor(n.Host, "kube-apiserver")),
	}
}

func nodeNotReady(d *drill) *mistake {
	n, when := d.brokenNode(func(n harness.NodeView) bool { return n.Node != "" })
	if n == nil {
		return nil
	}
	return &mistake{
		text:   fmt.Sprintf("%s the node %s %s.", when, n.Host, n.Node),
		remedy: "Check the address in kubelet.conf and in the manifests' probes. A kubelet registers its node only when it starts.",
		line:   d.changerOf(n.Host, "kubelet.conf"),
	}
}

// missingInContainer matches the error of runc, which crictl quotes once more.
var missingInContainer = lazyregexp.New(`container process: exec: \\?"([^"\\]+)\\?": (executable file not found|stat )`)

func notInImage(d *drill) *mistake {
	if d.failure == nil {
		return nil
	}
	found := missingInContainer.FindStringSubmatch(d.violated("procedure-completed").Detail) // the failure's own output is clipped
	if found == nil {
		return nil
	}
	return &mistake{
		text:   fmt.Sprintf("The command runs in a container, and its image has no %s.", found[1]),
		remedy: "Run the command on the node. Recent etcd images contain only etcd's binaries, and a container sees only the paths that it mounts.",
		line:   cmp.Or(d.runnerInContainer(found[1]), d.failure.line),
	}
}
