package lack

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// message describes an error message about a missing dependency.
type message struct {
	kind    harness.LackKind
	marker  string // a part of each such line, which is quicker to find than the pattern
	pattern *lazyregexp.Regexp
	name    string // a template for Regexp.Expand
}

// capturing returns a message whose pattern captures the dependency's name in its first group.
func capturing(kind harness.LackKind, marker, pattern string) message {
	return message{kind, marker, lazyregexp.New(pattern), "$1"}
}

// fixed returns a message that always indicates the same dependency.
func fixed(kind harness.LackKind, marker, name string) message {
	return message{kind, marker, lazyregexp.New(""), name}
}

// Repository is the dependency name for any package repository that cannot be reached.
const Repository = "a package repository"

// ComposeFile is the name of a file that Compose did not find in the working directory.
const ComposeFile = "compose.yaml"

// UnlistedContainer is the name of a container that a runbook did not find by `docker ps`.
const UnlistedContainer = "that `docker ps` was to find"

const (
	fromRegistry    = "from a registry" // the name of an image that the message does not name
	noFile          = "o such file"
	unlistedProfile = "S3 by a profile that cluster.yaml does not list"
)

// messages lists the errors of Debian 12's programs and of ansible-core 2.14. The first match is used.
var messages = []message{
	capturing(harness.LacksProgram, "not found", `: ([^\s:]+): command not found`),         // bash, sudo
	capturing(harness.LacksProgram, "not found", `\d: (?:exec: |eval: )?(\S+): not found`), // dash
	capturing(harness.LacksProgram, noFile, `\b(?:env|xargs|nice|failed to run command|failed to execute):? [‘']?([^\s’':]+)[’']?: No such file`),
	capturing(harness.LacksProgram, noFile, `(?:line \d+|bash): (/\S*bin/[^\s/]+): No such file`),
	capturing(harness.LacksProgram, noFile, `\[Errno 2\] No such file or directory: b'([^']+)'`), // Ansible's command
	capturing(harness.LacksProgram, "required executable", `required executable \\?"?([\w.+-]+)`),
	capturing(harness.LacksProgram, "the interpreter", `^the interpreter (\S+) is not installed`),
	fixed(harness.LacksProgram, "the drill's crictl is an imitation", "crictl with this command or flag"),

	capturing(harness.LacksPythonModule, "No module named", `No module named '?([\w.]+)`),
	capturing(harness.LacksPythonModule, "required Python library", `required Python library \((\w+)`),
	capturing(harness.LacksPythonModule, "You need to install", `You need to install \\?"(\w+)`),

	capturing(harness.LacksAnsibleModule, "resolve module", `couldn't resolve module/action '([^']+)'`),
	capturing(harness.LacksAnsibleModule, "Could not load", `Could not load \\?"([\w.]+)\\?"`),
	capturing(harness.LacksAnsibleModule, " named '", `[Nn]o (?:filter|test) named '([^']+)'`),
	capturing(harness.LacksAnsibleModule, "lookup plugin", `lookup plugin \((\S+)\) not found`),
	capturing(harness.LacksAnsibleModule, "Invalid callback", `Invalid callback for stdout specified: (\S+)`),
	capturing(harness.LacksAnsibleModule, "the role", `the role '(\w+\.[\w.-]+)' was not found`),
	{harness.LacksFile, "the role", lazyregexp.New(`the role '([^']+)' was not found`), "../roles/$1"},

	capturing(harness.LacksUnit, "Unit ", `Unit (?:file )?(\S+) (?:not found|not loaded|could not be found|does not exist)`),
	capturing(harness.LacksUnit, "requested service", `Could not find the requested service ([^\s:]+)`),
	capturing(harness.LacksUnit, "unrecognized service", `(\S+): unrecognized service`),

	fixed(harness.LacksNetwork, "E: Unable to locate package", Repository),
	fixed(harness.LacksNetwork, "has no installation candidate", Repository),
	fixed(harness.LacksNetwork, "Failed to fetch http", Repository),
	fixed(harness.LacksNetwork, "python3-apt must be installed", Repository),
	fixed(harness.LacksNetwork, "No package matching", Repository),
	capturing(harness.LacksNetwork, "failed to do request", `dial tcp: lookup ([\w.-]+)`), // containerd, which pulls an image for the runbook
	// Paramiko supports no wildcards, so it knows a host's key only under the names in the cluster's files.
	capturing(harness.LacksNetwork, "not found in known_hosts", `Server '\[?([\w.-]+)`),
	fixed(harness.LacksNetwork, "NoSuchBucket", "an S3 bucket that cluster.yaml does not list"),
	fixed(harness.LacksNetwork, "The config profile (", unlistedProfile),               // aws
	fixed(harness.LacksNetwork, "didn't find section in config file", unlistedProfile), // rclone

	capturing(harness.LacksPrivilege, "mount: ",
		`\b(u?mount): .*(?:permission denied|must be superuser|not mounted|no mount point|special device|can't find|bad option|unknown filesystem|loop device)`),
	capturing(harness.LacksPrivilege, "sysctl: ", `(sysctl): .*(?:permission denied|Read-only file system)`),
	capturing(harness.LacksPrivilege, "Operation not permitted", `\b(chattr|dmesg|nsenter|swapoff|tcpdump|unshare): `),
	fixed(harness.LacksPrivilege, "Permission denied (you must be root)", "iptables"),
	fixed(harness.LacksPrivilege, "Failed to initialize nft", "iptables"),
	fixed(harness.LacksPrivilege, "missing kernel module", "iptables"),
	fixed(harness.LacksPrivilege, "RTNETLINK answers: Operation not permitted", "ip"),

	// Messages of Docker and Compose.
	capturing(harness.LacksImage, "Unable to find image", `Unable to find image '(\S+?)(?::latest)?' locally`),
	{harness.LacksImage, " Error Get ", lazyregexp.New(`([\w.-]+) Error Get \\?"https?://\S+/v2/`), "of the service $1"},
	{harness.LacksImage, "/v2/", lazyregexp.New(`Error response from daemon: Get \\?"https?://\S+/v2/`), fromRegistry},
	fixed(harness.LacksImage, "cannot rebuild an image from changed files", "that the runbook rebuilds"),
	capturing(harness.LacksContainer, "No such container", `No such container: ([\w.-]+)`),
	{harness.LacksContainer, "requires at least", lazyregexp.New(`"docker (container )?(kill|restart|rm|stop)\\?" requires at least`), UnlistedContainer},
	fixed(harness.LacksFile, "no configuration file provided", ComposeFile),
	fixed(harness.LacksPrivilege, "NanoCPUs can not be set", "docker with --cpus"),

	// Messages of kubectl. Nodes and static Pods are not listed, because the drill has those.
	{harness.LacksObject, "(NotFound)", lazyregexp.New(`\(NotFound\): (deployment|daemonset|statefulset|service|namespace)s\S* \\?"([\w.-]+)`), "$1/$2"},

	fixed(harness.LacksLogin, "Authentication Enabled", "a login for etcd"), // etcdctl
	fixed(harness.LacksPassword, "authentication failed, invalid user ID or password", "a password for etcd"),
	capturing(harness.LacksSSHPort, "Connection refused", `ssh: connect to host \S+ port (\d+)`),

	fixed(harness.LacksAnswer, "Not waiting for response to prompt", "pause"),
	fixed(harness.LacksAnswer, "Not prompting as we are not in interactive mode", "vars_prompt"),
	fixed(harness.LacksAnswer, "EOFError: EOF when reading a line", "input()"),
	fixed(harness.LacksAnswer, "Vim: Error reading input", "vi"),
	fixed(harness.LacksAnswer, "Standard input is not a terminal", "nano"),
	fixed(harness.LacksAnswer, "Cannot edit units if not on a tty", "systemctl edit"),

	capturing(harness.LacksFile, noFile, `No such file or directory: '([^']+)'`),
	capturing(harness.LacksFile, noFile, `([^\s‘’'"]+)[’'"]?(?: for reading| failed|: Cannot \w+)?: [Nn]o such file`),
	capturing(harness.LacksFile, "Could not find or access", `Could not find or access '([^']+)'`),
}

