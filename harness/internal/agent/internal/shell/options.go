//go:build linux

package shell

import (
	"slices"
	"strings"
)

// usageError says that a command was called in a way that the original refuses too.
type usageError string

func (e usageError) Error() string { return string(e) }

// unsupportedError names a part of a call that the original may accept, and that our command cannot imitate.
type unsupportedError string

func (e unsupportedError) Error() string {
	return "the drill's imitation does not support " + string(e)
}

// flags has the value of each option in a call, by its letter.
type flags map[rune]string

// has reports whether the call has one of the options.
func (f flags) has(letters ...rune) bool {
	return slices.ContainsFunc(letters, func(letter rune) bool { _, ok := f[letter]; return ok })
}

// options parses arguments as GNU's getopt_long(3) does, so options may follow operands. known lists the letters, with a colon
// after each that takes a value. long maps long options to letters.
func options(args []string, known string, long map[string]rune) (set flags, operands []string, err error) {
	set = flags{}
	for ; len(args) > 0; args = args[1:] {
		arg := args[0]
		if arg == "--" {
			return set, append(operands, args[1:]...), nil
		}
		letters, isOption := strings.CutPrefix(arg, "-")
		if !isOption || letters == "" {
			operands = append(operands, arg)
			continue
		}
		name, value, hasValue := strings.Cut(arg, "=")
		if letter, ok := long[name]; ok && (!hasValue || takesValue(known, letter)) {
			letters = string(letter) + value
		}
		for i, letter := range letters {
			if letter == ':' || !strings.ContainsRune(known, letter) {
				return nil, nil, unsupportedError("the option " + name)
			}
			set[letter] = ""
			if !takesValue(known, letter) {
				continue
			}
			set[letter] = letters[i+1:]
			if set[letter] == "" && !hasValue {
				if len(args) == 1 {
					return nil, nil, usageError(arg + " requires a value")
				}
				args = args[1:]
				set[letter] = args[0]
			}
			break
		}
	}
	return set, operands, nil
}

func takesValue(known string, letter rune) bool { return strings.Contains(known, string(letter)+":") }
