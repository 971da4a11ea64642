package layout

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// node builds a Member from one node's files, and holds the intermediate state.
type node struct {
	Member
	cluster *Cluster
	files   map[string]File // by Path
	root    string          // if set, the root directory of a running host, which is read instead of files
	fetch   func(string)    // adds the files that match a pattern to files. Survey only

	process  etcdconfig.Process
	pod      *staticpod.Pod // nil: etcd has no static Pod
	runner   runner
	declared *Container // the container as it was read before the drill. Running hosts only
	created  creations  // the containers created by the commands that start etcd
	service  service    // the settings of etcd's unit
	start    string     // the file and the line that start etcd
	sources  []File     // in the order in which they were read
	notes    []string
	config   *etcdconfig.Config
	isRead   bool // etcd's settings are known, although a drill may refuse them

	prefixes    [][]string // the programs by which the unit runs etcd, such as ionice, with their options
	writes      []string   // the files to which the unit's scripts write
	needsDomain bool       // a script has asked for the host's full name
}

// scratch returns a node with the same files, for reading a unit that is not etcd's.
func (n *node) scratch() *node {
	return &node{Hostname: n.Hostname, cluster: n.cluster, files: n.files}
}

// onHost translates a path as etcd sees it into the path on the host.
func (n *node) onHost(name string) string {
	if name != "" {
		name, _ = n.runner.onHost(name)
	}
	return name
}

// findEtcd reads the source that starts etcd.
func (n *node) findEtcd(given settings) error {
	n.created = creations{}
	return n.etcdSource(given).read(n)
}

// noteImage notes that the tag of etcd's image has no effect.
func (n *node) noteImage(owner string) {
	if strings.ContainsAny(path.Base(n.Image), ":@") {
		n.notes = append(n.notes, fmt.Sprintf("the %s specifies the image %s, but only --etcd-version, --image or --etcd-bin selects the drill's etcd",
			owner, n.Image))
	}
}

func (n *node) readPod(name string) error {
	f, err := n.use(name)
	if err != nil {
		return err
	}
	pod, err := staticpod.ParseOnHost(f.Content, func(name string) ([]byte, error) {
		mounted, err := n.use(name)
		return []byte(mounted.text()), err
	})
	switch {
	case errors.Is(err, etcdstart.ErrUnknown):
		return hint.Default(fmt.Errorf("%s: %w", n.cluster.place(f, f.lineOf("command")), err),
			"the script may only set variables and read files in hostPath volumes; in the copied manifest, make etcd the command and add its settings")
	case err != nil && strings.Contains(err.Error(), "valueFrom"):
		return fmt.Errorf("%s: %w", n.placeOf("valueFrom"), err)
	case err != nil:
		return n.cluster.yamlError(f, err)
	}
	n.runner = inPod{n}
	n.pod = &pod
	n.Manifest = name
	n.User = "root"
	n.Group = "root"
	n.Image = pod.Images[pod.Container]
	n.noteImage("static Pod")
	n.start = n.cluster.place(f, f.lineOf("command"))
	n.process = etcdconfig.Process{Args: pod.Argv, Env: pod.Env, Dir: pod.Dir}
	return nil
}

// use returns a file of the node, and notes it as a source of etcd's settings.
func (n *node) use(name string) (File, error) {
	f, ok := n.file(name)
	if !ok {
		return f, hint.Add(fmt.Errorf("%s is missing", path.Join(n.cluster.Name, n.Hostname, name)),
			"copy the file from the node; files that contain a private key are ignored")
	}
	if !slices.Contains(n.Sources, f.From) {
		n.sources = append(n.sources, f)
		n.Sources = append(n.Sources, f.From)
	}
	return f.Whole()
}

// readConfig reads etcd's settings.
func (n *node) readConfig() (err error) {
	n.process.ReadFile = func(name string) ([]byte, error) {
		name, err := n.runner.onHost(name)
		if errors.Is(err, errUnsupportedMount) {
			return nil, fmt.Errorf("etcd reads %s, %w", name, err)
		}
		f, err := n.use(name)
		return f.Content, err
	}
	n.config, err = etcdconfig.Read(n.process)
	var refused *etcdconfig.Error
	switch {
	case err == nil:
		for _, flag := range n.config.Flags() {
			if name, value, _ := strings.Cut(flag, "="); strings.Contains(value, unknownOutput) {
				return n.errorf(name, "cannot determine %s, because it depends on a program's output", name)
			}
		}
		return nil
	case !errors.As(err, &refused):
		return fmt.Errorf("%s: %w", n.start, err)
	case refused.File == "":
		return fmt.Errorf("%s: %w", n.placeOf(refused.Word), err)
	}
	if f, ok := n.file(n.onHost(refused.File)); ok {
		return n.cluster.yamlError(f, refused.Err)
	}
	return fmt.Errorf("%s: %w", n.placeOf(path.Base(refused.File)), refused.Err)
}

// errorf returns an error with the file and the line of one of etcd's settings.
func (n *node) errorf(setting, format string, args ...any) error {
	return fmt.Errorf("%s: %w", n.placeOf(n.config.Lookup(setting).Word), fmt.Errorf(format, args...))
}

// placeOf returns the FILE:LINE of a word's last occurrence in the sources, or else of the command that starts etcd.
func (n *node) placeOf(word string) string {
	for _, f := range slices.Backward(n.sources) {
		if line := f.lineOf(word); line > 0 && word != "" {
			return n.cluster.place(f, line)
		}
	}
	return n.start
}

func (c *Cluster) place(f File, line int) string {
	return fmt.Sprintf("%s:%d", path.Join(c.Name, f.From), max(line, 1))
}

// lineOf returns the last line that has a word outside a comment, or 0 if no line has it.
func (f File) lineOf(word string) int {
	word = strings.ToValidUTF8(word, "")
	for i, line := range slices.Backward(strings.Split(f.text(), "\n")) {
		if hasWord(line, word) {
			return i + 1
		}
	}
	return 0
}

var (
	beforeWord = lazyregexp.New(`^\s*([^#;\s][^#]*[^#\w-]|[^#;\w-])?$`)
	afterWord  = lazyregexp.New(`^($|[^\w-])`)
)

// hasWord reports whether a line has a whole word outside a comment.
func hasWord(line, word string) bool {
	for at := range len(line) + 1 {
		rest, found := strings.CutPrefix(line[at:], word)
		if found && afterWord.MatchString(rest) && beforeWord.MatchString(line[:at]) {
			return true
		}
	}
	return false
}
