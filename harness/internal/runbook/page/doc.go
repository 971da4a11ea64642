// Package page interprets a Markdown runbook as an operator would follow it: which lines run, on which hosts, as which user,
// and which of them may fail. The manual's markdown-pages.md has the rules. In identifiers, "page" means the Markdown runbook,
// and "mark" means an annotation of the form <!-- firedrill: ... -->.
//
// It runs nothing.
package page
