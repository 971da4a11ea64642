package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestKubernetesIsShown(t *testing.T) {
	for name, r := range map[string]reports.Report{"disturbed": disturbed(), "undisturbed": withKubernetes()} {
		golden(t, "kubernetes-"+name+".txt", render.Style{}.Summary(r), render.Width)
		golden(t, "kubernetes-"+name+".md", render.Markdown(one(r)), 0)
	}
	golden(t, "kubernetes-disturbed.html", body(drillsPage(t, one(disturbed()))), 0)
}

// Drills with the same command are one row, whatever their seeds.
func TestKubernetesOfSeveralDrillsIsCompared(t *testing.T) {
	var drills []render.Outcome
	for seed, r := range []reports.Report{disturbed(), withKubernetes(), disturbed(), restored(), withKubernetes()} {
		was := r.Rerun
		r.Seed = int64(seed + 1)
		r.Rerun = strings.Replace(was, "--seed 11", "--seed "+string(rune('1'+seed)), 1)
		if seed == 4 {
			r.Rerun += " --runbook stop-controllers-first.sh"
		}
		drills = append(drills, one(reopened(t, r))...)
	}
	golden(t, "kubernetes-several.txt", render.Style{}.Table(drills), 0)
	text := render.Markdown(drills)
	from := strings.Index(text, "### Impact on Kubernetes")
	if from < 0 {
		t.Fatalf("there is no table of Kubernetes in\n%s", text)
	}
	golden(t, "kubernetes-several.md", text[from:from+strings.Index(text[from+4:], "### ")+4], 0)
	if page := drillsPage(t, drills); !strings.Contains(page, "Impact on Kubernetes") {
		t.Error("the page does not compare them")
	}
}

// Kubernetes is said to have disturbed nothing only if it could have.
func TestInactiveKubernetesIsNotShownAsSuccess(t *testing.T) {
	for name, change := range map[string]func(*reports.Kubernetes){
		"the controllers never acted": func(k *reports.Kubernetes) { k.ControllersBack = 0 },
		"no pod was ready":            func(k *reports.Kubernetes) { k.ReadyPods = 0 },
		"the record is not complete":  func(k *reports.Kubernetes) { k.Incomplete = "kube-apiserver did not start" },
	} {
		r := withKubernetes()
		change(r.Kubernetes)
		text := render.Style{}.Summary(r)
		want := "unknown"
		if r.Kubernetes.Incomplete != "" {
			want = "not observed"
		}
		if strings.Contains(text, "deleted a healthy pod") || strings.Contains(text, "none deleted") || !strings.Contains(text, want) {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}

func TestOlderReportsNameNoLeaderElection(t *testing.T) {
	r := withKubernetes()
	r.Kubernetes.LeaderElection = ""
	if text := (render.Style{}).Summary(r); strings.Contains(text, "leader election") {
		t.Error(text)
	}
}

func TestStoppedComponentsComeFirst(t *testing.T) {
	r := restored()
	r.Verdict = harness.Violated
	r.Findings = append(r.Findings, finding(harness.Promise, harness.Violated, "components-running", "the recovery left kube-apiserver stopped"))
	if text := (render.Style{}).Summary(r); !strings.HasPrefix(text, "The recovery left kube-apiserver stopped. ") {
		t.Error(text)
	}
}
