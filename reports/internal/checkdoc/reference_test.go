package checkdoc

import (
	"bytes"
	"flag"
	"os"
	"testing"
	"text/template"

	. "github.com/onsi/gomega"
)

var update = flag.Bool("update", false, "rewrite the generated pages of the manual")

func TestReferenceIsCurrent(t *testing.T) {
	for name, file := range map[string][]byte{"checks": checksFile, "causes": causesFile} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			var page bytes.Buffer
			layout := template.Must(template.ParseFiles("testdata/" + name + ".tmpl"))
			g.Expect(layout.Execute(&page, sectionsOf(file))).To(Succeed())

			path := "../../../cmd/firedrill/manual/reference/" + name + ".md"
			if *update {
				g.Expect(os.WriteFile(path, page.Bytes(), 0o644)).To(Succeed())
			}
			stored, err := os.ReadFile(path)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(string(stored)).To(Equal(page.String()), "%s is out of date: run `make manual`", path)
		})
	}
}
