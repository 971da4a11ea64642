package bastion

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/nearest"
)

// The environment variables by which a program finds the drill that it runs in.
const (
	// SocketVariable holds the path of the Server's socket.
	SocketVariable = "FIREDRILL_BASTION"
	// ByVariable holds who types: "restore.sh", or the name of a shell on a game day.
	ByVariable = "FIREDRILL_BY"
	// BackupsVariable holds where the backups are: a directory, or s3://BUCKET/PREFIX.
	BackupsVariable = "FIREDRILL_BACKUPS"
)

// ByCompletion is the By of calls that a shell makes to complete a word.
const ByCompletion = "completion"

// BundleName is the name of the certificates' bundle among the backups.
const BundleName = "pki.bundle.tar.gz"

// Call is one request to an Estate.
type Call struct {
	By   string   // who types; may be ""
	Verb string   // one of the verbs below
	Args []string // as the verb takes them, in order; of any bytes but NUL
}

// The verbs. NAME is a host, PATH and DIR are on that host, relative to its root directory. If
// the standard output is a file, messages go to standard error. Unless documented otherwise, a
// verb reads no standard input and its exit code is 0.
const (
	// List is `ls [--json]`: a line for each host, as PrintHosts has it.
	List = "ls"
	// Exec is `exec NAME COMMAND [ARG…]`: runs one command, as harness.Host.Exec
	// does. The streams and the code are the command's.
	Exec = "exec"
	// Put is `put NAME PATH MODE`: writes standard input to the file PATH, which changes
	// only if the input ends with io.EOF. MODE is in octal, see ParseMode.
	Put = "put"
	// PutTree is `put-tree NAME DIR`: unpacks standard input, a tar, under DIR.
	PutTree = "put-tree"
	// Get is `get NAME PATH`: standard output is the file PATH.
	Get = "get"
	// GetTree is `get-tree NAME DIR`: standard output is DIR as a tar, names
	// relative to it.
	GetTree = "get-tree"
	// Logs is `logs NAME [--follow]`: prints what etcd has logged since the host
	// came up, and with --follow what it logs from now on, until the caller hangs up.
	Logs = "logs"
	// Start is `start NAME [FLAG…]`: starts etcd by writing its manifest, with the flags of the
	// host's first etcd, replaced or extended by those given. FLAG is --name or --name=value.
	// It returns when etcd has started, which may not serve yet.
	Start = "start"
	// Stop is `stop NAME`: stops etcd, by removing its manifest, and returns when
	// its process has ended.
	Stop = "stop"
	// Status is `status NAME [--json]`: the host as PrintHost has it.
	Status = "status"
	// New is `new NAME…`: orders new, clean hosts, and returns when they are up.
	New = "new"
	// On is `on NAME`: powers a host on. It comes back with its disk and addresses.
	On = "on"
	// Off is `off NAME`: powers a host off, as if its plug were pulled.
	Off = "off"
	// Reboot is `reboot NAME`: powers a host off and on.
	Reboot = "reboot"
	// Heal is `heal NAME`: repairs the network and the disk of a host, and prints what was wrong.
	Heal = "heal"
	// Certify is `certify NAME BUNDLE`: makes new certificates for the host, by the authority in
	// the bundle at the path BUNDLE on the host.
	Certify = "certify"
	// Announce is `announce NAME…`: points clients at these hosts, and at no others.
	Announce = "announce"
	// RestartComponents is `restart-components`: restarts the long-lived clients, and returns when
	// each has listed all keys again.
	RestartComponents = "restart-components"
	// StopControllers is `stop-controllers`: ends kube-controller-manager and kube-scheduler. Without
	// Kubernetes it does nothing, and says so.
	StopControllers = "stop-controllers"
	// StartControllers is `start-controllers AFTER`: starts them once the API server has answered for
	// that long, such as 6s.
	StartControllers = "start-controllers"
	// Backups is `backups [--json]`: the backups, the newest first, as PrintBackups has it.
	Backups = "backups"
	// Backup is `backup NAME`: standard output is the backup of this name. One that is damaged,
	// deleted or changed is refused before the first byte.
	Backup = "backup"
	// Bundle is `bundle`: standard output is the certificates' bundle.
	Bundle = "bundle"
	// Env is `env`: standard output is one line of JSON, the current environment of a program
	// (operator.Kit).
	Env = "env"
	// Tool is `tool etcdctl|etcdutl [ARG…]`: records that the caller runs one of etcd's tools,
	// with these arguments (see Masked). The tool may start once something comes on standard
	// output, and its exit code is sent in decimal on standard input. See Main and AwaitTool.
	Tool = "tool"
	// Join is `join WHO`: takes part in a game day under this name, which no other shell has.
	// Standard output is one line of JSON, the shell's environment (operator.Kit). The call
	// lasts until the caller hangs up or the game day is over, and standard error then says why.
	Join = "join"
	// Notice is `notice`: reports on a game day that something is wrong.
	Notice = "notice"
	// Done is `done`: reports that the team has recovered the cluster.
	Done = "done"
	// Leave is `leave`: reports that the team leaves the cluster as it is, because there is
	// nothing to recover or it must not be touched. It ends a game day as Done does.
	Leave = "leave"
	// Resume is `resume`: continues a paused game day.
	Resume = "resume"
	// CallOff is `call-off REASON`: ends a game day before the team does.
	CallOff = "call-off"
)

