package render_test

import (
	"bytes"
	"encoding/xml"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func goodRehearsal() reports.Rehearsal {
	taken, age, keys := time.Date(2026, 1, 2, 2, 4, 5, 0, time.UTC), int64(3600), int64(1184)
	r := reports.Rehearsal{
		Schema: 1, Kind: reports.RehearsalKind, ID: "0a1b2c3d", Started: taken.Add(time.Hour), Firedrill: "v0", Runtime: "process", EtcdVersion: "3.7.3", Members: 3, Verdict: harness.Held,
		Source:   reports.RehearsedSource{Location: "s3://backups/etcd", Object: "nightly/new.db", Bytes: 1_100_000_032, SHA256: strings.Repeat("0a", 32), Taken: &taken, Age: &age},
		Snapshot: &reports.RehearsedFile{Revision: 20_011, Compacted: 19_000, StorageVersion: "3.6.0", ClusterVersion: "3.6.5", Leases: 1, TakenOf: []string{"etcd-0", "etcd-1", "etcd-2"}},
		Phases:   reports.RehearsalPhases{Fetch: 900, Hosts: 500, Restore: 3200, FirstAck: 4100, Serving: 4800, Recovered: 5700, Census: 3900, MemberLoss: 1400, Total: 11_200},
		Cluster:  "cdf818194e3a8c32", Keys: &keys,
		Census: &reports.Census{Keys: 1184, Bytes: 900_000_000, Prefixes: []reports.CensusRow{
			{Prefix: "", Keys: 2, Bytes: 40}, {Prefix: "/registry/", Others: 31, Keys: 112, Bytes: 90_000}, {Prefix: "/registry/pods/", Keys: 770, Bytes: 899_000_000},
			{Prefix: `/registry/` + strings.Repeat("long/", 20), Keys: 300, Bytes: 909_960},
		}},
		Notes:   []string{"leases granted in the snapshot: 1; their keys go when they expire, but keys are counted, and hashes taken, at the snapshot's revision"},
		Machine: reports.Machine{CPUs: 2, OS: "linux/amd64", Memory: 1 << 34}, PeakMemory: 1 << 26,
	}
	for _, name := range []string{"m1", "m2", "m3"} {
		r.Hosts = append(r.Hosts, reports.RehearsedHost{Host: name, Place: 1, Restore: 3100, Up: 700, HashKV: 800, Version: "3.7.3", MemberID: "8e9e05c52164694d", Hash: "4ad0c1f3", Compact: 19_000, DBBytes: 1_100_000_256})
	}
	r.Findings = []harness.Finding{
		finding(harness.Promise, harness.Held, "snapshot-whole", "1100000032 bytes, and the checksum at their end is right"),
		finding(harness.Promise, harness.Held, "hashes-equal", "4ad0c1f3 at revision 20011, 3 of 3 members"),
		finding(harness.Promise, harness.Held, "young-enough", "it is 1h0m0s old, of 2026-01-02T02:04:05Z; 26h0m0s are allowed"),
	}
	return r
}

func badRehearsal() reports.Rehearsal {
	r := goodRehearsal()
	r.Source = reports.RehearsedSource{Location: "/var/backups/etcd.db.gz", Bytes: 5000, Taken: r.Source.Taken, Age: r.Source.Age}
	r.Verdict, r.Snapshot, r.Hosts, r.Keys, r.Census, r.Cluster, r.EtcdVersion = harness.Violated, nil, nil, nil, nil, "", ""
	r.Phases = reports.RehearsalPhases{Total: 20}
	r.Findings = []harness.Finding{
		finding(harness.Promise, harness.Violated, "snapshot-whole", "it is compressed by gzip, not an etcd snapshot"),
		finding(harness.Promise, harness.Inconclusive, "hashes-equal", "not tried: the file is not a whole snapshot"),
	}
	r.Notes = []string{"hint: unpack it first, and rehearse what comes out"}
	return r
}

func TestRehearsalText(t *testing.T) {
	golden(t, "rehearsal-held.txt", render.Style{}.Rehearsal(goodRehearsal()), render.Width)
	golden(t, "rehearsal-brief.txt", render.Style{Brief: true}.Rehearsal(goodRehearsal()), render.Width)
	golden(t, "rehearsal-violated.txt", render.Style{Brief: true}.Rehearsal(badRehearsal()), render.Width)
	golden(t, "rehearsal-violated.txt", render.Style{}.Rehearsal(badRehearsal()), render.Width)
	broken := goodRehearsal()
	broken.Verdict, broken.Phases.Recovered, broken.Phases.Serving = harness.Violated, 0, 0
	broken.Hosts[2] = reports.RehearsedHost{Host: "m3", Restore: 3100, Problem: "etcd does not start from what was restored: it ended 3 times, the last time it exited with status 1"}
	broken.Findings = append(broken.Findings, finding(harness.Promise, harness.Violated, "members-serve", "not every member does", "m3: etcd does not start from what was restored", `m3 logged: {"level":"fatal","msg":"no"}`))
	golden(t, "rehearsal-startless.txt", render.Style{}.Rehearsal(broken), render.Width)
}

func TestRehearsalOfKubernetesShowsTheContentsAgeAndTheUnreadObjects(t *testing.T) {
	r := goodRehearsal()
	renewed := r.Started.Add(-21 * 24 * time.Hour)
	r.Snapshot.Renewed, r.Source.Packed = &renewed, "age, gzip, tar"
	r.Kubernetes = &reports.RehearsedKubernetes{Version: "v1.36.0", Resources: []reports.RehearsedResource{
		{Resource: "pods", Readable: 770},
		{Resource: "secrets", Readable: 40, Unreadable: 3, Reason: "they cannot be decrypted"},
		{Resource: "widgets.example.com", NotTried: 12, Reason: "they need a conversion webhook"},
	}}
	golden(t, "rehearsal-kubernetes.txt", render.Style{}.Rehearsal(r), render.Width)
	var b bytes.Buffer
	if err := render.RehearsalMetrics(&b, r, nil); err != nil || !strings.Contains(b.String(), "firedrill_rehearsal_content_timestamp_seconds{") {
		t.Errorf("the metrics lack the time of the content: %v\n%s", err, &b)
	}
}

func TestRehearsalJUnit(t *testing.T) {
	var b bytes.Buffer
	if err := render.RehearsalJUnit(&b, badRehearsal(), 20*time.Millisecond, nil); err != nil {
		t.Fatal(err)
	}
	golden(t, "rehearsal-junit.xml", b.String(), 0)
	var suites struct {
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
	}
	if err := xml.Unmarshal(b.Bytes(), &suites); err != nil || suites.Failures != 2 {
		t.Errorf("%+v, %v", suites, err)
	}
	b.Reset()
	if err := render.RehearsalJUnit(&b, reports.Rehearsal{}, time.Second, errors.New("open store: no\nhint: look")); err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal(b.Bytes(), &suites); err != nil || suites.Errors != 1 || suites.Failures != 0 || !strings.Contains(b.String(), "hint: look") {
		t.Errorf("%+v, %v\n%s", suites, err, b.String())
	}
}

func TestRehearsalMetrics(t *testing.T) {
	metrics := func(r reports.Rehearsal, before string) string {
		var b bytes.Buffer
		if err := render.RehearsalMetrics(&b, r, []byte(before)); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	good := goodRehearsal()
	before := metrics(good, "")
	golden(t, "rehearsal.prom", before, 0)
	lastSuccess := regexp.MustCompile(`(?m)^firedrill_rehearsal_last_success_timestamp_seconds\{.*$`)
	held := lastSuccess.FindString(before)
	// One that did not hold remembers when one last did. Of another source nothing is taken.
	later := goodRehearsal()
	later.Started, later.Verdict = good.Started.Add(24*time.Hour), harness.Violated
	next := metrics(later, before)
	if !strings.Contains(next, `firedrill_rehearsal_success{source="s3://backups/etcd"} 0`) || held == "" || lastSuccess.FindString(next) != held {
		t.Errorf("after %q:\n%s", held, next)
	}
	later.Source.Location = "elsewhere\"\\\n"
	if other := metrics(later, before); lastSuccess.MatchString(other) {
		t.Errorf("of another source:\n%s", other)
	}
	var b bytes.Buffer
	if err := render.BrokenRehearsalMetrics(&b, good.Source.Location, later.Started, []byte(before)); err != nil {
		t.Fatal(err)
	}
	if broke := b.String(); !strings.Contains(broke, `verdict="broke"} 1`) || lastSuccess.FindString(broke) != held {
		t.Errorf("of one that broke:\n%s", broke)
	}
}
