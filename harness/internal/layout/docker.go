package layout

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// inDocker is the runner for an etcd that runs in a Docker container.
type inDocker struct {
	dockerconfig.Container
	node    *node
	call    shellscan.EngineCall // the command that creates the container
	caller  etcdconfig.Process   // the process that runs call
	files   []File               // the files that call reads
	process etcdconfig.Process
	err     error // why process is not known

	project     []dockerconfig.Container // all services, if Compose creates it
	image       *ImageConfig             // see Container
	launch      *Launch
	provisional bool
}

// follow analyzes the container's command to find etcd's process. It reports whether the container is meant to run a member.
func (d *inDocker) follow() bool {
	args := slices.Concat(d.Entrypoint, d.Command)
	isOfEtcd := hasEtcdsName(d.Image)
	needsEntrypoint := len(args) == 0 || strings.HasPrefix(args[0], "-")
	switch {
	case len(args) == 0 && isEtcdImage(d.Image) && d.Build == nil:
		args = []string{"/usr/local/bin/etcd"}
	case needsEntrypoint:
		d.err = errEntrypoint
		return isOfEtcd
	}
	p := etcdconfig.Process{Args: args, Env: append([]string{"HOSTNAME=" + d.hostname()}, d.Env...), Dir: cmp.Or(d.Dir, "/")}
	start, err := etcdstart.Follow(p, containerFiles{d}, etcdstart.Lenient)
	switch {
	case errors.Is(err, etcdstart.ErrNoEtcd) && path.Ext(args[0]) == ".sh" && !(containerFiles{d}).IsScript(args[0]):
		d.err = errEntrypoint
		if name, err := d.onHost(args[0]); err == nil {
			_, d.err = d.node.use(name)
		}
		return isOfEtcd && d.err != nil
	case err != nil:
		d.err = err
		return isOfEtcd && !errors.Is(err, etcdstart.ErrNoEtcd)
	case isBitnamis(d.Image) && d.Entrypoint == nil:
		d.err = errEntrypoint
	}
	d.process = start.Etcd
	_, err = readWithoutFile(etcdconfig.Process{Args: d.process.Args})
	return !errors.Is(err, etcdconfig.ErrNoServer)
}

// etcdService matches the usual names of etcd's service or container, such as etcd1.
var etcdService = lazyregexp.New(`^etcd([_-]?(\d+|server))?$`)

// derivedImage matches the name of an image that adds something to etcd, such as acme/our-etcd:2.
var derivedImage = lazyregexp.New(`[_-]etcd(:[^/]*)?$`)

// resemblesEtcd reports whether a container whose command does not lead to etcd has the name or the variables of a member.
func (d *inDocker) resemblesEtcd() bool {
	if d.err == nil { // it is a proxy or a gateway
		return false
	}
	if etcdService.MatchString(d.Service) || etcdService.MatchString(d.Name) {
		return true
	}
	advertises := slices.ContainsFunc(d.Env, func(v string) bool { return strings.HasPrefix(v, "ETCD_ADVERTISE_CLIENT_URLS=") })
	isNamed := d.Service != "" && derivedImage.MatchString(d.Image) // with `docker run`, it may be a job such as backup-etcd
	return errors.Is(d.err, errEntrypoint) && len(d.Mounts) > 0 && (advertises || isNamed)
}

// hostname returns the container's host name. Docker's default is the container's ID.
func (d *inDocker) hostname() string {
	if d.Network == "host" {
		return cmp.Or(d.Hostname, d.node.Hostname)
	}
	return cmp.Or(d.Hostname, unknownOutput)
}

func (d *inDocker) title() string { return cmp.Or(d.Service, d.Name, "the container") }

// definition returns the file and line that define the container. The line is 0 if it is defined in cluster.yaml.
func (d *inDocker) definition() (File, int) {
	if d.File != "" {
		f, _ := d.node.file(d.File)
		return f, d.Line
	}
	for _, word := range []string{d.call.Engine + " " + d.call.Verb, d.call.Verb} {
		for _, f := range slices.Backward(d.node.sources) {
			if line := f.lineOf(word); line > 0 {
				return f, line
			}
		}
	}
	return File{}, 0
}

