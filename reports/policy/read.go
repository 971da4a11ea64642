package policy

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Read reads a policy file: one YAML document with the sections policy and sweep, whose keys are those of Policy and Sweep.
// Missing keys keep the values of p. Unknown keys and values of another type are Problems, which are returned all at once. The
// plan is not validated.
func (p *Plan) Read(text []byte) error {
	top, err := ReadYAML(text)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNoPlan, err)
	}
	if top == nil || top.Kind != yaml.MappingNode || len(top.Content) == 0 {
		return fmt.Errorf("%w: expected the sections policy and sweep", ErrNoPlan)
	}
	var wrong Problems
	readSection(&wrong, "", top, reflect.ValueOf(p).Elem())
	return wrong.orNil()
}

// readSection reads a mapping into a struct key by key, so that one error does not hide the next.
func readSection(wrong *Problems, at string, section *yaml.Node, into reflect.Value) {
	known := map[string]reflect.Value{}
	var names []string
	for i := range into.NumField() {
		name := keyOf(into.Type().Field(i))
		known[name] = into.Field(i)
		known[Spelling(name)] = into.Field(i)
		names = append(names, Spelling(name))
	}

	seen := map[string]string{}
	for i := 0; i < len(section.Content); i += 2 {
		key := section.Content[i]
		value := section.Content[i+1]
		field, ok := known[key.Value]
		if !ok {
			*wrong = append(*wrong, Problem{Line: key.Line, Key: at + key.Value, Text: "unknown key", Known: names})
			continue
		}
		if other, isRepeated := seen[Spelling(key.Value)]; isRepeated {
			wrong.at(key.Line, at+key.Value, "%s and %s are aliases of the same key: use only one", other, key.Value)
		}
		seen[Spelling(key.Value)] = key.Value
		readValue(wrong, at+key.Value, value, field)
	}
}

// Spelling returns a key of Keys as it is shown to users, which is like its flag. A policy file may have either form.
func Spelling(key string) string {
	if key == "runs" || key == "sweep.runs" {
		return strings.TrimSuffix(key, "runs") + "repeat"
	}
	return strings.ReplaceAll(key, "_", "-")
}

func keyOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

func readValue(wrong *Problems, key string, n *yaml.Node, into reflect.Value) {
	if n.ShortTag() == "!!null" {
		if n.Value == "" && strings.HasPrefix(key, "policy.targets.") { // typically an unset template variable
			wrong.at(n.Line, key, "the value is empty, so nothing would be checked: set a value, or remove the key")
		}
		return // as if it were not there
	}
	switch kind := into.Kind(); {
	case kind == reflect.Struct && n.Kind == yaml.MappingNode:
		readSection(wrong, key+".", n, into)
	case kind == reflect.Struct:
		wrong.at(n.Line, key, "expected a section with nested keys")
	case kind == reflect.Slice && n.Kind == yaml.SequenceNode:
		values := reflect.MakeSlice(into.Type(), len(n.Content), len(n.Content))
		for i, item := range n.Content {
			readValue(wrong, key, item, values.Index(i))
		}
		into.Set(values)
	case kind == reflect.Slice && (n.Kind != yaml.ScalarNode || (n.Style == 0 && strings.Contains(n.Value, ","))):
		wrong.at(n.Line, key, "expected a list, such as [%s]", n.Value)
	case kind == reflect.Slice:
		readValue(wrong, key, &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{n}}, into)
	case n.Kind != yaml.ScalarNode:
		wrong.at(n.Line, key, "expected a %s, not a list or a section", kindOf(into.Type()))
	default:
		readWord(wrong, n.Line, key, n.Value, into)
	}
}

// readWord parses a value from its literal text, in a file or a flag. It bypasses YAML's conversions, which read 010 as 8 and
// 1:30 as 90.
func readWord(wrong *Problems, line int, key, word string, into reflect.Value) {
	if kind := into.Type(); (kind == reflect.TypeFor[Size]() || kind.Kind() == reflect.Float64) && thousands.MatchString(word) {
		wrong.at(line, key, "%s is ambiguous, because the dot could be a thousands separator: remove the dot, or use one decimal place", word)
		return
	}
	if is, ok := yamlfile.Bool(word); ok && into.Kind() == reflect.Bool {
		into.SetBool(is)
		return
	}
	if err := json.Unmarshal(typed(word, into.Type()), into.Addr().Interface()); err != nil {
		wrong.at(line, key, "%q is not a %s", words.Clip(word, 41), kindOf(into.Type()))
		return
	}
	if size, is := into.Interface().(Size); is && size < emptyDatabase {
		wrong.at(line, key, "%s is smaller than an empty database (20 KiB): add a unit, as in 16MiB, and use a dot for decimals, as in 1.5GiB", word)
	}
}

