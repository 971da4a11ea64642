package record

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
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
	ev.EtcdArgs = append(ev.EtcdArgs, "name="+planted) // a check must parse it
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
