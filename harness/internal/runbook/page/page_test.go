package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// parseWith reads a page in which ´ stands for a backtick, for a cluster of m1, m2 and m3.
func parseWith(source string, o Options) (Page, error) {
	o.SSHUser = "ops"
	o.Host = func(name string) string {
		return map[string]string{"m1": "m1", "192.0.2.1": "m1", "m2": "m2", "192.0.2.2": "m2", "m3": "m3", "192.0.2.3": "m3"}[name]
	}
	o.Backup = "/backups/latest.db"
	for i, name := range []string{"m1", "m2", "m3"} {
		o.Members = append(o.Members, Member{Name: name, Address: fmt.Sprint("192.0.2.", i+1), Paths: []string{"/var/lib/etcd"}})
	}
	p, err := Parse("p.md", []byte(strings.ReplaceAll(source, "´", "`")), o)
	if err == nil {
		err = p.Refusal
	}
	return p, err
}

// parse returns one line for each step and each omitted part.
func parse(source, section string, set map[string]string) (lines []string, err error) {
	o := Options{Set: set}
	if section != "" {
		o.Sections = []string{section}
	}
	p, err := parseWith(source, o)
	for _, s := range p.Steps {
		lines = append(lines, fmt.Sprintf("%d@%s %s", s.Line, strings.TrimPrefix(s.Shell.On, Workstation), s.Text))
	}
	for _, o := range p.Omitted {
		lines = append(lines, fmt.Sprintf("%d %s: %s", o.Line, o.Reason, o.Text))
	}
	return lines, err
}

func bash(text string) string { return "´´´bash\n" + text + "\n´´´\n" }

func TestPagesGiveStepsAndOmittedParts(t *testing.T) {
	const sections = "# Top\n~~~sh\na\n~~~\n## 2. Restore ´etcd´\n~~~sh\nb\n~~~\n### Below\n~~~sh\nc\n~~~\n## After\n~~~sh\n<UNSET>\n~~~\n"
	inSection := []string{"7@ b\n", "11@ c\n", "3 outside the section: a", "15 outside the section: <UNSET>"}
	for name, c := range map[string]struct {
		page, section string
		want          []string
	}{
		"lists and quotes":    {page: "1. Do\n\n   ´´´sh\n   a\n     b\n   ´´´\n\n> ~~~ Bash title=x\n> c\n>\n> d\n> ~~~\n", want: []string{"4@ a\n  b\n", "9@ c\n\nd\n"}},
		"tabs":                {page: "1.  Do\n\n\t´´´shell\n\ta\n\t´´´\n", want: []string{"4@ a\n"}},
		"CRLF and BOM":        {page: "\ufeff´´´bash\r\na \\\r\n b\r\n´´´", want: []string{"2@ a \\\n b\n"}},
		"front matter":        {page: "---\ntitle: x\n\n    y: z\n---\n´´´{.bash}\na\n´´´", want: []string{"7@ a\n"}},
		"other blocks":        {page: bash("a") + "´´´yaml\nb: c\n´´´\n´´´\nd\n´´´\n\n    e\n", want: []string{"2@ a\n", "5 not a shell block (yaml): b: c", "8 not a shell block (no language): d", "11 not a shell block (no language): e"}},
		"a block inside HTML": {page: bash("a") + "<details>\n" + bash("b"), want: []string{"2@ a\n", "4 not a shell block (html): <details>"}},
		"only comments":       {page: bash("a") + bash("# b"), want: []string{"2@ a\n", "5 no commands, only output or comments: # b"}},
		"a mark holds once":   {page: "<!-- firedrill: on=m2 -->\n" + bash("a") + bash("b"), want: []string{"3@m2 a\n", "6@ b\n"}},
		"a mark in a line":    {page: "- Do <!--firedrill: on=each-->\n  ´´´\n  a\n  ´´´\n", want: []string{"3@each a\n"}},
		"skip":                {page: "<!-- firedrill: skip -->\n" + bash("<UNSET>") + bash("b"), want: []string{"6@ b\n", "3 skipped by an annotation: <UNSET>"}},
		"a step in prose": {page: "> <!-- firedrill: on=m1,m2 run:\n> a --b\n> c -->\n\n" + bash("d"),
			want: []string{"2@m1,m2 a --b\nc\n", "6@ d\n", "2 a step in prose, replaced by the command in its annotation: a --b"}},
		"marks that show are text": {page: "Write ´<!-- firedrill: skip -->´.\n<!-- firedrill runs this page -->\n" + bash("a"), want: []string{"4@ a\n"}},
		"prompts":                  {page: bash("$ a \\\n  b\nout\n$ c"), want: []string{"2@ a \\\n  b\n\nc\n", "4 lines without a prompt are treated as output: out"}},
		"prompts with a host":      {page: bash("root@m1:~# a\n[ops@m1 ~]$ b"), want: []string{"2@m1 a\nb\n"}},
		"root's prompt":            {page: "´´´console\n# a\nout\n´´´", want: []string{"2@ a\n\n", "3 lines without a prompt are treated as output: out"}},
		"commands of several lines": {page: "´´´console\n$ cat <<E\n$ x\nE\n$ for i in 1; do\n> a |\n> b\n> done\nit's out\n´´´",
			want: []string{"2@ cat <<E\n$ x\nE\nfor i in 1; do\na |\nb\ndone\n\n", "9 lines without a prompt are treated as output: it's out"}},
		"a section by its title":  {page: sections, section: "2. restore etcd", want: inSection},
		"a section by its lines":  {page: sections, section: "6-11", want: inSection},
		"a section by its anchor": {page: sections, section: "#2-restore-etcd", want: inSection},
	} {
		got, err := parse(c.page, c.section, nil)
		if diff := cmp.Diff(c.want, got); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
	}
}

