package preview

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// nodePrograms are in /usr/bin of a Kubernetes node.
var nodePrograms = []string{"kubeadm", "kubelet", "containerd", "ctr"}

// machine lists the programs that are available on either the hosts or the workstation.
type machine struct {
	isHost bool
	image  realhost.Image
	has    map[string]bool // programs, by name and by path
}

// add records programs in a directory.
func (m machine) add(dir string, names ...string) {
	for _, name := range names {
		m.has[name] = true
		m.has[path.Join(dir, name)] = true
		m.has[path.Join(strings.TrimPrefix(dir, "/usr"), name)] = true // Debian's /bin is /usr/bin
	}
}

// newMachine returns a machine with the programs that are known without asking its image. checkEtcdCommands finds out
// whether there is an etcdutl.
func (r *review) newMachine(image realhost.Image, isHost bool) machine {
	m := machine{isHost: isHost, image: image, has: map[string]bool{}}
	m.add("/usr/bin", image.Programs...)
	m.add("/usr/sbin", image.Programs...)
	m.add("/usr/local/bin", "firedrill")
	if r.cluster.Kubernetes != nil {
		m.add("/usr/bin", "kubectl")
	}
	if !isHost {
		m.add(layout.ToolDir, "etcdctl", "etcdutl")
		m.addFiles(r.cluster.Workstation.Files)
		return m
	}
	if slices.ContainsFunc(r.cluster.Hosts(), layout.Member.HasKubelet) {
		m.add("/usr/bin", "crictl")
		m.add("/usr/local/bin", "crictl")
	}
	if r.cluster.Kubernetes != nil {
		m.add("/usr/bin", nodePrograms...)
		m.add("/usr/sbin", "runc")
	}
	if r.cluster.Dockerd != nil {
		m.add("/usr/bin", "docker", "docker-compose")
		m.add("/usr/local/bin", "docker", "docker-compose")
	}
	for _, member := range r.cluster.Hosts() {
		m.addTools(member)
		m.addFiles(member.Files)
	}
	return m
}

// addTools records etcd's programs on a host.
func (m machine) addTools(host layout.Member) {
	m.add(path.Dir(host.Program), path.Base(host.Program))
	for _, tool := range host.Tools() {
		m.add(path.Dir(tool), path.Base(tool))
	}
	if host.System.Tools == nil {
		m.add(layout.ToolDir, "etcd", "etcdctl", "etcdutl")
		m.add(path.Dir(host.Program), "etcdctl", "etcdutl")
	}
}

func (m machine) addFiles(files []layout.File) {
	for _, f := range files {
		if dir := path.Dir(f.Path); f.Mode&0o111 != 0 || strings.HasSuffix(dir, "bin") {
			m.add(dir, path.Base(f.Path))
		}
		m.has[f.Path] = true
	}
}

// checkPrograms finds the programs that the runbook or the job calls, and that their machine lacks.
func (r *review) checkPrograms(ctx context.Context) {
	hosts := r.newMachine(r.images.Host, true)
	station := r.newMachine(r.images.Workstation, false)
	for _, c := range r.missing(ctx, hosts) {
		hint := r.howToAdd(hosts)
		if r.runbook == nil && path.IsAbs(requiredProgram(c)) {
			hint = "the backup job needs this program: copy it to NODE/PATH or all/PATH in the cluster's directory, " +
				"where PATH is its path on the node, or install it in the cluster's Dockerfile"
		}
		r.warnOfProgram(c, hosts, hint)
	}
	for _, c := range r.missing(ctx, station) {
		hint := r.howToAdd(station)
		if hosts.has[requiredProgram(c)] {
			hint = cmp.Or(r.kind.HostsHint, hint)
		}
		r.warnOfProgram(c, station, hint)
	}
}

// howToAdd returns the hint that says how a machine gets more programs.
func (r *review) howToAdd(m machine) string {
	switch {
	case slices.Contains(layout.Builtins, r.cluster.Name):
		return "add the programs or stubs to a Debian 12 image, and pass it with --base-image"
	case m.isHost:
		return "add the programs or stubs to the cluster's all/usr/local/bin, or its Dockerfile"
	default:
		return "add the programs or stubs to the cluster's workstation/usr/local/bin, or its workstation/Dockerfile"
	}
}

// isOfRealNodes reports whether --kubernetes would install a call's program.
func (r *review) isOfRealNodes(c calls.Call) bool {
	name := strings.TrimPrefix(requiredProgram(c), "/usr/bin/")
	return r.cluster.HasKubelets() && (name == "kubectl" || (c.OnHost && slices.Contains(nodePrograms, name)))
}

