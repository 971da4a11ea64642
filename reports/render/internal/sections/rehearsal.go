package sections

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Rehearsal returns the sections of a rehearsal: the snapshot, the times, the hosts, the keys and the findings.
func Rehearsal(r reports.Rehearsal) Result {
	facts := Section{Facts: append(rehearsalWarnings(r), rehearsalFacts(r)...)}
	result := rehearsalHeader(r)
	result.Sections = slices.Concat([]Section{facts}, rehearsalDetails(r), []Section{rehearsalNotes(r)})
	return result
}

// RehearsalOnScreen returns the sections of Rehearsal for text that ends with its header, so the most important come last.
func RehearsalOnScreen(r reports.Rehearsal) Result {
	result := rehearsalHeader(r)
	result.Sentence = rehearsalSentence(r)
	result.Sections = append(rehearsalDetails(r), Section{Facts: rehearsalFacts(r)}, rehearsalNotes(r), Section{Warnings: rehearsalWarnings(r)})
	return result
}

// HeldRehearsal is like RehearsalOnScreen, but only counts the checks that passed, and omits the hosts and the keys. It keeps all
// notes and warnings.
func HeldRehearsal(r reports.Rehearsal) Result {
	isDetail := func(f Fact) bool { return f.Name == "sha256" || f.Name == "times" }
	facts := slices.DeleteFunc(rehearsalFacts(r), isDetail)
	if contentAge(r) == "" { // a fresh copy of an old backup passes the check of its age
		facts = append(facts, Fact{"content", "its age is unknown, because it has no readable Kubernetes Lease"})
	}
	for _, f := range r.Findings {
		if f.Check == "snapshot-whole" { // it also passes without a checksum, with --skip-hash-check
			facts = append(facts, Fact{"integrity", f.Detail})
		}
	}

	result := rehearsalHeader(r)
	result.Sentence = rehearsalSentence(r)
	result.Sections = append(findingsOf(r.Findings, false, Screen, nil),
		objectsNotRead(r.Kubernetes), Section{Facts: append(facts, rehearsalNotes(r).Facts...)}, Section{Warnings: rehearsalWarnings(r)})
	return result
}

func rehearsalDetails(r reports.Rehearsal) []Section {
	tables := []Section{rehearsedHosts(r), objectsNotRead(r.Kubernetes)}
	return append(tables, findingsOf(r.Findings, false, Text, nil)...)
}

func rehearsalNotes(r reports.Rehearsal) Section {
	notes := Section{Verbatim: explainCommand(decisiveFinding(r.Verdict, r.Findings, false))}
	for _, note := range r.Notes {
		notes.addFact("note", note)
	}
	return notes
}

func rehearsalHeader(r reports.Rehearsal) Result {
	return Result{
		Verdict: r.Verdict.Word(), Tone: r.Verdict.String(), Title: snapshotName(r), Because: decisive(r.Verdict, r.Findings, false),
		Setting: fmt.Sprintf("on %s, etcd %s, %s", r.Runtime, orUnknown(r.EtcdVersion), words.Count(r.Members, "member")),
	}
}

func rehearsalWarnings(r reports.Rehearsal) []Fact {
	if !r.OnlyEvents {
		return nil
	}
	return []Fact{{"warning", "the snapshot contains only Kubernetes Events: also rehearse the backup of the main etcd cluster"}}
}

func rehearsalFacts(r reports.Rehearsal) []Fact {
	var facts Section
	facts.addFact("file", snapshotFile(r))
	facts.addFact("sha256", r.Source.SHA256)
	facts.addFact("contains", snapshotContent(r))
	facts.addFact("content", contentAge(r))
	facts.addFact("recovered", recoveredAfter(r.Phases.Recovered))
	facts.addFact("times", rehearsedTimes(r.Phases))
	return facts.Facts
}

// snapshotName returns the path or URL of the snapshot.
func snapshotName(r reports.Rehearsal) string {
	where := r.Source.Location
	if r.Source.Object == "" {
		return where
	}
	folder := where[:strings.LastIndexAny(where, "/:")+1] // the root of a remote of rclone ends in a colon
	if prefix, isPattern := strings.CutSuffix(where[len(folder):], "*"); (isPattern && strings.HasPrefix(r.Source.Object, prefix)) || strings.HasSuffix(where, ":") {
		return folder + r.Source.Object
	}
	return strings.TrimRight(where, "/") + "/" + r.Source.Object
}

