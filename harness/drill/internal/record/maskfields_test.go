package record

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/stored"
)

const planted = "marmalade"

// plant puts the password into every string of a value, and gives each list, map and pointer one element. name is the
// value's field.
func plant(t *testing.T, v reflect.Value, name string) {
	t.Helper()
	filled := func(of reflect.Type) reflect.Value {
		value := reflect.New(of).Elem()
		plant(t, value, name)
		return value
	}

	switch v.Kind() {
	case reflect.String:
		v.SetString("with " + planted)
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() && field.Tag.Get("json") != "-" {
				plant(t, v.Field(i), v.Type().Name()+"."+field.Name)
			}
		}
	case reflect.Pointer:
		v.Set(filled(v.Type().Elem()).Addr())
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			v.SetBytes([]byte(`"` + planted + `"`))
			return
		}
		v.Set(reflect.Append(v, filled(v.Type().Elem())))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(filled(v.Type().Key()), filled(v.Type().Elem()))
	case reflect.Interface, reflect.Array:
		t.Errorf("%s is an %s, want a kind that maskStrings follows", name, v.Kind())
	}
}

// findPlanted adds the fields, and the named types of strings, that have the password. name is the value's field.
func findPlanted(v reflect.Value, name string, found map[string]bool) {
	switch v.Kind() {
	case reflect.String:
		if v.Type() != reflect.TypeFor[string]() {
			name = v.Type().Name()
		}
		if strings.Contains(v.String(), planted) {
			found[name] = true
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() {
				findPlanted(v.Field(i), v.Type().Name()+"."+field.Name, found)
			}
		}
	case reflect.Pointer:
		findPlanted(v.Elem(), name, found)
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			findPlanted(reflect.ValueOf(string(v.Bytes())), name, found)
		}
		for i := range v.Len() {
			findPlanted(v.Index(i), name, found)
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			findPlanted(key, name, found)
			findPlanted(value, name, found)
		}
	}
}

// finished returns evidence as a drill stores it that knows these secrets.
func finished(ev harness.Evidence, secrets ...string) *harness.Evidence {
	r := &Recorder{evidence: ev}
	for _, secret := range secrets {
		r.Passwords.LearnSecret("GIVEN", secret)
	}
	r.Finish(ev.Backups, ev.Machine, ev.Checks)
	return new(r.Evidence())
}

func TestEveryStringOfTheEvidenceIsMaskedOrListed(t *testing.T) {
	var ev harness.Evidence
	plant(t, reflect.ValueOf(&ev).Elem(), "")
	before, err := json.Marshal(ev)
	if err != nil {
		t.Fatal(err)
	}

	found := map[string]bool{}
	findPlanted(reflect.ValueOf(finished(ev, planted)), "", found)

	for _, name := range slices.Sorted(maps.Keys(found)) {
		if !isUnmasked(name) {
			t.Errorf("%s has the password, want it masked, or listed in unmasked with a reason", name)
		}
	}
	for _, e := range unmasked {
		for name := range strings.FieldsSeq(e.names) {
			if !found[name] || e.reason == "" {
				t.Errorf("unmasked lists %s, want only strings of the evidence, each with a reason", name)
			}
		}
	}
	if after, _ := json.Marshal(ev); string(after) != string(before) {
		t.Error("masking changed an earlier copy of the evidence, want that unchanged")
	}
}

// commonSecrets are weak passwords, and values that a runbook may get by --env or --input.
var commonSecrets = strings.Fields(`1 m1 yes etcd root 123456 secret password restore snapshot member members cluster backup
	quorum client healthy compact kubeadm kubernetes kube-apiserver firedrill restart-every-host 127.0.0.1 /var/lib/etcd`)

func TestMaskingChangesNoVerdict(t *testing.T) {
	for _, name := range []string{"17e04ad-kubernetes", "b4bb7dd-real-cause", "b4bb7dd-real-job", "b4bb7dd-real-lack", "df77d88-real-complication"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ev := openReleased(t, name)
			secrets := append(slices.Clone(commonSecrets), ev.Drill, ev.Scenario, ev.EtcdVersion)
			for _, host := range ev.Site {
				secrets = append(secrets, host.PeerURL, host.ClientURL)
			}
			for _, backup := range ev.Backups {
				secrets = append(secrets, backup.Name)
			}

			if got, want := verdicts(t, finished(*ev, secrets...)), verdicts(t, ev); !slices.Equal(got, want) {
				t.Errorf("got the verdicts\n%q, want\n%q", got, want)
			}
		})
	}
}

func openReleased(t *testing.T, name string) *harness.Evidence {
	t.Helper()
	archive, err := zip.OpenReader(filepath.Join("../../testdata/released", name+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()

	dir := t.TempDir()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	ev, done, err := stored.Open(dir, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := done(); err != nil {
			t.Error(err)
		}
	})
	return ev
}

// verdicts returns the verdict of a drill, and then that of each finding.
func verdicts(t *testing.T, ev *harness.Evidence) []string {
	t.Helper()
	report, err := stored.Judge(ev)
	if err != nil {
		t.Fatal(err)
	}
	all := []string{string(report.Verdict)}
	for _, f := range report.Findings {
		all = append(all, fmt.Sprint(f.Check, " ", f.Verdict))
	}
	return all
}

// Every short word of a drill's evidence is a password here.
func TestShortPasswordsChangeNoVerdict(t *testing.T) {
	for _, name := range []string{"b4bb7dd-real-cause", "b4bb7dd-real-job", "b4bb7dd-real-lack", "df77d88-real-complication"} {
		ev := openReleased(t, name)
		text, err := json.Marshal(ev)
		if err != nil {
			t.Fatal(err)
		}
		words := regexp.MustCompile(`\b[A-Za-z]{2,5}\b`).FindAllString(string(text), -1)
		slices.Sort(words)

		var r Recorder
		for _, word := range slices.Compact(words) {
			r.Passwords.LearnSetting("PASSWORD", word)
		}
		want := verdicts(t, ev)
		r.maskEvidence(ev)
		if got := verdicts(t, ev); !slices.Equal(got, want) {
			t.Errorf("%s: got the verdicts\n%q, want\n%q", name, got, want)
		}
	}
}
