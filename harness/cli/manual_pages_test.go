package cli

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	tableast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/manualpage"
)

const (
	manualIndex       = manualpage.Dir + "/README.md"
	maxPagesInReadme  = 12
	maxLinesToCommand = 12
	maxWordsInCell    = 35
)

// pageRules apply to each Markdown file of the repository. A rule returns its problems.
var pageRules = map[string]func(documentation, parsedPage) []string{
	"links resolve":           brokenLinks,
	"index is complete":       pagesMissingInIndex,
	"README links few pages":  surplusLinksInReadme,
	"commands parse":          wrongCommands,
	"tasks have their shape":  misshapenTask,
	"cells are short":         longCells,
	"pages lie in the manual": misplacedPage,
	"topics are unique":       ambiguousTopic,
}

// documentedTops are the entries of the top level that may hold pages. A walk of the top level itself would make Go's test cache
// forget this package after each change in .git or bin.
var documentedTops = []string{".ci", ".github", "README.md", "cmd", "fixtures", "harness", "recovery", "reports", "scenarios"}

func TestManualKeepsItsRules(t *testing.T) {
	t.Parallel()
	docs := readDocumentation(t, os.DirFS("../.."), documentedTops...)
	if _, found := docs.pages[manualIndex]; !found {
		t.Errorf("%s is missing", manualIndex)
	}
	for name, rule := range pageRules {
		t.Run(name, func(t *testing.T) {
			for _, page := range docs.pages {
				for _, problem := range rule(docs, page) {
					t.Errorf("%s: %s", page.Path, problem)
				}
			}
		})
	}
}

func TestManualRulesFindMistakes(t *testing.T) {
	t.Parallel()
	const (
		task    = manualpage.Dir + "/02-task.md"
		command = "```\nfiredrill test\n```\n"
	)
	links := func(n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, "[a](%d.md) [b](%[1]d.md#b)\n", i)
		}
		return b.String()
	}
	cell := func(n int) string { return "| a |\n| - |\n| " + strings.Repeat("word ", n) + "|\n" }
	for _, c := range []struct{ rule, file, markdown, want string }{
		{"links resolve", task, "[a](01-install.md#the-etcd_x-file-1) [b](https://etcd.io) `[c](d)`", ""},
		{"links resolve", task, "[a](gone.md)", "gone.md"},
		{"links resolve", task, "![a](gone.png)", "gone.png"},
		{"links resolve", task, "[a](01-install.md#gone)", "no such heading"},
		{"links resolve", task, "[a](#comment)\n```\n# comment\n```", "no such heading"},
		{"index is complete", manualIndex, "[a](01-install.md)", ""},
		{"index is complete", manualIndex, "# Manual", "01-install.md"},
		{"README links few pages", "README.md", links(12), ""},
		{"README links few pages", "README.md", links(13), "13 pages"},
		{"tasks have their shape", task, strings.Repeat("\n", 10) + command + "## Limits", ""},
		{"tasks have their shape", task, strings.Repeat("\n", 11) + command + "## Limits", "no command"},
		{"tasks have their shape", task, "```yaml\na: b\n```\n## Limits", "no command"},
		{"tasks have their shape", task, command + "## Limits\n## More", `"More"`},
		{"cells are short", task, cell(35), ""},
		{"cells are short", task, cell(36), "36 words"},
		{"pages lie in the manual", "reports/README.md", "", ""},
		{"pages lie in the manual", "reports/usage.md", "", "move it"},
		{"topics are unique", manualpage.Dir + "/reference/install.md", "", "01-install.md"},
		{"topics are unique", manualpage.Dir + "/02-run.md", "", "a command"},
	} {
		docs := readDocumentation(t, fstest.MapFS{
			manualpage.Dir + "/01-install.md": {Data: []byte("# The `ETCD_X` file\n## The ETCD_X file?")},
			c.file:                            {Data: []byte(c.markdown)},
		}, ".")
		expectProblem(t, c.markdown, pageRules[c.rule](docs, docs.pages[c.file]), c.want)
	}
}

// expectProblem expects one problem that contains want, or none if want is empty.
func expectProblem(t *testing.T, markdown string, got []string, want string) {
	t.Helper()
	if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(got[0], want)) {
		t.Errorf("%q has the problems %q, want %q", markdown, got, want)
	}
}

// documentation is a repository with its Markdown files, except for runbooks and test data.
type documentation struct {
	files fs.FS
	pages map[string]parsedPage
}

// holdsDocumentation reports whether a directory with this name is searched for pages. Hidden directories belong to tools
// such as editors, except for the repository's own.
func holdsDocumentation(name string) bool {
	if strings.HasPrefix(name, ".") {
		return slices.Contains([]string{".", ".ci", ".github"}, name)
	}
	return !slices.Contains([]string{"bin", "firedrill-runs", "runbooks", "testdata"}, name)
}

func readDocumentation(t *testing.T, files fs.FS, tops ...string) documentation {
	t.Helper()
	docs := documentation{files: files, pages: map[string]parsedPage{}}
	read := func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && !holdsDocumentation(d.Name()) {
			return fs.SkipDir
		}
		if err != nil || path.Ext(name) != ".md" {
			return err
		}
		markdown, err := fs.ReadFile(files, name)
		docs.pages[name] = parsePage(name, markdown)
		return err
	}
	for _, top := range tops {
		if err := fs.WalkDir(files, top, read); err != nil {
			t.Fatal(err)
		}
	}
	return docs
}

// parsedPage is a Markdown file as GitHub reads it.
type parsedPage struct {
	manualpage.Page
	source []byte
	root   ast.Node
}

