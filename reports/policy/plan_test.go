package policy_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// nightly is the committed example, with an interval that is compressed to 6 s.
func nightly(t testing.TB) policy.Plan {
	t.Helper()
	text, err := os.ReadFile("../../fixtures/policies/nightly.yaml")
	if err != nil {
		t.Fatal(err)
	}
	p, err := readPlan(text)
	if err != nil {
		t.Fatal(err)
	}
	p.Sweep.TimeScale = 14400
	return p
}

func TestOmittedKeysGetDocumentedDefaults(t *testing.T) {
	got, err := readPlan([]byte("policy: {interval: 30m}\nsweep: {sizes: [1GiB], procedures: [x]}\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := policy.Plan{
		Policy: policy.Policy{Name: "unnamed", Interval: policy.Duration(30 * time.Minute), Verify: policy.VerifyTrailer},
		Sweep:  policy.Sweep{Sizes: []policy.Size{1 << 30}, ValueSizes: []int{512}, Members: []int{3}, Procedures: []string{"x"}, Runs: 5, Seed: 1, TimeScale: 1},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if err := got.Validate(); err != nil {
		t.Error(err)
	}
}

func lines(err error) []string {
	if err == nil {
		return nil
	}
	return strings.Split(err.Error(), "\n")
}

// Every slip of a file is told at once, with its key.
func TestReadPlanReportsAllErrorsAtOnce(t *testing.T) {
	_, err := readPlan([]byte(`
policy:
  intervall: 30m
  interval: 30
  retention: 7
  targets: {rto: fast, rpos: 1h}
  verify: true
sweep:
  sizes: [256MiB, huge, -1]
  members: 3,5
  runs: 2.5
  time_scale: quick
  sises: [1GiB]
swep: {}
`))
	if diff := cmp.Diff([]string{
		`line 3: policy.intervall: unknown key: valid keys are name, interval, retention, store, s3-endpoint, verify, targets`,
		`line 4: policy.interval: "30" is not a duration, such as 90s, 30m, 12h or 7d`,
		`line 5: policy.retention: expected a section with nested keys`,
		`line 6: policy.targets.rto: "fast" is not a duration, such as 90s, 30m, 12h or 7d`,
		`line 6: policy.targets.rpos: unknown key: valid keys are rto, rpo`,
		`line 9: sweep.sizes: "huge" is not a size, such as 256MiB or 4GiB`,
		`line 9: sweep.sizes: "-1" is not a size, such as 256MiB or 4GiB`,
		`line 10: sweep.members: expected a list, such as [3,5]`,
		`line 11: sweep.runs: "2.5" is not a whole number`,
		`line 12: sweep.time_scale: "quick" is not a number`,
		`line 13: sweep.sises: unknown key: valid keys are sizes, value-sizes, members, procedures, repeat, seed, time-scale, within, writers, rate, preload-from, runbook`,
		`line 14: swep: unknown key: valid keys are policy, sweep`,
	}, lines(err)); diff != "" {
		t.Error(diff)
	}
	var problems policy.Problems
	if !errors.As(err, &problems) || problems[0].Key != "policy.intervall" || len(problems[0].Known) != 7 {
		t.Errorf("%+v", problems)
	}
}

func TestFilesThatHoldNoPolicy(t *testing.T) {
	for name, c := range map[string]struct{ text, says string }{
		"empty":           {"", "expected the sections policy and sweep"},
		"a comment":       {"# nothing\n", "expected the sections policy and sweep"},
		"a list":          {"- policy\n", "expected the sections policy and sweep"},
		"no YAML":         {"policy: [\n", "not a policy file: "},
		"a key twice":     {"policy: {interval: 1h, interval: 2h}\n", "interval"},
		"two documents":   {"policy: {interval: 1h}\n---\npolicy: {interval: 2h}\n", "line 2 begins a second YAML document"},
		"far too long":    {"# " + strings.Repeat("x", 2<<20), "larger than"},
		"a section twice": {"policy: {}\npolicy: {}\n", "policy"},
	} {
		_, err := readPlan([]byte(c.text))
		if !errors.Is(err, policy.ErrNoPlan) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", name, err, c.says)
		}
	}
	if _, err := readPlan([]byte("---\n# one\npolicy: {interval: 1h}\n")); err != nil {
		t.Errorf("one document with its separator: %v", err)
	}
}

func TestValidate(t *testing.T) {
	for key, c := range map[string]struct {
		set  func(*policy.Plan)
		says string
	}{
		"policy.interval":        {func(p *policy.Plan) { p.Policy.Interval = 0 }, "missing: "},
		"policy.name":            {func(p *policy.Plan) { p.Policy.Name = "a/b" }, "without slashes"},
		"policy.retention.count": {func(p *policy.Plan) { p.Policy.Retention.Count = -1 }, "-1"},
		"policy.retention.age":   {func(p *policy.Plan) { p.Policy.Retention.Age = policy.Duration(time.Hour) }, "less than the interval of 24h"},
		"policy.verify":          {func(p *policy.Plan) { p.Policy.Verify = "perhaps" }, "trailer or none"},
		"policy.s3_endpoint":     {func(p *policy.Plan) { p.Policy.Endpoint = "http://x" }, "s3://bucket/prefix"},
		"sweep.sizes":            {func(p *policy.Plan) { p.Sweep.Sizes = nil }, "missing: "},
		"sweep.value_sizes":      {func(p *policy.Plan) { p.Sweep.ValueSizes = []int{0} }, "invalid value 0: expected a list of value sizes"},
		"sweep.members":          {func(p *policy.Plan) { p.Sweep.Members = []int{3, 3} }, "3 is listed more than once"},
		"sweep.procedures":       {func(p *policy.Plan) { p.Sweep.Procedures = []string{} }, "missing: "},
		"sweep.runs":             {func(p *policy.Plan) { p.Sweep.Runs = 0 }, "at least 1"},
		"sweep.time_scale":       {func(p *policy.Plan) { p.Sweep.TimeScale = 0.5 }, "from 1"},
		"sweep.writers":          {func(p *policy.Plan) { p.Sweep.Writers = -1 }, "-1"},
		"sweep.rate":             {func(p *policy.Plan) { p.Sweep.Rate = -1 }, "-1"},
	} {
		p := nightly(t)
		c.set(&p)
		if err := p.Validate(); err == nil || !strings.HasPrefix(err.Error(), key+": ") || !strings.Contains(err.Error(), c.says) || len(lines(err)) != 1 {
			t.Errorf("%s: %v, want %q", key, err, c.says)
		}
	}
	for says, set := range map[string]func(*policy.Plan){
		"invalid value 10: expected a list of member counts":     func(p *policy.Plan) { p.Sweep.Members = []int{1, 10} },
		"exceed the limit of 10000 drills":                       func(p *policy.Plan) { p.Sweep.Runs = 5000 },
		"but the minimum is":                                     func(p *policy.Plan) { p.Sweep.TimeScale = 1e6 },
		"sweep.sizes: invalid value 0 B: expected a list of dat": func(p *policy.Plan) { p.Sweep.Sizes = []policy.Size{0} },
	} {
		p := nightly(t)
		set(&p)
		if err := p.Validate(); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%v, want %q", err, says)
		}
	}
	var empty policy.Plan
	if got := lines(empty.Validate()); len(got) < 8 {
		t.Errorf("of an empty plan only this is said: %q", got)
	}
}

