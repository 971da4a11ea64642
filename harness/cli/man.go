package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

func (a *app) manCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "man DIR",
		Short: "write the manual pages into a directory",
		Long: "Write a manual page for each command into DIR, which is created if it is missing. SOURCE_DATE_EPOCH sets the date of the\n" +
			"pages.",
		Example: `  # Write the pages, and read the first
  firedrill man pages
  man -l pages/firedrill.1`,
		Args:   usage.OneArg,
		Hidden: true, // `make release` calls it
		RunE: func(c *cobra.Command, args []string) error {
			root := c.Root()
			root.DisableAutoGenTag = true
			asMarkdown(root)
			err := os.MkdirAll(args[0], 0o755)
			if err == nil {
				err = doc.GenManTree(root, &doc.GenManHeader{Source: "firedrill " + version(), Manual: "firedrill"}, args[0])
			}
			if err != nil {
				return fmt.Errorf("write the manual pages: %w", err)
			}
			return nil
		},
	}
}

// special matches the characters that Markdown treats as markup. It also matches code spans and indented lines, which must not
// be escaped.
var special = lazyregexp.New("`[^`]*`|(?m:^(\t|  ).*)|[*_<]")

// asMarkdown escapes the texts of a command and of those below it, because cobra makes manual pages from Markdown.
func asMarkdown(c *cobra.Command) {
	escape := func(text *string) {
		*text = special.ReplaceAllStringFunc(*text, func(found string) string {
			switch {
			case strings.HasPrefix(found, "  "):
				return "    " + found // a Markdown code block requires a deeper indent
			case len(found) > 1:
				return found
			}
			return `\` + found
		})
	}
	escape(&c.Long)
	c.LocalFlags().VisitAll(func(f *pflag.Flag) { escape(&f.Usage) })
	for _, sub := range c.Commands() {
		asMarkdown(sub)
	}
}