func TestValuesFillPlaceholdersOnce(t *testing.T) {
	got, err := parse("<!-- firedrill: on=<BAD HOST> -->\n"+bash("$ a <BAD HOST>/<x.db> <none>\n$ b <x.db>"), "", map[string]string{"BAD HOST": "m3", "x.db": "<BAD HOST>$1", "none": "<none>"})
	if diff := cmp.Diff([]string{"3@m3 a m3/<BAD HOST>$1 <none>\nb <BAD HOST>$1\n"}, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestDotsAfterEtcdctlNeedAValue(t *testing.T) {
	page := bash("etcdctl ... member list")
	if got, err := parse(page, "", nil); err == nil || !strings.Contains(err.Error(), "...") {
		t.Errorf("got %q and %v, want an error that names the dots", got, err)
	}
	if got, err := parse(page, "", map[string]string{"...": "--user a"}); err != nil || got[0] != "2@ etcdctl --user a member list\n" {
		t.Errorf("got %q and %v, want the flag in the place of the dots", got, err)
	}
}

func TestShellSyntaxIsNoPlaceholder(t *testing.T) {
	for _, text := range []string{
		"sort <in >out", "sort <in>out", "cat <in 2>log", "cat <<EOF>out\nEOF", "cat <<<word>out", "diff <(a) <(b)>out", "exec 3<>file",
		"a # or <NAME>", "a\n# it's <NAME>", `grep '\<a\>'`, "echo '<a>b</a>'", "grep -P '(?<n>a)'", "((a<b && c>d))", "a </dev/null>out",
		"echo waiting ... done", "a # or etcdctl ... get",
	} {
		if got, err := parse(bash(text), "", nil); err != nil || got[0] != "2@ "+text+"\n" {
			t.Errorf("%q gives %q, %v", text, got, err)
		}
	}
}

func TestBadPagesAreRefusedWithTheirLine(t *testing.T) {
	for _, c := range []struct {
		page, section string
		set           map[string]string
		want          string
	}{
		{page: "Only prose.", want: "p.md has no commands to run"},
		{page: "´´´\na\n´´´", want: "(1 block skipped)"},
		{page: "a\x00", want: "not text"},
		{page: strings.Repeat("a", maxBytes+1), want: "larger than 1.0 MiB"},
		{page: "\n<!-- firedrill: of=m2 -->\n" + bash("a"), want: `p.md:2: unknown annotation "firedrill: of=m2"`},
		{page: "<!-- firedrill on=m2 -->\n" + bash("a"), want: "p.md:1: unknown annotation"},
		{page: "<!-- firedrill: -->\n" + bash("a"), want: "p.md:1: unknown annotation"},
		{page: "<!-- firedrill: run: -->\n" + bash("a"), want: "p.md:1: unknown annotation"},
		{page: "<!-- firedrill: skip\n" + bash("a"), want: "p.md:1: the annotation is not closed"},
		{page: bash("a") + "Do <!-- firedrill: run: b\n\nc -->", want: "p.md:4: the annotation is not closed"},
		{page: bash("a") + "<!-- firedrill: skip -->", want: "p.md:4: the annotation is not followed"},
		{page: "<!-- firedrill: skip -->\n# Next\n" + bash("a"), want: "p.md:1: the annotation is not followed"},
		{page: "<!-- firedrill: on=m1 -->\n<!-- firedrill: on=m2 -->\n" + bash("a"), want: "p.md:1: the annotation is not followed"},
		{page: "<!-- firedrill: on=m1 -->\n´´´yaml\na\n´´´", want: "p.md:1: the annotation is followed by a block of yaml"},
		{page: bash("a\necho \"# <member id>\" <IP>:1 <IP>"), want: "p.md:3: <member id> has no value; p.md:3: <IP> has no value"},
		{page: "<!-- firedrill: line=2 skip -->\n" + bash("a"), want: "p.md:1: the annotation refers to line 2, but its block has 1 line"},
		{page: "<!-- firedrill: lines=2-1 skip -->\n" + bash("a\nb"), want: "p.md:1: unknown annotation"},
		{page: "<!-- firedrill: line=1 -->\n" + bash("a"), want: "p.md:1: unknown annotation"},
		{page: "<!-- firedrill: inline -->\n" + bash("a"), want: "p.md:1: the annotation is not followed by inline code"},
		{page: bash("a\nssh ops@$NODE"), want: "p.md:3: ssh logs in to '$NODE', but the cluster has no such host"},
		{page: bash("ssh a\nssh m1\nssh root@a\nssh b"), want: "no such host; p.md:5: ssh logs in to b"},
		{page: bash("ssh a\nssh a\nssh b"), want: "add --set 'a=FILL_IN' --set 'b=FILL_IN'"},
		{page: bash("sudo -i; a"), want: "p.md:2: the line opens a shell"},
		{page: bash("m1# exit"), want: "no commands to run"},
		{page: bash("ssh m1 && sudo -i"), want: "p.md:2: the line opens a shell"},
		{page: marked("line=2 on=m2") + bash("if a; then\nb\nfi"), want: "p.md:3: an annotation refers to line 4"},
		{page: bash(strings.Repeat("ls\n", maxEntries+1)), want: "more than 2000 commands"},
		{page: bash("etcdctl member remove <ID>"), want: "--set 'NAME=$(COMMAND)'"},
		{page: bash("ssh <node1>"), want: "p.md:2: <node1> has no value"},
		{page: bash("ssh <node 1> ls"), want: "p.md:2: <node 1> has no value"},
		{page: bash("a <BAD>"), set: map[string]string{"bad": "m3"}, want: "--set bad matches nothing"},
		{page: bash("a <A>"), set: map[string]string{"A": "b\nc"}, want: "must be a single line"},
		{page: "# One\n" + bash("a"), section: "Two", want: `available headings: "One"`},
		{page: "# One\n# one\n" + bash("a"), section: "One", want: "p.md:2: the heading \"one\" also appears on line 1"},
	} {
		if _, err := parse(c.page, c.section, c.set); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.80q: %v, want %q", c.page, err, c.want)
		}
	}
}

// FuzzStepsKeepThePagesLines checks that an error of the shell can name the page's line.
func FuzzStepsKeepThePagesLines(f *testing.F) {
	f.Add("> - ```sh\n>   $ a\n>   b\n>   ```\n<!-- firedrill: run:\nc -->")
	f.Add("a <!-- firedrill: on=each -->\n\n\tb\n\n\tc")
	f.Fuzz(func(t *testing.T, source string) {
		if strings.Contains(source, "line") || strings.Contains(source, "´") {
			t.Skip("inline code, and a mark for lines, may move text")
		}
		p, _ := parseWith(source, Options{})
		lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(source), "\n")
		for _, s := range p.Steps {
			for i, line := range strings.Split(strings.TrimRight(s.Text, "\n"), "\n") {
				if !strings.Contains(lines[s.Line-1+i], strings.TrimSpace(line)) {
					t.Errorf("line %d of %q is not %q", s.Line+i, source, line)
				}
			}
		}
	})
}
