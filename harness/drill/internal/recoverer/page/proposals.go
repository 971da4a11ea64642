package page

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
)

// Proposal is a mark or a flag that a page may still need. It is a guess, so it changes nothing.
type Proposal struct {
	Line    int
	Problem string // the beginning of a sentence, which Text ends
	Text    string
	Remedy  string
}

var (
	// usualCommand matches a call of a program that recoveries use.
	usualCommand = regexp.MustCompile(`^(\w+=\S+ +)*(sudo|ssh|scp|systemctl|etcdctl|etcdutl|kubectl|kubeadm|crictl|mv|cp|rm|mkdir|chown|sed) +\S+ +\S`)
	// placeComment matches "# On m1" and "# Run this on all nodes".
	placeComment = regexp.MustCompile(`(?i)^\s*#+ *(?:\w+ +){0,2}on +(?:the +)?(?:(each|every|all)\b|([\w.-]*\w))`)
	// template matches placeholders that a shell accepts.
	template = regexp.MustCompile(`\{\{ *[A-Z][A-Z\d_]* *\}\}|YYYY-?MM-?DD(?:[-_T]?HH-?MM(?:-?SS)?)?`)
)

func (p *Page) propose(line int, problem, text, remedy string) {
	p.Proposals = append(p.Proposals, Proposal{Line: line, Problem: problem, Text: strings.TrimSpace(text), Remedy: remedy})
}

func (p *Page) proposeInline(b block) {
	if usualCommand.MatchString(b.text) && command.PurposeOf(b.text) == command.Change {
		p.propose(b.line, "inline code does not run:", b.text, "if it is a step, put <!-- firedrill: inline --> before it")
	}
}

func (p *Page) proposeBare(b block) {
	if b.language == "" && !looksLikeOutput(b.text) {
		first, _, _ := strings.Cut(b.text, "\n")
		p.propose(b.line, "blocks without a language do not run:", first, "add --bare-blocks")
	}
}

func (p *Page) proposeForLines(b block, lines []line, o Options) {
	var comments []int // the indexes of those that name a place
	for i, l := range lines {
		if comment, ok := strings.CutPrefix(l.text, "# "); ok && usualCommand.MatchString(comment) {
			p.propose(l.number, "comments do not run:", l.text, `if "# " is a prompt, put <!-- firedrill: prompt=# --> before the block`)
		}
		if l.isCommand() {
			for _, text := range template.FindAllString(l.text, -1) {
				p.propose(l.number, "this may be a placeholder:", text, "--set 'TEXT=VALUE' replaces any text")
			}
		}
		if l.mark.on != "" || l.mark.skip {
			continue
		}
		if host := l.prompt.host; host != "" && o.Host(host) == "" && o.On == "" {
			p.propose(l.number, "a prompt names an unknown host:", host, "if it is one, add --set NAME=HOST")
		}
		if placeIn(l.text, o) != "" {
			comments = append(comments, i)
		}
	}
	for n, first := range comments {
		end := len(lines)
		if n+1 < len(comments) {
			end = comments[n+1]
		}
		if place := placeIn(lines[first].text, o); place != o.On && !strings.Contains(textOf(lines[first:end]), "ssh ") {
			remedy := fmt.Sprintf("put <!-- firedrill: lines=%d-%d on=%s --> before the block", first+1, end, place)
			p.propose(b.line+first, "a comment does not move its lines:", lines[first].text, remedy)
		}
	}
}

// placeIn returns the machines that a comment names, or "".
func placeIn(comment string, o Options) string {
	switch m := placeComment.FindStringSubmatch(comment); {
	case m == nil:
		return ""
	case m[1] != "":
		return Each
	case o.Host(m[2]) != "":
		return m[2]
	}
	return ""
}