// In returns the dependency that a line of output reports as missing. Package scope decides whether the user's machines may
// have it.
func In(line string) (l harness.Lack, ok bool) {
	for _, m := range messages {
		if !strings.Contains(line, m.marker) {
			continue
		}
		if at := m.pattern.FindStringSubmatchIndex(line); at != nil {
			return harness.Lack{Kind: m.kind, Name: string(m.pattern.ExpandString(nil, m.name, line, at))}, true
		}
	}
	return harness.Lack{}, false
}

// Describe names a missing dependency, in words that complete "the machines lack".
func Describe(l harness.Lack) string {
	switch l.Kind {
	case harness.LacksNetwork:
		return "access to " + l.Name
	case harness.LacksPort:
		if strings.Contains(l.Name, ":") {
			return "an etcd on the workstation"
		}
		return "a service on port " + l.Name
	case harness.LacksAnswer:
		return "an answer for " + l.Name
	case harness.LacksVariable, harness.LacksImage, harness.LacksContainer:
		return "the " + string(l.Kind) + " " + l.Name
	default:
		if l.Kind == harness.LacksProgram && l.Name == maskedName {
			return "a program whose name is masked (the shell may have run a part of an unquoted password: put it in single quotes)"
		}
		if IsInContainer(l.Name) {
			return l.Name + " (only --kubernetes runs real containers)"
		}
		return l.Name
	}
}