func parsePage(name string, source []byte) parsedPage {
	root := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source))
	return parsedPage{Path: name, Markdown: string(source), source: source, root: root}
}

// nodesBelow returns the descendants of a node that have the type N.
func nodesBelow[N ast.Node](parent ast.Node) (found []N) {
	for child := parent.FirstChild(); child != nil; child = child.NextSibling() {
		if n, ok := child.(N); ok {
			found = append(found, n)
		}
		found = append(found, nodesBelow[N](child)...)
	}
	return found
}

// plain returns the text of a node without its markup.
func (p parsedPage) plain(n ast.Node) string {
	var b strings.Builder
	for _, piece := range nodesBelow[*ast.Text](n) {
		b.Write(piece.Value(p.source))
	}
	return strings.ReplaceAll(b.String(), "\n", " ")
}

func (p parsedPage) links() (links []string) {
	for _, link := range nodesBelow[*ast.Link](p.root) {
		links = append(links, string(link.Destination))
	}
	for _, image := range nodesBelow[*ast.Image](p.root) {
		links = append(links, string(image.Destination))
	}
	return links
}

// linkedPages returns the other Markdown files to which the page links.
func (p parsedPage) linkedPages() (files []string) {
	for _, link := range p.links() {
		if file, _ := p.Resolve(link); path.Ext(file) == ".md" && file != p.Path && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// anchors returns the anchors that GitHub gives to the headings.
func (p parsedPage) anchors() (anchors []string) {
	punctuation := regexp.MustCompile(`[^\pL\d_ -]`)
	for _, heading := range nodesBelow[*ast.Heading](p.root) {
		name := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(p.plain(heading)), ""), " ", "-")
		anchor := name
		for n := 1; slices.Contains(anchors, anchor); n++ {
			anchor = fmt.Sprintf("%s-%d", name, n)
		}
		anchors = append(anchors, anchor)
	}
	return anchors
}

func brokenLinks(docs documentation, p parsedPage) (problems []string) {
	for _, link := range p.links() {
		file, anchor := p.Resolve(link)
		if file == "" {
			continue
		}
		target, isPage := docs.pages[file]
		if _, err := fs.Stat(docs.files, file); err != nil {
			problems = append(problems, fmt.Sprintf("link to %s: %v", link, err))
		} else if anchor != "" && (!isPage || !slices.Contains(target.anchors(), anchor)) {
			problems = append(problems, fmt.Sprintf("link to %s: no such heading", link))
		}
	}
	return problems
}

func pagesMissingInIndex(docs documentation, p parsedPage) (problems []string) {
	if p.Path != manualIndex {
		return nil
	}
	linked := p.linkedPages()
	for file, page := range docs.pages {
		if page.Topic() != "" && file != manualIndex && !slices.Contains(linked, file) {
			problems = append(problems, "no link to "+file)
		}
	}
	return problems
}

func surplusLinksInReadme(_ documentation, p parsedPage) []string {
	if n := len(p.linkedPages()); p.Path == "README.md" && n > maxPagesInReadme {
		return []string{fmt.Sprintf("links to %d pages, want at most %d", n, maxPagesInReadme)}
	}
	return nil
}

func misshapenTask(_ documentation, p parsedPage) (problems []string) {
	if path.Dir(p.Path) != manualpage.Dir || p.Path == manualIndex || p.Topic() == "changelog" {
		return nil
	}
	isEarlyCommand := func(block *ast.FencedCodeBlock) bool {
		isShell := slices.Contains([]string{"", "sh", "bash", "console"}, string(block.Language(p.source)))
		return isShell && block.Lines().Len() > 0 && strings.Count(p.Markdown[:block.Lines().At(0).Start], "\n") < maxLinesToCommand
	}
	if !slices.ContainsFunc(nodesBelow[*ast.FencedCodeBlock](p.root), isEarlyCommand) {
		problems = append(problems, fmt.Sprintf("no command in the first %d lines", maxLinesToCommand))
	}
	last := ""
	for _, heading := range nodesBelow[*ast.Heading](p.root) {
		if heading.Level == 2 {
			last = p.plain(heading)
		}
	}
	if last != "Limits" {
		problems = append(problems, fmt.Sprintf("the last section is %q, want Limits", last))
	}
	return problems
}

func longCells(_ documentation, p parsedPage) (problems []string) {
	for _, cell := range nodesBelow[*tableast.TableCell](p.root) {
		if n := len(strings.Fields(p.plain(cell))); n > maxWordsInCell {
			problems = append(problems, fmt.Sprintf("the cell %.50q has %d words, want at most %d", p.plain(cell), n, maxWordsInCell))
		}
	}
	return problems
}

func misplacedPage(_ documentation, p parsedPage) []string {
	if p.Path == ".github/CONTRIBUTING.md" {
		return nil // GitHub looks for it there
	}
	if dir := path.Dir(p.Path); dir == manualpage.Dir || dir == manualpage.Dir+"/reference" || path.Base(p.Path) == "README.md" {
		return nil
	}
	return []string{"only a README.md may lie here; move it into " + manualpage.Dir}
}

func ambiguousTopic(docs documentation, p parsedPage) (problems []string) {
	if p.Topic() == "" {
		return nil
	}
	if c, _, _ := commandTree().Find([]string{p.Topic()}); c.HasParent() {
		problems = append(problems, "its topic is also a command")
	}
	for file, other := range docs.pages {
		if file != p.Path && other.Topic() == p.Topic() {
			problems = append(problems, "its topic is also that of "+file)
		}
	}
	return problems
}