// Tools are the names of etcd's tools.
var Tools = []string{"etcdctl", "etcdutl"}

// The options of verbs. They stand after the other arguments.
const (
	OptionFollow = "--follow"
	OptionJSON   = "--json"
)

// Signature is how a verb is called.
type Signature struct {
	Verb   string
	Args   string // as they are shown: "NAME DIR"
	Least  int    // how many there are, an option not counted
	Most   int
	Hosts  int    // how many of them, from the first, are hosts' names
	Option string // may stand after them; "": the verb has none
}

const many = 1 << 20 // arguments: no limit

var signatures = []Signature{
	{Verb: List, Option: OptionJSON},
	{Verb: Exec, Args: "NAME COMMAND [ARG…]", Least: 2, Most: many, Hosts: 1},
	{Verb: Put, Args: "NAME PATH MODE", Least: 3, Most: 3, Hosts: 1},
	{Verb: PutTree, Args: "NAME DIR", Least: 2, Most: 2, Hosts: 1},
	{Verb: Get, Args: "NAME PATH", Least: 2, Most: 2, Hosts: 1},
	{Verb: GetTree, Args: "NAME DIR", Least: 2, Most: 2, Hosts: 1},
	{Verb: Logs, Args: "NAME", Least: 1, Most: 1, Hosts: 1, Option: OptionFollow},
	{Verb: Start, Args: "NAME [FLAG…]", Least: 1, Most: many, Hosts: 1},
	{Verb: Stop, Args: "NAME", Least: 1, Most: 1, Hosts: 1},
	{Verb: Status, Args: "NAME", Least: 1, Most: 1, Hosts: 1, Option: OptionJSON},
	{Verb: New, Args: "NAME…", Least: 1, Most: many, Hosts: many},
	{Verb: On, Args: "NAME", Least: 1, Most: 1, Hosts: 1},
	{Verb: Off, Args: "NAME", Least: 1, Most: 1, Hosts: 1},
	{Verb: Reboot, Args: "NAME", Least: 1, Most: 1, Hosts: 1},
	{Verb: Heal, Args: "NAME", Least: 1, Most: 1, Hosts: 1},
	{Verb: Certify, Args: "NAME BUNDLE", Least: 2, Most: 2, Hosts: 1},
	{Verb: Announce, Args: "NAME…", Least: 1, Most: many, Hosts: many},
	{Verb: RestartComponents},
	{Verb: StopControllers},
	{Verb: StartControllers, Args: "AFTER", Least: 1, Most: 1},
	{Verb: Backups, Option: OptionJSON},
	{Verb: Backup, Args: "NAME", Least: 1, Most: 1},
	{Verb: Bundle},
	{Verb: Env},
	{Verb: Tool, Args: "etcdctl|etcdutl [ARG…]", Least: 1, Most: many},
	{Verb: Join, Args: "WHO", Least: 1, Most: 1},
	{Verb: Notice},
	{Verb: Done},
	{Verb: Leave},
	{Verb: Resume},
	{Verb: CallOff, Args: "REASON", Least: 1, Most: 1},
}

// Verbs lists the verbs, in the order in which they are declared.
func Verbs() []string {
	names := make([]string, len(signatures))
	for i, s := range signatures {
		names[i] = s.Verb
	}
	return names
}