// thousands matches numbers whose dot may be a thousands separator, such as 14.400 and 1.024MiB.
var thousands = lazyregexp.New(`^[0-9]{1,3}\.([0-9]{2}0|[0-9]{3}\D.*)$`)

// emptyDatabase is the size of an etcd database without keys, in bytes.
const emptyDatabase = 20 << 10

// kindOf names the type of a value for a person.
func kindOf(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[Duration]():
		return "duration, such as 90s, 30m, 12h or 7d"
	case reflect.TypeFor[Size]():
		return "size, such as 256MiB or 4GiB"
	}
	switch t.Kind() {
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean: true or false"
	case reflect.Float64:
		return "number"
	}
	return "whole number"
}

// field is a value of a plan by its key.
type field struct {
	key   string
	value reflect.Value
}

func (f field) text() string {
	if lines, is := f.value.Interface().(Words); is {
		return strings.Join(append(slices.Clone(lines), ""), "\n")
	}
	if f.value.Kind() != reflect.Slice {
		return exactly(f.value.Interface())
	}
	items := make([]string, f.value.Len())
	for i := range items {
		items[i] = exactly(f.value.Index(i).Interface())
	}
	return strings.Join(items, ",")
}

// exactly formats a value so that Set reads it back unchanged. A size is printed in bytes if its usual form would be rounded.
func exactly(value any) string {
	if size, ok := value.(Size); ok {
		if again, err := ParseSize(size.String()); err != nil || again != size {
			return fmt.Sprintf("%d B", int64(size))
		}
	}
	return fmt.Sprint(value)
}

// fieldsOf lists every value of a plan, in declaration order.
func fieldsOf(p *Plan) []field {
	var all []field
	var walk func(at string, v reflect.Value)
	walk = func(at string, v reflect.Value) {
		for i := range v.NumField() {
			key := at + keyOf(v.Type().Field(i))
			if v.Field(i).Kind() == reflect.Struct {
				walk(key+".", v.Field(i))
				continue
			}
			all = append(all, field{key: key, value: v.Field(i)})
		}
	}
	walk("", reflect.ValueOf(p).Elem())
	return all
}

// Keys lists the keys of a plan, as "sweep.sizes", in order.
func Keys() []string {
	return lists.Map(fieldsOf(&Plan{}), func(f field) string { return f.key })
}

// fieldOf returns the value of a key, or nil if there is no such key.
func fieldOf(p *Plan, key string) *field {
	return lists.Find(fieldsOf(p), func(f field) bool { return f.key == key })
}

// Set changes the value of a key of Keys, written as a person types it. The values
// of a list are separated by commas.
func (p *Plan) Set(key, value string) error {
	f := fieldOf(p, key)
	if f == nil {
		return Problem{Key: key, Text: "unknown key", Known: Keys()}
	}
	if list, is := f.value.Addr().Interface().(*Words); is {
		*list = nil
		for line := range strings.Lines(value) {
			*list = append(*list, strings.TrimSuffix(line, "\n"))
		}
		return nil
	}
	var wrong Problems
	if f.value.Kind() != reflect.Slice {
		readWord(&wrong, 0, key, value, f.value)
		return wrong.orNil()
	}
	items := strings.Split(value, ",")
	values := reflect.MakeSlice(f.value.Type(), len(items), len(items))
	for i, item := range items {
		readWord(&wrong, 0, key, strings.TrimSpace(item), values.Index(i))
	}
	f.value.Set(values)
	return wrong.orNil()
}

// typed converts user input to JSON: a bare value if t expects one, and otherwise a string.
func typed(word string, t reflect.Type) json.RawMessage {
	text := reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ UnmarshalText([]byte) error }]())
	if !text && t != reflect.TypeFor[Size]() && t.Kind() != reflect.String && word != "null" && json.Valid([]byte(word)) {
		return json.RawMessage(word)
	}
	quoted, _ := json.Marshal(word) // every string can be encoded
	return quoted
}

// Get returns the value of a key in the form that Set accepts, or "" for an unknown key.
func (p Plan) Get(key string) string {
	if f := fieldOf(&p, key); f != nil {
		return f.text()
	}
	return ""
}
