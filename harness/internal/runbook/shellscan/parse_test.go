package shellscan

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"mvdan.cc/sh/v3/syntax"
)

func TestScriptOfShMayHaveATestOfBash(t *testing.T) {
	g := NewWithT(t)
	const script = "if [[ -f /a && -f /b ]]; then echo '[[ a' \"[[ b\"; fi\n"
	file, err := ParsePOSIX("restore.sh", script)
	g.Expect(err).NotTo(HaveOccurred())

	var printed strings.Builder
	g.Expect(syntax.NewPrinter().Print(&printed, file)).To(Succeed())
	g.Expect(printed.String()).To(Equal(script))
}
