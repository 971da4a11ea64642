package layout

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var (
	errEntrypoint = errors.New("etcd is started by the entrypoint")
	errNoImage    = errors.New("your container engine lacks the image")
)

// findImage returns the engine's reference to a container's image. Like Compose, it builds only an image that is missing.
func (n *node) findImage(c dockerconfig.Container) (string, error) {
	if c.Build != nil { // a runbook may also rebuild an image that the engine has
		n.BuildContexts = append(n.BuildContexts, c.Build.Context)
	}

	engine := n.cluster.Engine
	if engine == nil {
		return "", ErrNotBuilt
	}
	ref, err := engine.Find(c.Image, n.cluster.ImageDirs)
	if ref != "" || err != nil {
		return ref, err
	}
	if c.Build == nil {
		return "", fmt.Errorf("%w %s", errNoImage, c.Image)
	}
	if dockerfile := path.Join(c.Build.Context, c.Build.Dockerfile); !n.provides(dockerfile) {
		return "", fmt.Errorf("%w %s, and %s is not among the node's files", errNoImage, c.Image, dockerfile)
	}

	ref, err = engine.Build(c.Image, *c.Build, n.filesUnder(c.Build.Context, "."))
	if err == nil || errors.Is(err, ErrNotBuilt) {
		if n.BuiltImages == nil {
			n.BuiltImages = map[string]string{}
		}
		n.BuiltImages[c.Image] = ref
	}
	return ref, err
}

// filesUnder returns the node's files at or under a path, as if that path was moved to another.
func (n *node) filesUnder(from, to string) (files []File) {
	for _, name := range slices.Sorted(maps.Keys(n.files)) {
		if rest, ok := strings.CutPrefix(name+"/", strings.TrimSuffix(from, "/")+"/"); ok {
			f := n.files[name]
			f.Path = path.Join(to, rest)
			files = append(files, f)
		}
	}
	return files
}

// readImage completes etcd's command and environment from the user's image. If the image is missing, the drill substitutes its
// own etcd where possible.
func (d *inDocker) readImage() error {
	n := d.node
	if n.declared != nil {
		d.useImage(n.declared.Image)
		d.useLaunch(n.declared.Launch)
		return d.err
	}

	ref, err := n.findImage(d.Container)
	switch {
	case errors.Is(err, ErrNotBuilt):
		d.assumeSettings()
		return d.err
	case errors.Is(err, errNoImage) && errors.Is(d.err, errEntrypoint):
		return hint.Add(fmt.Errorf("%w of its image, but %w", d.err, err),
			"pull or build the image first, or set the entrypoint to etcd in the copied file and add the image's settings, such as ETCD_DATA_DIR")
	case errors.Is(err, errNoImage):
		if !isEtcdImage(d.Image) {
			n.cluster.warn(Warning{
				Problem: "the drill's etcd runs without the entrypoint and the programs of the missing image", Subject: d.Image, Place: n.start,
				Hint:    "pull the image, or copy its build context into the cluster directory",
				Assumed: "the drill's etcd for the missing image " + d.Image,
			})
		}
		return d.err
	case err != nil:
		return hint.Add(err, "if you build the image yourself under the name %s, the drill uses it", d.Image)
	}

	image, err := n.cluster.Engine.Describe(ref)
	if err != nil {
		return fmt.Errorf("read the image %s: %w", d.Image, err)
	}
	if image.Unportable != "" {
		n.cluster.warn(Warning{
			Problem: "the drill's etcd replaces the server in the image", Subject: d.Image + " (" + image.Unportable + ")", Place: n.start,
			Assumed: "the drill's etcd for the server in " + d.Image + " (" + image.Unportable + ")",
			Hint:    "--etcd-version " + cmp.Or(image.EtcdVersion, "VERSION") + " selects the official release of the same version",
		})
	}
	d.useImage(image)
	if d.err == nil && !d.readsConfigOfImage() {
		return nil
	}
	return d.probeEntrypoint()
}

