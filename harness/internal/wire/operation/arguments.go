package operation

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Tools are the names of etcd's tools.
var Tools = []string{"etcdctl", "etcdutl"}

func checkTool(args []string) error {
	if !slices.Contains(Tools, args[0]) {
		return fmt.Errorf("%q is not one of etcd's tools", args[0])
	}
	return nil
}

func checkEtcdFlags(args []string) error {
	for _, arg := range args[1:] {
		flag, dashed := strings.CutPrefix(arg, "--")
		if name, _, _ := strings.Cut(flag, "="); !dashed || name == "" || strings.ContainsAny(arg, " \n\t'") {
			return fmt.Errorf("invalid etcd flag %q: use the form --name=value", arg)
		}
	}
	return nil
}

func checkDuration(args []string) error {
	if d, err := time.ParseDuration(args[0]); err != nil || d < 0 {
		return fmt.Errorf("%q is not a duration of 0s or more", args[0])
	}
	return nil
}

// CheckLine returns an error unless the first argument is a short line of printable text.
func CheckLine(args []string) error {
	const maxBytes = 200
	text := args[0]
	if len(text) > maxBytes || !utf8.ValidString(text) || strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsPrint(c) }) {
		return fmt.Errorf("%q must be a single line of text of at most %d bytes", text, maxBytes)
	}
	return nil
}

func checkSize(args []string) error {
	for _, n := range args[:2] {
		if _, err := strconv.ParseUint(n, 10, 16); err != nil {
			return fmt.Errorf("%q is not a valid number of terminal rows or columns", n)
		}
	}
	return nil
}

func checkMode(args []string) error {
	_, err := ParseMode(args[2])
	return err
}

// ParseMode reads a file's permissions in octal, from 0 to 0777.
func ParseMode(text string) (fs.FileMode, error) {
	mode, err := strconv.ParseUint(text, 8, 32)
	if err != nil || mode > 0o777 {
		return 0, fmt.Errorf("%q is not a file mode: use octal, for example 0600", text)
	}
	return fs.FileMode(mode), nil
}
