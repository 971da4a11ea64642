package policy_test

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

//go:embed schema.json
var sweepSchema []byte

// whole is a result with every key in it.
func whole(t testing.TB) policy.Result {
	r := head(t)
	r.RunbookSHA256 = strings.Repeat("0f", 32)
	r.Image, r.EtcdBin, r.EtcdArgs = "etcd:3.5", "/opt/etcd", []string{"--quota-backend-bytes=8589934592"}
	r.Machine = reports.Machine{CPUs: 2, Model: "A Processor", Memory: 8 << 30, OS: "linux/amd64", Kernel: "6.1.0", Disk: "ext4"}
	r.Policy.Store, r.Policy.Endpoint = "s3://bucket/prefix", "http://127.0.0.1:9000"
	r.Sweep.Runs, r.Sweep.Writers, r.Sweep.Rate = 20, 3, 50
	r.OwnData = &policy.OwnData{Name: "monday.db", Bytes: 16 << 20, SHA256: r.RunbookSHA256}
	r.DiskSpeed = &reports.DiskSpeed{Write: 300 << 20, Fsync: 900, OfHosts: true}
	r.Sweep.Members = []int{3, 1}
	var runs []policy.Run
	for n := 1; n <= 20; n++ {
		for _, p := range r.Sweep.Points() {
			if p.Members == 1 && p.Size > 64<<20 {
				continue // no line through two sizes
			}
			runs = append(runs, good(p, n))
		}
	}
	runs[3].Verdict, runs[3].Failed = harness.Violated, []string{"no-alarms"}
	runs[2].Schedule = schedule(day, week)
	runs[4].Unfit = []string{"busy"}
	runs[7].Recovered, runs[7].Unrecovered = 0, 140_000
	runs[8].Backups[0].Completed, runs[8].Backups[0].UnderWay, runs[8].Backups[0].Problem = false, 70, "the host was lost"
	runs[5].Drill, runs[5].Directory = "d1", "runs/d1"
	runs[6].Broke, runs[6].Loss = "no disk", nil
	return r.Assemble(runs)
}

func encoded(t testing.TB, r policy.Result) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := r.Encode(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestResultsAreReadAsTheyWereWritten(t *testing.T) {
	for name, r := range map[string]policy.Result{"whole": whole(t), "begun": head(t).Assemble(nil)} {
		got, err := policy.Decode(encoded(t, r))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if diff := cmp.Diff(r, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
		// What follows from runs follows from them again.
		if diff := cmp.Diff(r, got.Assemble(got.Runs)); diff != "" {
			t.Errorf("%s, counted again: %s", name, diff)
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	text := string(encoded(t, whole(t)))
	for name, c := range map[string]struct{ old, new, says string }{
		"another schema":    {`"schema": 1`, `"schema": 2`, "the schema version is 2, but this firedrill reads version 1"},
		"another kind":      {`"kind": "policy"`, `"kind": "drill"`, "not the result of a policy sweep"},
		"a plan of nothing": {`"interval": "24h"`, `"interval": "0s"`, "policy.interval"},
		"a bad verdict":     {`"verdict": "held"`, `"verdict": "passed"`, "not one of inconclusive"},
		"a loss below 0":    {`"lost_writes": 100,`, `"lost_writes": -100,`, "the data loss is negative"},
		"a time below 0":    {`"took_ms": 20000`, `"took_ms": -1`, "is negative"},
		"a backup below 0":  {`"upload_ms": `, `"upload_ms": -`, "a measurement of backup b1 is negative"},
		"one under way":     {`"under_way_ms": 70`, `"under_way_ms": -70`, "a measurement of backup b1 is negative"},
		"a host below 0":    {`"restore_ms": `, `"restore_ms": -`, "a duration on host m1 is negative"},
		"half of it":        {text[len(text)/2:], "", "unexpected end"},
		"text for a number": {`"planned_runs": `, `"planned_runs": "x`, "read a sweep"},
	} {
		doctored := strings.Replace(text, c.old, c.new, 1)
		if doctored == text {
			t.Fatalf("%s: the result does not hold %s", name, c.old)
		}
		if _, err := policy.Decode([]byte(doctored)); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", name, err, c.says)
		}
	}
	if _, err := policy.Decode([]byte(`{"schema":1,"drill":"d1"}`)); !errors.Is(err, policy.ErrOther) {
		t.Errorf("a drill's report: %v", err)
	}
	for _, line := range []string{``, `{}`, `[]`, `{"procedure":"x","size_bytes":1,"number":0}`, `{"procedure":"x","size_bytes":1,"number":1,"phases_ms":{"upload":-1}}`} {
		if r, err := policy.DecodeRun([]byte(line)); err == nil {
			t.Errorf("%s is the run %+v", line, r)
		}
	}
}

// A run of an older firedrill, which told of no backup but the restored one and of no
// host, is read, and its lack is no 0 of anything.
func TestOlderRunsAreRead(t *testing.T) {
	r := head(t)
	runs := all(r)
	for i := range runs {
		line, err := json.Marshal(runs[i])
		if err != nil {
			t.Fatal(err)
		}
		var keys map[string]json.RawMessage
		if err := json.Unmarshal(line, &keys); err != nil {
			t.Fatal(err)
		}
		delete(keys, "backups")
		delete(keys, "hosts")
		if line, err = json.Marshal(keys); err != nil {
			t.Fatal(err)
		}
		if runs[i], err = policy.DecodeRun(line); err != nil {
			t.Fatal(err)
		}
	}
	r, err := policy.Decode(encoded(t, r.Assemble(runs)))
	if err != nil {
		t.Fatal(err)
	}
	if got := target(t, r, policy.TargetRPO); got.Verdict != harness.Inconclusive || got.Worst != 0 || len(r.Alternatives) != 0 {
		t.Errorf("%+v, %+v", got, r.Alternatives)
	}
}

func compiled(t *testing.T) *jsonschema.Schema {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(sweepSchema))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("sweep.json", document); err != nil {
		t.Fatal(err)
	}
	return c.MustCompile("sweep.json")
}

func TestResultsFollowTheSchema(t *testing.T) {
	schema := compiled(t)
	for name, r := range map[string]policy.Result{"whole": whole(t), "begun": head(t).Assemble(nil)} {
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(encoded(t, r)))
		if err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(value); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// No text makes the reader panic, and what it takes can be counted and written.
func FuzzDecode(f *testing.F) {
	f.Add(encoded(f, head(f).Assemble(all(head(f))[:3])))
	f.Add([]byte(`{"kind":"policy","schema":1}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := policy.Decode(text)
		if err != nil {
			return
		}
		again, err := policy.Decode(encoded(t, r.Assemble(r.Runs)))
		if err != nil {
			t.Fatal(err)
		}
		if again.Verdict() != r.Assemble(r.Runs).Verdict() {
			t.Errorf("%s and %s", again.Verdict(), r.Verdict())
		}
	})
}
