package schedule

import (
	"os"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"go.yaml.in/yaml/v3"
)

func TestReferenceDescribesEveryKeyAndEvent(t *testing.T) {
	g := NewWithT(t)
	text, err := os.ReadFile("testdata/keys.yaml")
	g.Expect(err).NotTo(HaveOccurred())
	var tables []struct{ Rows []struct{ Key string } }
	g.Expect(yaml.Unmarshal(text, &tables)).To(Succeed())
	var described []string
	for _, table := range tables {
		for _, row := range table.Rows {
			described = append(described, strings.Split(row.Key, ", ")...)
		}
	}
	g.Expect(described).To(ConsistOf(slices.Concat(fileKeys, Kinds())), "the keys in testdata/keys.yaml")
}