func (r *review) warnOfProgram(c calls.Call, m machine, hint string) {
	problem := "the workstation lacks"
	if m.isHost {
		problem = "the hosts lack"
	}
	if r.isOfRealNodes(c) {
		hint = "pass --kubernetes to run the hosts as Kubernetes nodes"
	}
	if m.isHost && layout.IsToolPath("/bin/"+c.Program()) && r.cluster.Members[0].System.Tools != nil {
		hint = "if your nodes have this program, add its path to tools in cluster.yaml"
	}
	if r.isAbsentUtility(c) {
		hint = "install it on your nodes, and add it to system.utilities in cluster.yaml"
	}
	if shellscan.Lookup(c.Argv).UsesDocker() {
		hint = "Docker is installed only on the hosts, and only if etcd or the runbook uses a container there: see --on and --cluster docker"
	}
	if shellscan.IsSystemProgram(c.Program()) {
		hint = "the drill's machines are containers with Debian, so make the runbook skip this step"
	}
	if m.image.Unseen != "" {
		problem = "unless " + m.image.Unseen + " adds such programs, " + problem
	}
	r.warn(reports.PlanWarning{Kind: "program", Problem: problem, Hint: hint}, requiredProgram(c), c.Place(c.Program()))
}

var programName = lazyregexp.New(`^\d?[A-Za-z_][\w.+-]*$`)

// requiredProgram returns the name or path under which a call's program must be installed. It returns "" if the runbook may create the
// program, or determine its name, at run time.
func requiredProgram(c calls.Call) string {
	switch name := c.Argv[0]; {
	case !programName.MatchString(c.Program()), strings.Contains(name, "/tmp/"):
		return ""
	case strings.Contains(name, shellscan.Unknown):
		return c.Program()
	case path.IsAbs(name), name == c.Program():
		return path.Clean(name)
	}
	return ""
}

// missing returns the calls that run on m, and whose program is not installed there.
func (r *review) missing(ctx context.Context, m machine) (missing []calls.Call) {
	var names []string
	for _, c := range slices.Concat(r.found.Calls, r.found.Absent) {
		name := requiredProgram(c)
		if c.OnHost != m.isHost || c.Image != "" || name == "" || c.Guarded || r.runbookBrings(c) {
			continue
		}
		if r.isAbsentUtility(c) {
			missing = append(missing, c)
			continue
		}
		if m.has[name] || (m.isHost && !m.image.Built && r.dockerfileNames(c.Program())) {
			continue
		}
		missing = append(missing, c)
		names = append(names, name)
	}
	absent := r.absentFrom(ctx, m.image, names)
	return slices.DeleteFunc(missing, func(c calls.Call) bool { return !slices.Contains(absent, requiredProgram(c)) && !r.isAbsentUtility(c) })
}

// isAbsentUtility reports whether cluster.yaml removes a call's program from every host.
func (r *review) isAbsentUtility(c calls.Call) bool {
	hasIt := func(m layout.Member) bool {
		return !slices.Contains(m.AbsentUtilityPaths(), "/usr/bin/"+c.Program()) ||
			slices.ContainsFunc(m.Files, func(f layout.File) bool { return path.Base(f.Path) == c.Program() })
	}
	return c.OnHost && !slices.ContainsFunc(r.cluster.Hosts(), hasIt)
}

// absentFrom returns the programs in names that an image does not contain. If the image is not available to run, it returns all
// of them.
func (r *review) absentFrom(ctx context.Context, image realhost.Image, names []string) []string {
	if len(names) == 0 || image.Run == nil {
		return names
	}
	const printFound = `for name; do if command -v "$name" >/dev/null; then echo "$name"; fi; done`
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	found, code, err := image.Run(ctx, realhost.Command{Argv: append([]string{"/bin/sh", "-c", printFound, "sh"}, names...)})
	if err == nil && code != 0 {
		err = fmt.Errorf("exit status %d: %s", code, words.LastLine(found))
	}
	if err != nil {
		r.unchecked("the programs in an image: %v", err)
		return nil
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(strings.Split(found, "\n"), name) })
}

// runbookBrings reports whether the runbook or the job installs a call's program, or the runbook has it among its files.
func (r *review) runbookBrings(c calls.Call) bool {
	isProgram := func(f userdir.File) bool {
		return f.Mode.IsRegular() && f.Mode&0o111 != 0 && path.Base(f.Name) == c.Program()
	}
	if r.runbook != nil && slices.ContainsFunc(r.runbook.Files.Files, isProgram) {
		return true
	}
	return slices.ContainsFunc(r.found.Installs[c.Program()], func(to string) bool { // a bare name must be in the PATH
		return strings.Contains(c.Argv[0], "/") || strings.Contains(to, "bin") || strings.HasPrefix(to, shellscan.Unknown)
	})
}

// dockerfileNames reports whether the cluster's Dockerfile names a program outside a comment.
func (r *review) dockerfileNames(program string) bool {
	if r.cluster.BuildDir == "" {
		return false
	}
	text, _ := wholefile.Read(filepath.Join(r.cluster.BuildDir, "Dockerfile")) // the build reports an error
	return lazyregexp.New(`(?m)^[^#\n]*\b` + regexp.QuoteMeta(program) + `\b`).Match(text)
}