// SignatureOf returns how a verb is called; ok is false for an unknown verb.
func SignatureOf(verb string) (s Signature, ok bool) {
	i := slices.IndexFunc(signatures, func(s Signature) bool { return s.Verb == verb })
	if i < 0 {
		return Signature{}, false
	}
	return signatures[i], true
}

func (s Signature) String() string {
	text := s.Verb
	if s.Args != "" {
		text += " " + s.Args
	}
	if s.Option != "" {
		text += " [" + s.Option + "]"
	}
	return text
}

// Check returns an error if the verb or its arguments are wrong. Hosts and backups need not
// exist. Do and Server check every call, so an Estate may index Args as the verb defines them.
func (c Call) Check() error {
	s, ok := SignatureOf(c.Verb)
	if !ok {
		err := fmt.Errorf("there is no verb %q", c.Verb)
		if near := nearest.Names(c.Verb, Verbs()); len(near) > 0 {
			return fmt.Errorf("%w\nhint: did you mean %s?", err, strings.Join(near, " or "))
		}
		return fmt.Errorf("%w\nhint: the verbs are %s", err, strings.Join(Verbs(), ", "))
	}
	if err := s.check(c); err != nil {
		return fmt.Errorf("%s: %w\nhint: usage: %s", c.Verb, err, s)
	}
	return nil
}

func (s Signature) check(c Call) error {
	if !printable(c.By) {
		return fmt.Errorf("%q is not a name: use one line of text with at most %d bytes", c.By, mostBy)
	}
	args := c.Args
	if s.Option != "" && len(args) > 0 && args[len(args)-1] == s.Option {
		args = args[:len(args)-1]
	}
	if len(args) < s.Least || len(args) > s.Most {
		return fmt.Errorf("it got %d arguments", len(c.Args))
	}
	for i, arg := range args {
		switch {
		case i < s.Hosts && !harness.ValidHostName(arg):
			return fmt.Errorf("%q is not a host name: use lower-case letters, digits and -", arg)
		case strings.Contains(arg, "\x00"):
			return fmt.Errorf("argument %q holds a NUL", arg)
		case i == s.Hosts && arg == "":
			return errors.New("an argument is empty")
		case i >= s.Hosts && s.Verb == Start:
			if err := checkFlag(arg); err != nil {
				return err
			}
		}
	}
	switch s.Verb {
	case Tool:
		if !slices.Contains(Tools, args[0]) {
			return fmt.Errorf("%q is not one of etcd's tools", args[0])
		}
	case Put:
		_, err := ParseMode(args[2])
		return err
	case StartControllers:
		if after, err := time.ParseDuration(args[0]); err != nil || after < 0 {
			return fmt.Errorf("%q is not a duration from 0s on", args[0])
		}
	case Join, CallOff: // both are for people to read
		if !printable(args[0]) {
			return fmt.Errorf("%q is not one line of text with at most %d bytes", args[0], mostBy)
		}
	}
	return nil
}

const mostBy = 200 // bytes

func printable(text string) bool {
	return len(text) <= mostBy && utf8.ValidString(text) && !strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsPrint(c) })
}

// checkFlag returns what is wrong with a flag of etcd.
func checkFlag(arg string) error {
	flag, dashed := strings.CutPrefix(arg, "--")
	if name, _, _ := strings.Cut(flag, "="); !dashed || name == "" || strings.ContainsAny(arg, " \n\t'") {
		return fmt.Errorf("etcd's flag %q: give it as --name=value", arg)
	}
	return nil
}

// Option reports whether the call has its verb's option.
func (c Call) Option() bool {
	s, _ := SignatureOf(c.Verb)
	return s.Option != "" && len(c.Args) > 0 && c.Args[len(c.Args)-1] == s.Option
}

// FormatMode writes a file's permissions as Put takes them.
func FormatMode(mode fs.FileMode) string { return fmt.Sprintf("%04o", uint32(mode.Perm())) }

// ParseMode reads a file's permissions, in octal: from 0 to 0777.
func ParseMode(text string) (fs.FileMode, error) {
	mode, err := strconv.ParseUint(text, 8, 32)
	if err != nil || mode > 0o777 {
		return 0, fmt.Errorf("%q is not a file mode: give it in octal, for example 0600", text)
	}
	return fs.FileMode(mode), nil
}
