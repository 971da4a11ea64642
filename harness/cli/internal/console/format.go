package console

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/reports"
)

// The formats of results.
const (
	Text     = "text"
	Wide     = "wide" // text with more columns
	JSON     = "json"
	YAML     = "yaml" // with the keys of JSON
	Markdown = "markdown"
)

// JSON reports whether the command must print its result as JSON. It does so for YAML too, because Out converts it.
func (c *Console) JSON() bool { return c.Format == JSON || c.Format == YAML }

// Result prints the text of a result, or calls encode if the format is JSON.
func (c *Console) Result(text string, encode func(io.Writer) error) error {
	if c.JSON() {
		var encoded strings.Builder
		if err := encode(&encoded); err != nil {
			return err
		}
		text = encoded.String()
	}
	c.Print(text)
	return nil
}

// Line returns an encoder for Result that writes a value as one line of JSON.
func Line(value any) func(io.Writer) error {
	return func(w io.Writer) error { return reports.NewEncoder(w).Encode(value) }
}

// AddFormatFlags adds -o, which takes text, json, yaml and the given formats. --json and --markdown are aliases.
func (c *Console) AddFormatFlags(cmd *cobra.Command, more ...string) {
	c.Format = Text
	formats := append([]string{Text, JSON, YAML}, more...)
	last := len(formats) - 1
	f := cmd.Flags()
	f.VarP(&formatFlag{c, c.Out, formats}, "output", "o", "print the result as "+strings.Join(formats[:last], ", ")+" or "+formats[last])
	usage.Complete(cmd, "output", formats...)
	for _, format := range []string{JSON, Markdown} {
		if !slices.Contains(formats, format) {
			continue
		}
		f.BoolFunc(format, "print the result as "+format+", like -o "+format, func(is string) error {
			wanted, err := strconv.ParseBool(is)
			switch {
			case err != nil || !wanted:
				return err
			case f.Changed("output") && c.Format != format:
				return fmt.Errorf("the output format is already set to %s", c.Format)
			}
			return f.Set("output", format)
		})
	}
}

// formatFlag is the value of -o.
type formatFlag struct {
	console *Console
	out     io.Writer // without the conversion to YAML
	formats []string
}

func (f *formatFlag) String() string { return f.console.Format }

func (*formatFlag) Type() string { return "format" }

func (f *formatFlag) Set(format string) error {
	if !slices.Contains(f.formats, format) {
		return fmt.Errorf("must be one of %s", strings.Join(f.formats, ", "))
	}
	f.console.Format = format
	f.console.Out = f.out
	if format == YAML {
		f.console.Out = &yamlWriter{to: f.out}
	}
	return nil
}
