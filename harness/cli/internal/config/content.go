package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// pathPlaceholders are the words by which the help of a flag calls a value that is a path.
var pathPlaceholders = []string{"file", "directory", "path", "program", "location"}

// refuseContent returns an error if a flag for a path got several lines, as from "$(cat FILE)". They may hold a secret, which any
// later error would quote.
func refuseContent(f *pflag.Flag, values []string) error {
	placeholder, _ := pflag.UnquoteUsage(f)
	takesPath := option.Named(f.Name).Is(option.Path) || slices.Contains(pathPlaceholders, placeholder)
	if takesPath && strings.Contains(strings.Join(values, ""), "\n") {
		return hint.Add(fmt.Errorf("--%s requires a path, but got several lines", f.Name), "pass the path of the file, and not its content")
	}
	return nil
}