// Files as editors, Windows and spreadsheets save them are read, or refused with the line and the cause.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	const good = "policy:\n  interval: 1d\n  retention: {age: 7d}\nsweep:\n  sizes: [1.5GiB]\n  procedures: [x]\n"
	utf16 := func(text string) string {
		out := "\xff\xfe"
		for _, c := range []byte(text) {
			out += string([]byte{c, 0})
		}
		return out
	}
	for name, text := range map[string]string{
		"plain": good, "a byte-order mark": "\ufeff" + good, "lines of Windows": strings.ReplaceAll(good, "\n", "\r\n"), "UTF-16": utf16(good),
		"a tab in a comment": "#\tnightly\n" + good, "a tab at the end": strings.Replace(good, "1d", "1d\t", 1),
		"a list of one": strings.Replace(good, "[1.5GiB]", "1.5GiB", 1), "yes": good + "  runbook: {bare_blocks: yes}\n",
		"a merge key":    strings.Replace(good, "interval: 1d", "<<: {interval: 1d}", 1),
		"JSON with tabs": "{\n\t\"policy\": {\"interval\": \"1d\", \"retention\": {\"age\": \"7d\"}},\n\t\"sweep\": {\n\t\t\"sizes\": [\"1.5GiB\"]\n\t}\n}\n",
	} {
		p, err := readPlan([]byte(text))
		if err != nil || p.Policy.Interval != policy.Duration(24*time.Hour) || p.Policy.Retention.Age != policy.Duration(7*24*time.Hour) || p.Sweep.Sizes[0] != 3<<29 {
			t.Errorf("%s: %v, %+v", name, err, p)
		}
	}
	for _, c := range []struct{ was, is, says string }{
		{"  interval", "\tinterval", "line 2 is indented with a tab"},
		{"interval: 1d", "interval:\u00a01d", "line 2 has a non-breaking"},
		{"policy:", "# N\xe4chtlich\npolicy:", "line 1 is not UTF-8: was the file saved in a Windows code page?"},
		{"[1.5GiB]", "[1,5GiB]", "sweep.sizes: 1 is smaller than an empty database (20 KiB): add a unit, as in 16MiB, and use a dot for decimals, as in 1.5GiB"},
		{"[1.5GiB]", `["1,5GiB"]`, "is not a size"},
		{"[1.5GiB]", "[16]", "16 is smaller than an empty database"},
		{"1d", "1d1", "is not a duration"},
		{"[1.5GiB]", "[1.024MiB]", "line 5: sweep.sizes: 1.024MiB is ambiguous"},
		{"[x]", "[x]\n  time_scale: 14.400", "line 7: sweep.time_scale: 14.400 is ambiguous"},
		{"[x]", "[x]\n  runs: 010", `line 7: sweep.runs: "010" is not a whole number`},
		{"policy:", "policy:\n  store: “/backup”", "line 2 has curly quotation marks"},
		{"policy:", "p\x00o\x00", "may be UTF-16 or UTF-32"},
	} {
		if _, err := readPlan([]byte(strings.Replace(good, c.was, c.is, 1))); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%q: %v, want %q", c.is, err, c.says)
		}
	}
}