func (d *inDocker) place() string {
	if f, line := d.definition(); line > 0 {
		return d.node.cluster.place(f, line)
	}
	return d.node.start
}

// adopt validates the container and records it as its node's etcd member.
func (d *inDocker) adopt() error {
	n := d.node
	n.start = d.place()
	switch {
	case d.call.Engine != "docker":
		return hint.Add(fmt.Errorf("%s: %s runs etcd, but a drill's hosts support only Docker", n.start, d.call.Engine),
			"use docker in the copied files and the runbook; `firedrill rehearse` tests your backups without this change")
	case strings.Contains(d.Image+d.Name+d.User, unknownOutput):
		return hint.Add(fmt.Errorf("%s: cannot determine the container's image, name or user, because it depends on a program's output", n.start),
			"use a literal value in the copied file")
	case !isImageName(d.Image):
		return fmt.Errorf("%s: %q is not a valid image name", n.start, d.Image)
	}
	if err := d.readImage(); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", n.start, err), d.checkKeys())
	}

	user, group, _ := strings.Cut(d.User, ":")
	n.User = cmp.Or(user, "root")
	n.Group = cmp.Or(group, "root")
	if !userName.MatchString(n.User) || !userName.MatchString(n.Group) {
		return fmt.Errorf("%s: %q is not a valid user", n.start, d.User)
	}
	n.runner = d
	n.process = d.process
	n.Image = d.Image
	source, _ := d.definition()
	n.Container = &Container{Name: d.Name, Source: source.Path, Images: n.created.started, Image: d.image, Launch: d.launch, Provisional: d.provisional}
	argv := slices.Concat(d.Entrypoint, d.Command)
	n.Container.HasEntrypoint = len(argv) > 0 && !etcdstart.IsEtcd(argv[0])
	n.Container.Networks = slices.DeleteFunc(slices.Clone(d.External), func(name string) bool { return slices.Contains(n.created.networks, name) })
	if d.Service != "" {
		n.Container.Compose = &ComposeService{Project: d.Project, Service: d.Service}
		n.Container.ComposeCommand = d.composeCommand()
	}
	for _, m := range d.Mounts {
		if m.Volume != "" {
			n.Container.Volumes = append(n.Container.Volumes, m.Volume)
		}
	}
	return nil
}

// mountOf returns the innermost mount that contains a container path, or the zero value.
func (d *inDocker) mountOf(inside string) (best dockerconfig.Mount) {
	for _, m := range d.Mounts {
		if strings.HasPrefix(inside+"/", m.Inside+"/") && len(m.Inside) > len(best.Inside) {
			best = m
		}
	}
	return best
}

var errUnsupportedMount = errors.New("which is mounted with a Compose key that drills do not support")

func (d *inDocker) onHost(inside string) (string, error) {
	best := d.mountOf(inside)
	switch below := strings.TrimPrefix(inside, best.Inside); {
	case best.Unsupported != "":
		return inside, hint.Add(fmt.Errorf("%w: %s", errUnsupportedMount, best.Unsupported),
			"in the copied file, mount a file, a directory or a whole volume at that path")
	case strings.Contains(best.Volume+best.HostPath, unknownOutput):
		return inside, errors.New("whose volume cannot be determined, because it depends on a program's output")
	case best.Volume != "":
		return path.Join(DockerVolumes, best.Volume, "_data", below), nil
	case best.HostPath != "":
		return path.Join(best.HostPath, below), nil
	case d.provisional:
		return inside, nil
	}
	return inside, hint.Add(errors.New("which is not in a named volume or bind mount"),
		"such files are deleted with the container: mount a host directory or a named volume at that path")
}