// useImage adds the defaults of an image to the container, as Docker does (merge in daemon/commit.go). The image may be nil.
func (d *inDocker) useImage(image *ImageConfig) {
	if image == nil {
		return
	}
	d.image = image
	if d.Entrypoint == nil {
		d.Entrypoint = append([]string{}, image.Entrypoint...)
		if len(d.Command) == 0 {
			d.Command = image.Command
		}
	}
	d.Env = slices.Concat(image.Env, d.Env)
	d.Dir = cmp.Or(d.Dir, image.Dir)
	d.User = cmp.Or(d.User, image.User)
	d.err = nil
	d.follow()
}

// useLaunch sets etcd's process from an observed run of the entrypoint. It does nothing if launch is nil.
func (d *inDocker) useLaunch(launch *Launch) {
	if launch != nil {
		d.launch = launch
		d.process = launch.With(d.givenSettings())
		d.User = launch.User
		d.err = nil
	}
}

// givenSettings returns the variables and flags that the files give the entrypoint.
func (d *inDocker) givenSettings() []string {
	return WithFlags(d.Env, slices.Concat(d.Entrypoint, d.Command))
}

// probeEntrypoint runs the entrypoint to see the settings that it gives etcd.
func (d *inDocker) probeEntrypoint() error {
	var mounted []File
	for _, m := range d.Mounts {
		if m.HostPath != "" {
			mounted = append(mounted, d.node.filesUnder(m.HostPath, m.Inside)...)
		}
	}
	c := d.Container
	c.Hostname = cmp.Or(c.Hostname, d.node.Hostname)
	launch, err := d.node.cluster.Engine.Probe(d.image, c, mounted)
	if err != nil {
		return hint.Add(fmt.Errorf("the entrypoint of %s did not start etcd: %w", d.Image, err),
			"firedrill runs the entrypoint offline to detect etcd's settings; if it needs other hosts, set the entrypoint to etcd in the copied file")
	}
	launch.Given = variablesWith("ETCD_", d.givenSettings())
	d.useLaunch(launch)
	return nil
}

// assumeSettings guesses the settings of an image that could not be inspected, so that the rest of the cluster can be checked.
func (d *inDocker) assumeSettings() {
	p := d.process
	if errors.Is(d.err, errEntrypoint) {
		p = etcdconfig.Process{Args: []string{"etcd"}, Env: d.Env}
		if len(d.Command) > 0 && strings.HasPrefix(d.Command[0], "-") {
			p.Args = append(p.Args, d.Command...)
		}
	} else if d.err != nil || d.filesLocateData() {
		d.provisional = d.Build != nil || !isEtcdImage(d.Image) // the image's environment may add settings
		return
	}

	known, err := readWithoutFile(p)
	if err != nil || known.File != "" {
		known = etcdconfig.Of(nil)
	}
	host := d.node.Hostname
	flags := harness.ChangeFlags([]string{"name=" + host, "initial-advertise-peer-urls=http://" + host + ":2380"}, known.Flags()...)
	if known.Lookup("name").Word == "" || known.Lookup("initial-advertise-peer-urls").Word == "" {
		flags = append(flags, "initial-cluster=") // cleared, because its value would contradict the assumed settings
	}
	d.process = etcdconfig.Process{Args: []string{"etcd"}, Env: etcdconfig.Variables(flags)}
	d.provisional = true
	d.err = nil
}

// filesLocateData reports whether the node's files determine etcd's data directory without the image's defaults.
func (d *inDocker) filesLocateData() bool {
	config, err := readWithoutFile(d.process)
	if err != nil || config.Lookup("data-dir").Word != "" {
		return true // readConfig and readFlags report any error later
	}
	return d.mountOf(cmp.Or(config.File, config.Path("data-dir"))).Inside != ""
}

// readsConfigOfImage reports whether etcd has a configuration file that is not mounted.
func (d *inDocker) readsConfigOfImage() bool {
	config, err := readWithoutFile(d.process)
	return err == nil && config.File != "" && d.mountOf(config.File).Inside == ""
}

// readWithoutFile reads etcd's settings as if its configuration file was empty.
func readWithoutFile(p etcdconfig.Process) (*etcdconfig.Config, error) {
	p.ReadFile = func(string) ([]byte, error) { return nil, nil }
	return etcdconfig.Read(p)
}
