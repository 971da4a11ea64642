package render

import (
	"embed"
	"fmt"
	"html/template"
	"io"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

var (
	//go:embed html/*.tmpl
	templateFiles embed.FS
	//go:embed html/page.css
	pageCSS string
)

// templates are parsed on first use, because this binary is also the agent and etcd, which start often.
var templates = sync.OnceValue(func() *template.Template {
	funcs := template.FuncMap{"swatch": swatch, "tone": tone, "capital": words.Capital, "count": words.Count[int]}
	return template.Must(template.New("").Funcs(funcs).ParseFS(templateFiles, "html/*.tmpl"))
})

// writePage writes an HTML report. html/sections.tmpl renders a result, and html/pages.tmpl has the surrounding page.
func writePage(w io.Writer, name, title string, content any) error {
	err := templates().ExecuteTemplate(w, name, map[string]any{
		"Title": title, "Content": content,
		"CSS": template.CSS(pageCSS + chart.CSS + chart.PeopleCSS), "Patterns": template.HTML(chart.Patterns + chart.PeoplePatterns),
	})
	if err != nil {
		return fmt.Errorf("write the HTML report: %w", err)
	}
	return nil
}

// tone returns the CSS class for the word of a verdict.
func tone(word string) string {
	for _, v := range []harness.Verdict{harness.Held, harness.Violated} {
		if word == v.Word() {
			return v.String()
		}
	}
	return harness.Inconclusive.String()
}

func swatch(e sections.LegendEntry) template.HTML {
	return template.HTML(chart.Swatch(e.Form, e.Paint))
}
