package preview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// summarize adds a fact to the summary, unless it has no value.
func (r *review) summarize(name string, values ...string) {
	values = slices.DeleteFunc(slices.Clone(values), func(value string) bool { return value == "" })
	if len(values) > 0 {
		r.result.Summary = append(r.result.Summary, reports.PlanFact{Name: name, Values: values})
	}
}

func (r *review) summarizeCluster() {
	c := r.cluster
	login := c.SSHUser
	if c.SSHPort != 22 {
		login += fmt.Sprint(" on port ", c.SSHPort)
	}
	if c.Job == nil {
		login += ", newest backup at " + c.Backup
	}
	etcd := "etcd"
	if r.etcd.Version != "" {
		etcd += " " + r.etcd.Version
	}
	// A file beside the nodes' directories is usually the runbook, which is copied on its own.
	ofNodes := slices.DeleteFunc(slices.Clone(c.LeftOut), func(f userdir.Omitted) bool { return !strings.Contains(f.Name, "/") })
	r.summarize("cluster", fmt.Sprintf("%s: %s as %s on %s", c.Name, etcd, c.Members[0].Supervision(), hostnames(c.Members)),
		"ssh user "+login, notCopied(ofNodes))
	if c.Job != nil {
		hosts := slices.DeleteFunc(c.Hosts(), func(m layout.Member) bool { return m.Job == nil })
		r.summarize("backup job", fmt.Sprintf("%s on %s, with its files in %s", c.Job.Name(), hostnames(hosts), words.And(c.Job.Files)))
	}
	if c.S3 != nil {
		r.summarize("buckets", words.And(c.S3.Buckets)+", inside the drill")
	}
	r.summarizeMountPoints()
	if len(c.Others) > 0 {
		r.summarize("without etcd", hostnames(c.Others))
	}
	for _, app := range c.Applications {
		r.summarize("application", describeApplication(app))
	}
	if c.Auth != nil {
		r.summarize("authentication", logins(c.Auth))
	}
	if c.Kubernetes != nil {
		r.summarize("Kubernetes", "the hosts are Kubernetes nodes, with containerd, the kubelet, kubeadm and kubectl")
	}
	if e := c.Endpoint(); e != nil {
		r.summarize("load balancer", e.String()+", inside the drill")
	}
	r.summarizeDocker()
	r.summarize("note", slices.DeleteFunc(slices.Clone(c.Notes), r.isAboutFirstStart)...)
}

// summarizeIgnored names the parts of etcd's unit or static Pod that a drill's hosts may not apply.
func (r *review) summarizeIgnored() {
	if slices.Contains(layout.Builtins, r.cluster.Name) {
		return
	}
	var parts []string
	for _, m := range r.cluster.Members {
		parts = append(parts, m.Unenforced...)
		at := slices.IndexFunc(m.Files, func(f layout.File) bool { return f.Path == m.Manifest })
		if at < 0 || r.cluster.Kubernetes != nil {
			continue
		}
		for _, part := range staticpod.Unimitated(m.Files[at].Content, m.ReadFile) {
			parts = append(parts, part.Name)
		}
	}
	slices.Sort(parts)
	r.summarize("not enforced", slices.Compact(parts)...)
}

func hostnames(hosts []layout.Member) string {
	var names []string
	for _, m := range hosts {
		names = append(names, m.Hostname)
	}
	return words.And(names)
}

// logins says how a runbook can log in to etcd.
func logins(auth *layout.Auth) string {
	var ways []string
	if auth.ByCertificate {
		ways = append(ways, "by the certificates that the drill issues")
	}
	if len(auth.Passwords) > 0 {
		ways = append(ways, "by password as "+words.And(slices.Sorted(maps.Keys(auth.Passwords))))
	}
	return cmp.Or(words.And(ways), "the runbook cannot log in, because cluster.yaml has no passwords")
}

// isAboutFirstStart reports whether a note concerns a setting that applies only to the cluster's first start, and so cannot
// affect a runbook.
func (r *review) isAboutFirstStart(note string) bool {
	return slices.ContainsFunc(r.cluster.Members[0].Birth, func(setting string) bool { return strings.HasSuffix(note, setting) })
}

func (r *review) summarizeRunbook() {
	rb := r.runbook
	files := slices.DeleteFunc(slices.Clone(rb.Files.Files), func(f userdir.File) bool { return f.Mode.IsDir() })
	r.summarize("runbook", fmt.Sprintf("%s: %s; %s copied", rb.Name, r.kind.Runs, words.Count(len(files), "file")),
		cmp.Or(rb.Files.Note, notCopied(rb.Files.Omitted)), notRun(r.kind.Page.Omitted))
	r.summarize("installed at", rb.Installed)
	if rb.Workdir != runbook.Dir {
		r.summarize("starts in", rb.Workdir)
	}
	if strings.Contains(rb.Name, "/") {
		r.summarize("project root", rb.Files.Dir)
	}
	tlsFiles := workstation.TLSStandIns(rb, r.cluster)
	if keys := slices.DeleteFunc(rb.Files.SSHKeys(), func(name string) bool { return slices.Contains(tlsFiles, name) }); len(keys) > 0 {
		r.summarize("ssh keys", "a generated key replaces "+words.Few(keys, maxNamed, len(keys)))
	}
	if len(tlsFiles) > 0 {
		r.summarize("TLS files", "generated certificates and keys replace "+words.Few(tlsFiles, maxNamed, len(tlsFiles)))
	}
}

func notCopied(files []userdir.Omitted) string {
	if len(files) == 0 {
		return ""
	}
	var names []string
	for _, f := range files {
		names = append(names, f.Name)
	}
	return "not copied: " + words.Few(names, maxNamed, len(names))
}

func notRun(parts []page.Excerpt) string {
	if len(parts) == 0 {
		return ""
	}
	var lines []string
	for _, part := range parts {
		lines = append(lines, strconv.Itoa(part.Line))
	}
	if len(lines) == 1 {
		return "not run: the text at line " + lines[0]
	}
	return "not run: the text at lines " + words.Few(lines, maxNamed, len(lines))
}
