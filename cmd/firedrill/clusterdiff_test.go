package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

func TestRunbooksAreNamedUntilTheyAreRegenerated(t *testing.T) {
	g := gomega.NewWithT(t)
	dir := t.TempDir()
	g.Expect(os.CopyFS(filepath.Join(dir, "cluster"), os.DirFS("testdata/drift"))).To(gomega.Succeed())
	t.Chdir(dir)
	write := func(name, text string) { g.Expect(os.WriteFile(name, []byte(text), 0o600)).To(gomega.Succeed()) }
	generate := func(settings string) startersByFile {
		write("cluster/cluster.yaml", "passwords: {root: made-up}\n"+settings)
		all, err := generateStarters("./cluster")
		g.Expect(err).NotTo(gomega.HaveOccurred())
		return all
	}

	o := diffOptions{diff: drill.DiffOptions{Dir: "./cluster"}, plan: planfile.Plan{Path: planfile.Name}}
	add := func(disaster, file, script string) {
		write(file, script)
		o.plan.Disasters = append(o.plan.Disasters, planfile.Disaster{Name: disaster, Settings: planfile.Settings{"runbook": {Values: []string{file}}}})
	}
	before := generate("")
	add("data-lost", "edited.sh", before["restore.sh"].Script+"echo mine\n")
	add("quota-exceeded", "plain.sh", before["free-quota.sh"].Script)
	add("disk-full", "own.sh", "true\n")
	write("edited.sh.old", "")
	g.Expect(reviewRunbooks(o, before, before, false)).To(gomega.BeZero())

	after := generate("system: {tools: [/opt/bin/etcdctl, /opt/bin/etcdutl]}")
	g.Expect(reviewRunbooks(o, before, after, true).text).To(gomega.MatchRegexp(
		`(?s)mv edited.sh edited.sh.old.old && firedrill runbook new data-lost edited.sh .*rm plain.sh && .*by hand.*own.sh`))
	write("plain.sh", after["free-quota.sh"].Script)
	g.Expect(reviewRunbooks(o, after, after, false).outdated).To(gomega.ConsistOf("edited.sh"))

	unfit := generate("system: {tools: [/opt/bin/etcdctl]}")
	g.Expect(reviewRunbooks(o, after, unfit, true).text).To(gomega.MatchRegexp(`edited.sh: .*db-1 has no etcdutl`))
}

func TestEveryStarterIsRecognized(t *testing.T) {
	g := gomega.NewWithT(t)
	for _, cluster := range builtInClusters {
		all, err := generateStarters(cluster)
		g.Expect(err).NotTo(gomega.HaveOccurred())
		g.Expect(all).To(gomega.HaveLen(4))
		for file, runbook := range all {
			template, facts := factsOfStarter(runbook.Script)
			g.Expect(template).To(gomega.Equal(file))
			g.Expect(facts).To(gomega.ContainElement(gomega.HavePrefix("hosts=(")), "%s for %s", file, cluster)
		}
	}
}
