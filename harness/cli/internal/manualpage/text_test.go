package manualpage

import "testing"

func TestTextIsReadableInATerminal(t *testing.T) {
	const long = "one two three four five six seven eight nine"
	for _, c := range []struct{ name, markdown, want string }{
		{"wrapped", "# Title\n" + long + "\n**ten**", "# Title\n\none two three four five six seven eight\nnine ten\n"},
		{"code block", "```sh\n" + long + "\n\n<!-- kept -->\n```", "    " + long + "\n\n    <!-- kept -->\n"},
		{"inline code", "one two three four five six seven `a \\* b`", "one two three four five six seven\n`a \\* b`\n"},
		{"escapes", `\*a\* &lt;b`, "*a* <b\n"},
		{"comments", "<!-- begin -->\n\na <!-- b --> c", "a c\n"},
		{"lists", "2. " + long + "\n   - a\n3. b", "2. one two three four five six seven\n   eight nine\n   - a\n3. b\n"},
		{"quote", "> a", "> a\n"},
		{"link to a section", "[CI](../02-plan.md#limits).", "CI (firedrill help plan limits).\n"},
		{"link to an alias", "[CI](../02-plan.md#run-drills-in-ci).", "CI (firedrill help run-in-ci).\n"},
		{"link to the index", "[all](../README.md)", "all (firedrill help manual)\n"},
		{"link within the page", "[below](#limits)", "below\n"},
		{"link to the source", "[a](../../../../README.md)", "a (README.md in firedrill's source)\n"},
		{"URLs", "[a](https://etcd.io) <https://k8s.io>", "a (https://etcd.io) https://k8s.io\n"},
		{"narrow table", "| a | b |\n| --- | --: |\n| `x\\|y` | - |\n| ≥ | 1. |\n| z |", "a      b\n-----  --\n`x|y`  -\n≥      1.\nz\n"},
		{"two wide columns", "|a|b|\n|-|-|\n|x|" + long + "|", "a / b:\n- x\n    one two three four five six seven\n    eight nine\n"},
		{"three wide columns", "|a|b|c|\n|-|-|-|\n|x||" + long + "|", "- x\n  - c: one two three four five six seven\n    eight nine\n"},
	} {
		r := renderer{page: Page{Path: Dir + "/reference/hosts.md"}, source: []byte(c.markdown)}
		if got := r.text(40); got != c.want {
			t.Errorf("%s: got\n%swant\n%s", c.name, got, c.want)
		}
	}
}
