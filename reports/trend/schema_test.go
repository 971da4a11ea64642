package trend_test

import (
	"bytes"
	_ "embed"
	"io"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

//go:embed schema.json
var trendSchema []byte

func compiled(t *testing.T) *jsonschema.Schema {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(trendSchema))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("trend.json", document); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile("trend.json")
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

func encoded(t *testing.T, document interface{ Encode(io.Writer) error }) string {
	t.Helper()
	var b bytes.Buffer
	if err := document.Encode(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTrendsFollowTheirSchema(t *testing.T) {
	schema := compiled(t)
	five := []int64{100, 101, 102, 103, 104}
	sweep, nights := read(t, "sweep", swept(t, five, nil)), read(t, "nights", rehearsals(t, 1<<20, nil, five...))
	elsewhere := read(t, "elsewhere", rehearsals(t, 1<<20, func(r *reports.Rehearsal) { r.EtcdVersion = "3.6.1" }, five...))
	hanging := read(t, "hanging", attempts(t, nil, 5))
	for name, sources := range map[string][]trend.Source{
		"none": {}, "one": {sweep}, "unlike": {sweep, nights}, "three": {nights, sweep, elsewhere}, "no longer": {read(t, "well", attempts(t, five, 0)), hanging},
	} {
		text := encoded(t, trend.Compare(sources))
		value, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(value); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