// Whatever a file can say, a flag can.
func TestEveryKeyCanBeSetAsItIsPrinted(t *testing.T) {
	full := nightly(t)
	full.Policy.Store, full.Policy.Endpoint = "s3://bucket/prefix", "http://127.0.0.1:9000"
	full.Sweep.Writers, full.Sweep.Rate = 3, 50
	full.Sweep.Sizes = append(full.Sweep.Sizes, 1<<30+1)
	copied := policy.Defaults()
	for _, key := range policy.Keys() {
		if err := copied.Set(key, full.Get(key)); err != nil {
			t.Errorf("%s: %v", key, err)
		}
	}
	if diff := cmp.Diff(full, copied); diff != "" {
		t.Error(diff)
	}
	for key, value := range map[string]string{
		"policy.interval": "soon", "sweep.runs": "null", "sweep.members": "3,many", "sweep.seed": "", "sweep.size": "1GiB", "sweep.time_scale": "true",
	} {
		if err := copied.Set(key, value); err == nil || !strings.HasPrefix(err.Error(), key) {
			t.Errorf("%s = %q: %v", key, value, err)
		}
	}
}

func TestDifferencesOfPlans(t *testing.T) {
	was := nightly(t)
	if got := was.Differences(nightly(t)); got != nil {
		t.Errorf("the same plan differs: %q", got)
	}
	is := nightly(t)
	is.Sweep.Runs = 20
	is.Sweep.Sizes[0]++ // prints as before
	is.Policy.Store = "/backups"
	is.Sweep.Runbook.Arg = []string{"--password=hunter22"}
	is.Sweep.Runbook.Set = []string{"PASSWORD=hunter22"}
	if diff := cmp.Diff([]string{
		"policy.store is /backups, but was ",
		"sweep.sizes is 16777217 B,64 MiB,256 MiB, but was 16 MiB,64 MiB,256 MiB",
		"sweep.runs is 20, but was 5",
		"sweep.runbook.arg has different values",
		"sweep.runbook.set has different values",
	}, is.Differences(was)); diff != "" {
		t.Error(diff)
	}
}

func TestDurationsPrintAsTheyAreWritten(t *testing.T) {
	for _, text := range []string{"24h", "1h30m", "30m", "90s", "1m30s", "1h0m5s", "0s", "250ms", "1.5s"} {
		var d policy.Duration
		if err := d.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
		var again policy.Duration
		if err := again.UnmarshalText([]byte(d.String())); err != nil || again != d {
			t.Errorf("%s prints as %s, which is %v, %v", text, d, again, err)
		}
		if text != "90s" && d.String() != text {
			t.Errorf("%s prints as %s", text, d)
		}
	}
}

func TestDurationsInWords(t *testing.T) {
	for d, want := range map[time.Duration]string{
		24 * time.Hour: "24 h", 90 * time.Minute: "1 h 30 min", time.Hour + 5*time.Second: "1 h 5 s", 90 * time.Second: "1 min 30 s",
		2741 * time.Millisecond: "2.741 s", 1872 * time.Millisecond: "1.872 s", 250 * time.Millisecond: "250 ms", 0: "0 ms",
	} {
		if got := policy.Duration(d).Words(); got != want {
			t.Errorf("%v is %q, want %q", d, got, want)
		}
	}
}

// No text makes the reader panic, and what it takes for a plan it takes again.
func FuzzReadPlan(f *testing.F) {
	text, err := os.ReadFile("../../fixtures/policies/nightly.yaml")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text)
	f.Add([]byte("policy: {interval: 1h}\n---\n{}\n"))
	f.Add([]byte("sweep: {sizes: [&a 1GiB, *a], runs: 0x10, time_scale: .inf}\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := readPlan(text)
		if err != nil {
			return
		}
		if p.Validate() != nil {
			return
		}
		copied := policy.Defaults()
		for _, key := range policy.Keys() {
			value := p.Get(key)
			if strings.Contains(value, " ") || value == "" {
				continue // lists are split at commas, and their items trimmed
			}
			if err := copied.Set(key, value); err != nil {
				t.Errorf("%s = %q: %v", key, value, err)
			}
		}
		for _, point := range p.Sweep.Points() {
			if point.Size <= 0 || point.Members < 1 {
				t.Errorf("a valid plan has the point %+v", point)
			}
		}
	})
}

// readPlan reads a policy file over the defaults.
func readPlan(text []byte) (policy.Plan, error) {
	p := policy.Defaults()
	err := p.Read(text)
	return p, err
}
