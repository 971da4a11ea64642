package reports_test

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

//go:embed schema.json
var reportSchema []byte

//go:embed comparison.schema.json
var comparisonSchema []byte

//go:embed rehearsal.schema.json
var rehearsalSchema []byte

//go:embed policy/schema.json
var sweepSchema []byte

//go:embed trend/schema.json
var trendSchema []byte

func encoded(t *testing.T, r interface{ Encode(io.Writer) error }) string {
	t.Helper()
	var b bytes.Buffer
	if err := r.Encode(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// follows holds a document against its schema, which must refuse a key that it does not know.
func follows(t *testing.T, schema []byte, name, text string) {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(schema))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("schema.json", document); err != nil {
		t.Fatal(err)
	}
	value, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.MustCompile("schema.json").Validate(value); err != nil {
		t.Errorf("%s: %v", name, err)
	}
	value.(map[string]any)["undocumented"] = true
	if c.MustCompile("schema.json").Validate(value) == nil {
		t.Errorf("%s may have any key", name)
	}
}

func TestReportsFollowTheSchema(t *testing.T) {
	drawn := drilled()
	drawn.Starts, drawn.Exits = []harness.HostStart{start("m1", 5)}, []harness.HostExit{exit("m2", 990)}
	drawn.Power = []harness.PowerRecord{power("m1", 1, true), power("m2", 2, true), power("m2", 990, false)}
	drawn.Backups = []harness.Backup{
		{Name: "b1", Host: "m1", Begun: ms(1), Took: ms(9), Verified: true, Bytes: 2080, Keys: 1, Revision: 4, Snapshot: ms(5), Verify: ms(1), Upload: ms(3)},
		{Name: "b2", Begun: ms(100), Took: ms(1), Problem: "no host is there to take it from"},
	}
	drawn.Fetches = []harness.FetchRecord{{Backup: "b1", Host: "m1", At: ms(1600), Verify: ms(1), Carry: ms(1), Bytes: 2080, Brought: true}}
	drawn.Listed = &harness.ListRecord{At: ms(1050), Took: ms(1000), Error: "deadline exceeded"}
	drawn.Kubernetes = controlPlane()
	for name, r := range map[string]reports.Report{
		"full": fullReport(t), "empty": reports.New(emptyEvidence(), nil, nil, reports.Timings{}), "drawn": reports.New(drawn, nil, nil, reports.Timings{}),
		"game day": reportOf(t, playedOut()),
	} {
		follows(t, reportSchema, name, encoded(t, r))
	}
}

// Every key that a document can hold is documented, where it is held, and no other is.
func TestTheSchemasDocumentEveryKey(t *testing.T) {
	for _, c := range []struct {
		schema []byte
		is     reflect.Type
	}{
		{reportSchema, reflect.TypeFor[reports.Report]()},
		{comparisonSchema, reflect.TypeFor[reports.Comparison]()},
		{rehearsalSchema, reflect.TypeFor[reports.Rehearsal]()},
		{sweepSchema, reflect.TypeFor[policy.Result]()},
		{trendSchema, reflect.TypeFor[trend.Trend]()},
	} {
		var root map[string]any
		if err := json.Unmarshal(c.schema, &root); err != nil {
			t.Fatal(err)
		}
		documents(t, c.is.String(), root, root, c.is)
	}
}

// documents compares what a schema says of an object with the fields of its type.
func documents(t *testing.T, at string, root, schema map[string]any, is reflect.Type) {
	t.Helper()
	if name, ok := schema["$ref"].(string); ok {
		schema = root["$defs"].(map[string]any)[strings.TrimPrefix(name, "#/$defs/")].(map[string]any)
	}
	properties, _ := schema["properties"].(map[string]any)
	switch {
	case is.Kind() == reflect.Pointer:
		documents(t, at, root, schema, is.Elem())
		return
	case is.Kind() == reflect.Slice:
		items, ok := schema["items"].(map[string]any)
		if !ok {
			t.Errorf("%s: its schema does not say what is in it", at)
			return
		}
		documents(t, at+"[]", root, items, is.Elem())
		return
	case is.Kind() != reflect.Struct || properties == nil: // text, a time
		return
	}
	held := map[string]bool{}
	for _, field := range reflect.VisibleFields(is) {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous || key == "" {
			continue
		}
		held[key] = true
		if rule, ok := properties[key].(map[string]any); ok {
			documents(t, at+"."+key, root, rule, field.Type)
		} else {
			t.Errorf("%s.%s is not in its schema", at, key)
		}
	}
	for key := range properties {
		if !held[key] {
			t.Errorf("the schema documents %s.%s, which there is not", at, key)
		}
	}
}
