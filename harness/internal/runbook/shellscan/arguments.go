package shellscan

import (
	"slices"
	"strings"
)

// isShort reports whether an argument is one or more short flags, as -rf.
func isShort(arg string) bool { return len(arg) > 1 && arg[0] == '-' && arg[1] != '-' }

// HasShort reports whether a short flag is given, alone or with others.
func HasShort(args []string, flag rune) bool {
	return slices.ContainsFunc(args, func(arg string) bool { return isShort(arg) && strings.ContainsRune(arg, flag) })
}

// Operands returns the arguments that are not flags.
func Operands(args []string) []string {
	return slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "" || arg[0] == '-' })
}

// Values returns the values of these flags, in the forms --name value, --name=value, -nvalue and -abn value.
func Values(args []string, flags ...string) (all []string) {
	for i, arg := range args {
		for _, flag := range flags {
			joined := flag + "="
			if isShort(flag) {
				joined = flag
			}
			if value, ok := strings.CutPrefix(arg, joined); ok && value != "" {
				all = append(all, value)
			} else if i+1 < len(args) && (arg == flag || (isShort(flag) && isShort(arg) && strings.HasSuffix(arg, flag[1:]))) {
				all = append(all, args[i+1])
			}
		}
	}
	return all
}

// Last returns the last argument, or "".
func Last(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[len(args)-1]
}

// replaced returns the arguments with each occurrence of a placeholder, such as {}, replaced by value.
func replaced(args []string, mark, value string) (out []string) {
	for _, arg := range args {
		out = append(out, strings.ReplaceAll(arg, mark, value))
	}
	return out
}

// trapHandler returns the commands among the arguments of trap, or "" if it only prints or resets traps.
func trapHandler(args []string) string {
	if len(args) > 0 && args[0] == "--" {
		args = args[1:]
	}
	if len(args) < 2 || strings.HasPrefix(args[0], "-") {
		return ""
	}
	return args[0]
}
