//go:build linux

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
)

// A script stands in for the go command, and knows one program with one module.
func TestReleaseCollectsLicencesAndRefusesAModuleWithoutOne(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go": `case $* in
version*) printf '\tdep\texample.org/Lib\t%s\th1:\n' "$BUILT" ;;
list*) echo example.org/Lib v1.0.0 lib ;;
*GOVERSION) echo go1.27.0 ;;
*GOROOT) echo root ;;
esac`,
		"root/LICENSE":       "terms of Go",
		"lib/LICENSE.md":     "terms of the module",
		"lib/NOTICE":         "notice of the module",
		"lib/copied/COPYING": "terms of copied code",
		"lib/license.go":     "package lib",
	} {
		path := filepath.Join(dir, name)
		g.Expect(os.MkdirAll(filepath.Dir(path), 0o700)).To(Succeed())
		g.Expect(os.WriteFile(path, []byte(text), 0o600)).To(Succeed())
	}
	script, err := filepath.Abs("../../.ci/licences.sh")
	g.Expect(err).NotTo(HaveOccurred())
	collect := func(built string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "bash", script, ".", "program")
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "GO=sh ./go", "BUILT="+built)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	g.Expect(collect("v1.0.0")).To(And(ContainSubstring("terms of Go"), ContainSubstring("terms of the module"),
		ContainSubstring("notice of the module"), ContainSubstring("terms of copied code"),
		ContainSubstring("/example.org/!lib/@v/v1.0.0.zip"), Not(ContainSubstring("package lib"))))

	out, err := collect("v0.9.0")
	g.Expect(err).To(HaveOccurred())
	g.Expect(out).To(ContainSubstring("build them again"))

	g.Expect(os.Remove(filepath.Join(dir, "lib/LICENSE.md"))).To(Succeed())
	out, err = collect("v1.0.0")
	g.Expect(err).To(HaveOccurred())
	g.Expect(out).To(ContainSubstring("example.org/Lib v1.0.0 has no licence file"))
}