func snapshotFile(r reports.Rehearsal) string {
	var parts []string
	if r.Source.Bytes > 0 {
		parts = append(parts, sizeCell(r.Source.Bytes))
	}
	if r.Source.Packed != "" {
		parts = append(parts, "extracted from "+words.And(strings.Split(r.Source.Packed, ", ")))
	}
	if r.Source.Taken != nil {
		parts = append(parts, "last modified "+aged(r.Started.Sub(*r.Source.Taken), "ago")+", at "+r.Source.Taken.Format("2006-01-02 15:04:05 MST"))
	}
	return strings.Join(parts, ", ")
}

func snapshotContent(r reports.Rehearsal) string {
	f := r.Snapshot
	if f == nil {
		return ""
	}
	text := fmt.Sprintf("revision %d", f.Revision)
	if f.Compacted > 0 {
		text += fmt.Sprintf(", compacted at %d", f.Compacted)
	}
	if r.Keys != nil {
		text += ", " + words.Count(*r.Keys, "key")
	}
	if f.Leases > 0 {
		text += ", " + words.Count(f.Leases, "lease")
	}
	if f.Auth {
		text += ", with authentication"
	}
	if f.ClusterVersion != "" {
		text += "; etcd " + f.ClusterVersion
	}
	if len(f.TakenOf) > 0 {
		text += "; taken from a cluster with members " + strings.Join(f.TakenOf, ", ")
	}
	return text
}

// contentAge returns "" unless the snapshot has Leases of Kubernetes.
func contentAge(r reports.Rehearsal) string {
	if r.Snapshot == nil || r.Snapshot.Renewed == nil {
		return ""
	}
	renewed := *r.Snapshot.Renewed
	return "Kubernetes last renewed a Lease " + aged(r.Started.Sub(renewed), "ago") + ", at " + renewed.Format("2006-01-02 15:04:05 MST")
}

// aged formats an age, followed by a word such as "ago".
func aged(age time.Duration, word string) string {
	if age <= -time.Second { // times of files may be rounded
		return "in the future"
	}
	return words.Roughly(max(age, 0)) + " " + word
}

func recoveredAfter(ms int64) string {
	if ms == 0 {
		return "could not confirm that all members serve the same data"
	}
	return human(ms) + " after the fetch began: all members serve the same data"
}

func rehearsedTimes(p reports.RehearsalPhases) string {
	var parts []string
	for _, part := range []struct {
		name string
		ms   int64
	}{
		{"fetch", p.Fetch}, {"verify", p.Verify}, {"restore", p.Restore}, {"first write", p.FirstAck}, {"page check", p.Pages}, {"key count", p.Census},
		{"member loss", p.MemberLoss},
	} {
		if part.ms > 0 {
			parts = append(parts, part.name+" "+human(part.ms))
		}
	}
	return strings.Join(parts, ", ")
}

func rehearsedHosts(r reports.Rehearsal) Section {
	t := Section{
		Title: "Hosts", Columns: []Column{{"host", HeadingCell}, {"restored in", NumberCell}, {"responded after", NumberCell}, {"hashed in", NumberCell},
			{"hash", WordCell}, {"problem", TextCell}},
	}
	for _, h := range r.Hosts {
		t.AddRow(h.Host, cell(h.Restore), cell(h.Up), cell(h.HashKV), h.Hash, h.Problem)
	}
	return t.compact()
}

// objectsNotRead lists the resources of which the API server did not return every object.
func objectsNotRead(k *reports.RehearsedKubernetes) Section {
	t := Section{
		Title: "Objects that were not read", Columns: []Column{{"resource", HeadingCell}, {"readable", NumberCell}, {"unreadable", NumberCell},
			{"not tested", NumberCell}, {"reason", TextCell}},
	}
	if k == nil {
		return t
	}
	for _, r := range k.Resources {
		if r.Unreadable+r.NotTried > 0 {
			t.AddRow(r.Resource, words.Number(r.Readable), words.Number(r.Unreadable), words.Number(r.NotTried), r.Reason)
		}
	}
	return t
}
