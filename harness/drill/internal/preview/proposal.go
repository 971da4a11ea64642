package preview

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// maxQuoted is how many characters of a Markdown runbook a warning quotes.
const maxQuoted = 40

// propose warns of the annotations and flags that a Markdown runbook still needs, and lists the flags.
func (r *review) propose() {
	if !r.kind.Proposes {
		return
	}
	for _, p := range r.kind.Page.Proposals {
		text := strings.Join(strings.Fields(strings.ReplaceAll(password.Mask(p.Text), "\\\n", "")), " ")
		w := reports.PlanWarning{Kind: "mark", Problem: p.Problem, Hint: p.Remedy}
		r.warn(w, "`"+words.Clip(text, maxQuoted)+"`", location.Format(r.runbook.Name, p.Line))
	}
	if err := r.kind.Page.LaterRefusal; err != nil {
		problem, advice := hint.Cut(password.Mask(err.Error()))
		r.warn(reports.PlanWarning{Kind: "mark", Problem: "a drill would reject the Markdown runbook with the proposed flags:",
			Hint: words.FirstLine(advice)}, problem, "")
	}
	proposal := &reports.PlanProposal{Required: r.runbook.Refusal != nil}
	for _, f := range r.kind.Page.Flags {
		proposal.Flags = append(proposal.Flags, reports.PlanFlag{Name: f.Name, Value: f.Argument()})
	}
	proposal.Flags = slices.Concat(proposal.Flags, r.workdirFlags(), r.backupFlags(), r.kubernetesFlags())
	r.result.Proposal = proposal
}

// workdirFlags proposes the directory in which a Markdown runbook finds its files and its Compose project, if it would start
// elsewhere.
func (r *review) workdirFlags() []reports.PlanFlag {
	const maxTries = 8
	misplaced := r.runbook.ProposedCalls(r.cluster).Misplaced
	if len(misplaced) == 0 {
		return nil
	}
	dirs := misplaced[0].Dirs
	for _, dir := range dirs[:min(len(dirs), maxTries)] {
		if len(r.runbook.ProposedCallsIn(r.cluster, dir).Misplaced) == 0 {
			return []reports.PlanFlag{{Name: "workdir", Value: dir}}
		}
	}
	return nil
}

// kubernetesFlags proposes --kubernetes if a Markdown runbook calls a program of a Kubernetes node, and the user supplies none.
func (r *review) kubernetesFlags() []reports.PlanFlag {
	if !r.cluster.HasKubelets() || r.cluster.Kubernetes != nil {
		return nil
	}
	supplied := r.knownPrograms()
	supplied.addFiles(r.cluster.Workstation.Files)
	for _, c := range r.runbook.ProposedCalls(r.cluster).Calls {
		name := c.Program()
		isOfNodes := name == "kubectl" || (c.OnHost && slices.Contains(nodePrograms, name))
		if isOfNodes && !c.Guarded && !supplied[name] && !r.dockerfileNames(name) {
			return []reports.PlanFlag{{Name: "kubernetes"}}
		}
	}
	return nil
}

// Command returns the user's command line with the proposed flags added. Passwords are replaced by the placeholder page.FillIn.
// So are the variables and the lines of input that may be secret.
func Command(rb *runbook.Runbook, typed []string, flags []reports.PlanFlag, mayBeSecret func(value string) bool) string {
	var sections, others []string
	for _, f := range flags {
		flag := "--" + f.Name
		if at := slices.Index(typed, flag); at >= 0 && f.Name == "workdir" { // it takes only one value
			typed = slices.Delete(slices.Clone(typed), at, at+2)
		}
		if f.Value != "" {
			flag += " " + words.Quote(f.Value)
		}
		if f.Name == "section" {
			sections = append(sections, flag)
		} else {
			others = append(others, flag)
		}
	}
	typed = withoutPasswords(rb, typed, mayBeSecret)
	if first := slices.Index(typed, "--section"); first >= 0 { // the proposed sections are prerequisites, so they go first
		typed = slices.Insert(typed, first, sections...)
	}
	return strings.Join(append(typed, others...), " ")
}

// withoutPasswords replaces the passwords in shell-quoted arguments by page.FillIn. It unquotes the arguments first, because a
// password may contain spaces and quotes.
func withoutPasswords(rb *runbook.Runbook, typed []string, mayBeSecret func(string) bool) []string {
	var passwords password.Masker
	for _, step := range rb.Preview().Page.Proposed {
		passwords.Learn(step.Text)
	}
	rb.Options.LearnSecrets(&passwords, "")
	rb.LearnGivenValues(&passwords, mayBeSecret)
	var ofRunbook, ofDrill []int // masked separately, so that WORD in --arg --password --arg WORD is recognised
	for i := range typed {
		if i > 0 && typed[i-1] == "--arg" {
			ofRunbook = append(ofRunbook, i)
		} else {
			ofDrill = append(ofDrill, i)
		}
	}
	typed = slices.Clone(typed)
	for _, places := range [][]int{ofRunbook, ofDrill} {
		var args []string
		for _, at := range places {
			args = append(args, unquoted(typed[at]))
		}
		for i, masked := range passwords.Args(args) {
			if masked != args[i] {
				typed[places[i]] = words.Quote(strings.ReplaceAll(masked, "***", page.FillIn))
			}
		}
	}
	return typed
}

func unquoted(word string) (text string) {
	for _, c := range shellscan.Calls(": " + word) {
		text = shellscan.Last(c.Args)
	}
	return text
}
