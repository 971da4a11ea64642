package layout

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// planServices finds the images of the Compose project's other services, and decides which services to start. It skips those
// that the host cannot run.
func (d *inDocker) planServices() error {
	n := d.node
	for _, name := range d.Unset {
		n.cluster.warn(Warning{
			Problem: "Compose uses an empty string for the unset variable", Subject: name, Place: n.placeOf(name),
			Hint: "if your shell sets the variable, add it to the copied project's .env",
		})
	}

	leftOut := d.servicesLeftOut()
	var started []string
	var obstacles []error
	for _, s := range d.project {
		if s.Idle {
			continue
		}
		if why := leftOut[s.Service]; why != "" {
			n.Container.Images = slices.DeleteFunc(n.Container.Images, func(image string) bool { return image == s.Image && image != d.Image })
			f, _ := n.file(s.File)
			if n.Unit != "" || slices.Contains(d.DependsOn, s.Service) {
				err := fmt.Errorf("%s: etcd does not start without the service %s, but %s", n.cluster.place(f, s.Line), s.Service, why)
				obstacles = append(obstacles, hint.Add(err, "provide the service's image, or change or remove the service in the copied file"))
				continue
			}
			n.cluster.warn(Warning{
				Problem: "the drill does not start the service", Subject: s.Service + " (" + why + ")", Place: n.cluster.place(f, s.Line),
				Hint:    "a runbook that starts this service cannot be evaluated: provide its image, or change or remove the service in the copied file",
				Assumed: "no service " + s.Service + " (" + why + ")",
			})
			continue
		}
		started = append(started, quoted(s.Service))
		if s.Service != d.Service {
			n.prepareService(s)
			n.Container.Siblings = append(n.Container.Siblings, cmp.Or(s.Name, s.Project+"-"+s.Service+"-1"))
		}
	}

	c := n.Container
	services := strings.Join(started, " ")
	if d.call.Options.Has("--no-deps") {
		services = "--no-deps " + services
	}
	var networks strings.Builder // commands that create the networks, because the user's script that normally does so is bypassed
	for _, name := range d.External {
		if !slices.Contains(c.Networks, name) {
			c.ScriptNetworks = append(c.ScriptNetworks, name)
			networks.WriteString("docker network create " + quoted(name) + "; ")
		}
	}
	c.Create = networks.String() + c.ComposeCommand + " up --no-start " + services
	if len(leftOut) > 0 {
		c.PartialStart = networks.String() + c.ComposeCommand + " up -d " + services
		n.warnOfPartialStart()
	}
	return errors.Join(obstacles...)
}

// warnOfPartialStart warns if the user's start command does more than call Compose, because Container.PartialStart skips the
// other steps.
func (n *node) warnOfPartialStart() {
	start := n.Container.Start
	if start == "" || onlyCompose.MatchString(start) {
		return
	}
	n.cluster.warn(Warning{
		Problem: "because a service cannot start, the drill runs only Compose's `up` for the other services, and skips the remaining steps of",
		Subject: "docker-start", Place: n.start, Assumed: "Compose's `up` without the remaining steps of docker-start",
		Hint: "docker-start runs as written once all its services can start",
	})
}

// onlyCompose matches a command that does nothing but call Compose in a directory.
var onlyCompose = lazyregexp.New(`^(cd [^;&|\n]+&& *)?docker[ -]compose [^;&|\n]*\s*$`)

// servicesLeftOut returns the started services that a host cannot run, each with its reason. etcd is never among them.
func (d *inDocker) servicesLeftOut() map[string]string {
	reasons := map[string]string{}
	others := slices.DeleteFunc(slices.Clone(d.project), func(s dockerconfig.Container) bool { return s.Service == d.Service })
	for _, s := range others {
		if why := d.node.whyCannotRun(s); why != "" && !s.Idle { // called for idle services too, to build images that a runbook may use
			reasons[s.Service] = why
		}
	}
	for known := 0; known < len(reasons); {
		known = len(reasons)
		for _, s := range others {
			at := slices.IndexFunc(s.DependsOn, func(name string) bool { return reasons[name] != "" })
			if at >= 0 && !s.Idle {
				reasons[s.Service] = cmp.Or(reasons[s.Service], "it depends on "+s.DependsOn[at])
			}
		}
	}
	return reasons
}

// whyCannotRun returns why a host cannot start a container, or "" if no reason is known.
func (n *node) whyCannotRun(c dockerconfig.Container) string {
	if len(c.Unavailable) > 0 {
		return "the hosts do not support its " + strings.Join(c.Unavailable, " and ")
	}
	_, err := n.findImage(c)
	version := n.imageVersion()
	fitsVersion := version == "" || n.cluster.CanStandIn(c.Image, version, false)
	getsStandIn := fitsVersion && slices.Contains(n.cluster.Dockerd.EtcdImages, c.Image)
	if err == nil || errors.Is(err, ErrNotBuilt) || getsStandIn {
		return ""
	}
	problem, _, _ := strings.Cut(err.Error(), "\n")
	return problem
}

// prepareService adds the directories and the external volumes without which Compose cannot create a service.
func (n *node) prepareService(s dockerconfig.Container) {
	n.prepareMounts(s)
	for _, m := range s.Mounts {
		if m.Volume != "" && !strings.HasPrefix(m.Volume, s.Project+"_") && !slices.Contains(n.Container.Volumes, m.Volume) {
			n.Container.Volumes = append(n.Container.Volumes, m.Volume)
		}
	}
}

// readOtherContainers reads the docker-start that cluster.yaml gives a host without etcd.
func (n *node) readOtherContainers(given settings) {
	n.DockerStart = given.Hosts[n.Hostname].DockerStart
	if n.DockerStart == "" {
		return
	}
	reader := n.scratch()
	_ = reader.follow([]string{"sh", "-c", n.DockerStart}, rootEnv) // an error is expected, because the command does not start etcd
	n.cluster.UseDocker(reader.created.images...)
	for _, c := range reader.created.all {
		if why := n.whyCannotRun(c); why != "" && !c.Idle {
			n.cluster.warn(Warning{Problem: "docker-start will fail on", Subject: n.Hostname + " (" + why + ")", Place: n.cluster.placeIn(given, n.Hostname)})
		}
	}
}
