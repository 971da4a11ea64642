package operation

import "strings"

// Operation describes one kind of call to a drill.
type Operation struct {
	Verb string // the name on the wire
	// Args names the arguments. A leading NAME is a host, brackets mark an optional argument, and … repeats the last one.
	Args   string
	Option string                    // "--json" or "--follow", which may follow the arguments
	Check  func(args []string) error // checks more than the number of arguments and the host names; may be nil

	Effect  Effect
	Raw     bool // its output is a file, a log or a secret, and is not recorded
	GameDay bool // it works only on a game day

	// Command is the subcommand that a user types after "firedrill". Typed is the whole command line, if it is not simply
	// Command and the arguments. Summary is the text for the timeline, if it differs from the command line. In Typed and
	// Summary, the names from Args are placeholders for the arguments.
	Command, Typed, Summary string

	// Short, Long and Example are help texts. A CLI command is generated for each operation that has them.
	Short, Long, Example string
}

// Effect says whether an operation changes the cluster.
type Effect int

// The effects. The zero value is invalid, because a change that is taken for a read would be missed by the checks.
const (
	Reads       Effect = iota + 1
	Changes            // changes a host, or the clients' endpoints
	WritesFiles        // changes a host, and may overwrite its data
	RunsCommand        // runs its arguments, so the effect depends on them
)

// Many stands for an unlimited number of arguments or hosts.
const Many = 1 << 20

// Of returns the operation of a verb, or the zero value if there is none.
func Of(verb string) Operation {
	for _, op := range Table {
		if op.Verb == verb {
			return op
		}
	}
	return Operation{}
}

// Verbs lists the verbs of Table.
func Verbs() []string {
	verbs := make([]string, len(Table))
	for i, op := range Table {
		verbs[i] = op.Verb
	}
	return verbs
}

// Usage returns the verb with its arguments and its option.
func (op Operation) Usage() string {
	text := strings.TrimSpace(op.Verb + " " + op.Args)
	if op.Option != "" {
		text += " [" + op.Option + "]"
	}
	return text
}

// Arity returns the least and the greatest number of arguments.
func (op Operation) Arity() (minArgs, maxArgs int) {
	maxArgs = len(strings.Fields(op.Args))
	minArgs = maxArgs - strings.Count(op.Args, "[")
	if strings.Contains(op.Args, "…") {
		maxArgs = Many
	}
	return minArgs, maxArgs
}

// Hosts returns how many of the first arguments are host names.
func (op Operation) Hosts() int {
	first, _, _ := strings.Cut(op.Args, " ")
	return map[string]int{"NAME": 1, "NAME…": Many}[first]
}

// Fill replaces the words of Args in a template with the arguments.
func (op Operation) Fill(template string, args []string) string {
	var pairs []string
	for i, name := range strings.Fields(op.Args) {
		values := args[min(i, len(args)):]
		if !strings.Contains(name, "…") && len(values) > 1 {
			values = values[:1]
		}
		pairs = append(pairs, name, strings.Join(values, " "))
	}
	return strings.TrimSpace(strings.NewReplacer(pairs...).Replace(template))
}