// finish completes the member from the container's ports, mounts and images. It returns all configuration problems, not only
// the first.
func (d *inDocker) finish() error {
	n := d.node
	obstacles := []error{d.checkKeys(), d.checkDataDir()}
	if !d.provisional && d.Network != "host" {
		obstacles = append(obstacles, d.reachClientPort(), d.checkPeerPort())
	}
	n.prepareMounts(d.Container)

	if d.launch != nil {
		n.Container.DataMount = n.onHost(d.mountOf(n.config.Path("data-dir")).Inside)
	}
	if _, isBuilt := n.BuiltImages[d.Image]; d.image == nil && !isBuilt && !d.provisional {
		n.cluster.useEtcdImage(d.Image)
	}
	n.cluster.UseDocker(n.created.images...)
	if d.Service != "" {
		obstacles = append(obstacles, d.planServices())
	}

	if n.Unit != "" {
		obstacles = append(obstacles, inUnit{n}.finish())
	} else if !shellscan.StartsAtBoot(d.Restart) {
		n.cluster.warn(Warning{
			Problem: "etcd stays down after a reboot, because neither a restart policy nor a unit starts", Subject: d.title(), Place: n.start,
			Hint: "set the restart policy to always or unless-stopped, on your nodes too, or copy the unit that starts the container",
		})
	}
	return errors.Join(obstacles...)
}

// prepareMounts adds the mounted directories that Docker does not create to Prepared.
func (n *node) prepareMounts(c dockerconfig.Container) {
	for _, m := range c.Mounts {
		if m.MustExist && !n.provides(m.HostPath) && path.Dir(m.HostPath) != "/etc" && !hostsOwn.MatchString(m.HostPath) {
			n.Prepared = append(n.Prepared, m.HostPath+"/")
		}
	}
}

// openPorts returns the container's ports on which etcd accepts connections from outside the container.
func (d *inDocker) openPorts(listenSetting string) (ports []int) {
	for _, listened := range d.node.config.List(listenSetting) {
		if host, port := hostAndPort(listened); port != 0 && !isLoopback(host) {
			ports = append(ports, port)
		}
	}
	return ports
}

// isPublished reports whether an advertised URL leads from the host to one of these ports of the container.
func (d *inDocker) isPublished(advertised string, open []int) bool {
	host, port := hostAndPort(advertised)
	return slices.ContainsFunc(d.Ports, func(p dockerconfig.Port) bool {
		hasAddress := !isLoopback(p.Address) || isLoopback(host)
		return hasAddress && p.First <= port && port <= p.Last && slices.Contains(open, p.Inside+port-p.First)
	})
}

// reachClientPort routes the drill's clients through ForwardedPort if the advertised URL works only for other containers.
func (d *inDocker) reachClientPort() error {
	const setting = "listen-client-urls"
	n := d.node
	open := d.openPorts(setting)
	if len(open) == 0 {
		return hint.Add(n.errorf(setting, "no client outside the container can reach etcd, because %s is %s", setting, n.config.Get(setting)),
			"configure etcd to listen on 0.0.0.0")
	}
	if d.isPublished(n.ClientURL, open) {
		return nil
	}

	_, port := hostAndPort(n.ClientURL)
	n.Container.Unpublished = open[max(0, slices.Index(open, port))]
	n.notes = append(n.notes, fmt.Sprintf("%s: %s is not published, so the drill's own clients connect to the container's address, as another container would", n.start, n.ClientURL))
	return nil
}

// checkPeerPort refuses a member that the members on other hosts cannot reach.
func (d *inDocker) checkPeerPort() error {
	n := d.node
	if len(n.peers()) < 2 || d.isPublished(n.PeerURL, d.openPorts("listen-peer-urls")) {
		return nil
	}
	return hint.Add(n.errorf("initial-advertise-peer-urls",
		"the other members cannot reach %s, because no published port forwards it to %s", n.PeerURL, n.config.Get("listen-peer-urls")),
		"drills have no overlay network: in the copied file, publish the port and listen on 0.0.0.0, or use host networking")
}

// hostAndPort returns the host and port of a URL. Missing parts are returned as zero values.
func hostAndPort(text string) (string, int) {
	u, err := url.Parse(text)
	if err != nil {
		return "", 0
	}
	port, _ := strconv.Atoi(u.Port())
	return u.Hostname(), port
}

func isLoopback(host string) bool {
	ip, _ := netip.ParseAddr(host)
	return host == "localhost" || ip.IsLoopback()
}
