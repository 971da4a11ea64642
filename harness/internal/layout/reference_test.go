package layout

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"go.yaml.in/yaml/v3"
)

func TestReferenceDescribesEveryKey(t *testing.T) {
	g := NewWithT(t)
	text, err := os.ReadFile("testdata/keys.yaml")
	g.Expect(err).NotTo(HaveOccurred())
	var tables []struct{ Rows []struct{ Key string } }
	g.Expect(yaml.Unmarshal(text, &tables)).To(Succeed())
	var described []string
	for _, table := range tables {
		for _, row := range table.Rows {
			described = append(described, row.Key)
		}
	}

	const nodeSystem = "hosts.NAME.system"                 // it has the keys of system, so one row is enough
	const nodeOperator = "hosts.NAME.operator-certificate" // the text above operator-certificate describes it
	want := slices.DeleteFunc(keysBelow("", reflect.TypeFor[settings]()), func(key string) bool {
		return strings.HasPrefix(key, nodeSystem+".") || strings.HasPrefix(key, nodeOperator+".")
	})
	g.Expect(described).To(ConsistOf(append(want, nodeSystem)), "the keys in testdata/keys.yaml")
}

// keysBelow returns the keys that take a value, such as "hosts.NAME.address". It returns none for a type without fields.
func keysBelow(prefix string, t reflect.Type) (keys []string) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice:
		return keysBelow(prefix, t.Elem())
	case reflect.Map:
		return keysBelow(prefix+"NAME.", t.Elem())
	case reflect.Struct:
		for _, field := range reflect.VisibleFields(t) {
			name := keyOfField(field)
			if name == "" {
				continue
			}
			if below := keysBelow(prefix+name+".", field.Type); below != nil {
				keys = append(keys, below...)
			} else {
				keys = append(keys, prefix+name)
			}
		}
	}
	return keys
}
