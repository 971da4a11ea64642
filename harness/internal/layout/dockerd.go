package layout

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// builtinImage is the image of the built-in cluster. It has no tag, because the drill chooses etcd's version.
const builtinImage = "gcr.io/etcd-development/etcd"

var imageName = lazyregexp.New(`^[a-z0-9][\w./:@-]*\w$`)

func isImageName(text string) bool { return imageName.MatchString(text) }

// hasEtcdsName reports whether an image has a name such as etcd, etcd-amd64 or mirrored-coreos-etcd, in any registry.
func hasEtcdsName(image string) bool {
	name, _, _ := strings.Cut(strings.ReplaceAll(path.Base(image), "@", ":"), ":")
	return slices.Contains([]string{"etcd", "etcd-amd64", "etcd-arm64"}, name) || strings.HasSuffix(name, "coreos-etcd")
}

// isBitnamis reports whether an image is Bitnami's, whose scripts configure, join and restore etcd.
func isBitnamis(image string) bool { return strings.Contains(image, "bitnami") }

// isEtcdImage reports whether an image is a plain etcd image, which the drill can replace with its own etcd.
func isEtcdImage(image string) bool { return hasEtcdsName(image) && !isBitnamis(image) }

// UseDocker enables Docker on the hosts and adds these images. It skips invalid image names.
func (c *Cluster) UseDocker(images ...string) {
	if c.Dockerd == nil {
		c.Dockerd = &Dockerd{}
		c.leaveOutEngine()
	}
	for _, image := range images {
		switch d := c.Dockerd; {
		case !isImageName(image), slices.Contains(d.EtcdImages, image), slices.Contains(d.Images, image):
		case isEtcdImage(image):
			d.EtcdImages = append(d.EtcdImages, image)
		default:
			d.Images = append(d.Images, image)
		}
	}
}

// useEtcdImage enables Docker on the hosts and registers an image as an etcd image, regardless of its name.
func (c *Cluster) useEtcdImage(image string) {
	c.UseDocker()
	if !slices.Contains(c.Dockerd.EtcdImages, image) {
		c.Dockerd.EtcdImages = append(c.Dockerd.EtcdImages, image)
	}
}

// enginePath matches Docker's own units, their drop-ins and its programs.
var enginePath = lazyregexp.New(`/systemd/system/docker\.(service|socket)(\.d/|$)|/(s?bin|cli-plugins)/docker(d|-compose)?$`)

// leaveOutEngine removes the user's Docker units and binaries from the hosts' files if the drill provides its own Docker.
func (c *Cluster) leaveOutEngine() {
	if c.Dockerd == nil {
		return
	}
	const unit = "docker.service"
	for _, hosts := range [][]Member{c.Members, c.Others} {
		for i := range hosts {
			m := &hosts[i]
			m.Services = slices.DeleteFunc(slices.Clone(m.Services), func(s Service) bool { return s.Unit == unit })
			m.Idle = slices.DeleteFunc(m.Idle, func(name string) bool { return name == unit })
			for _, f := range m.Files {
				omitted := userdir.Omitted{Name: f.From, Reason: "the drill's hosts have their own Docker"}
				if enginePath.MatchString(f.Path) && !slices.Contains(c.LeftOut, omitted) {
					c.LeftOut = append(c.LeftOut, omitted)
				}
			}
			m.Files = slices.DeleteFunc(m.Files, func(f File) bool { return enginePath.MatchString(f.Path) })
		}
	}
}

// useDockerForServices adds the images used by the node's other units. If the cluster has neither Docker nor applications,
// those units remain stubs.
func (n *node) useDockerForServices() {
	if n.cluster.Dockerd == nil && len(n.cluster.Applications) == 0 {
		return
	}
	for _, s := range n.Services {
		if other := n.scratch(); n.callsDocker(s.Unit) {
			_ = other.readUnit(s.Unit) // an error is expected, because the unit does not start etcd
			n.cluster.UseDocker(other.created.images...)
		}
	}
}

// getsWithDocker reports whether the host has a unit or a program because its etcd runs in Docker.
func (n *node) getsWithDocker(name string) bool {
	return n.Container != nil && enginePath.MatchString(name)
}

func (c *Cluster) warn(w Warning) {
	if !slices.Contains(c.DockerWarnings, w) {
		c.DockerWarnings = append(c.DockerWarnings, w)
	}
}

// minorTag captures etcd's minor version in the name of an image.
var minorTag = lazyregexp.New(`:v?(3\.\d+)[^/]*$`)

// CanStandIn reports whether an etcd of this version can be substituted for an image. The image's tag must not specify a
// different minor version. As an exception, a version that the user selected with a flag (isChosen) also replaces images of the
// nodes' version.
func (c *Cluster) CanStandIn(image, version string, isChosen bool) bool {
	tag := minorTag.FindStringSubmatch(image)
	isOfMember := slices.ContainsFunc(c.Members, func(m Member) bool { return m.Image == image })
	if tag == nil && strings.Contains(image, "@") { // a digest does not reveal the version, so rely on what the user specified
		return isOfMember && (isChosen || harness.MinorOf(c.EtcdVersion) == harness.MinorOf(version))
	}
	if tag == nil || harness.MinorOf(tag[1]) == harness.MinorOf(version) {
		return true
	}
	isOfNodes := isOfMember || harness.MinorOf(tag[1]) == harness.MinorOf(c.EtcdVersion)
	return isChosen && isOfNodes
}

// IsBuiltinImage reports whether an image is that of a built-in cluster, which always has the drill's etcd.
func (c *Cluster) IsBuiltinImage(image string) bool {
	return image == builtinImage && slices.Contains(Builtins, c.Name)
}

// imageVersion returns the version of etcd in the node's image, or "" if it is not known.
func (n *node) imageVersion() string {
	if n.Container == nil {
		return EtcdVersionOf(n.Image)
	}
	if own := n.Container.Image; own != nil {
		return own.EtcdVersion
	}
	if tag := minorTag.FindStringSubmatch(n.Image); tag != nil {
		return cmp.Or(EtcdVersionOf(n.Image), tag[1])
	}
	return ""
}
