package layout

import "strings"

// DockerVolumes is the directory of Docker's named volumes. The files of a volume are in NAME/_data.
const DockerVolumes = "/var/lib/docker/volumes"

// ForwardedPort is the host's port by which the drill reaches an etcd whose client port is not published.
const ForwardedPort = "29379"

// DialURL returns the URL to which the drill's own clients connect. It is ClientURL, unless that is not published.
func (m Member) DialURL() string {
	if m.Container == nil || m.Container.Unpublished == 0 {
		return m.ClientURL
	}
	scheme, _, _ := strings.Cut(m.ClientURL, ":")
	host, _ := hostAndPort(m.ClientURL)
	if scheme == "http" { // with TLS, the host name must stay the one in the certificate
		host = m.Hostname
	}
	return scheme + "://" + host + ":" + ForwardedPort
}

// Container describes the container of an etcd in Docker.
type Container struct {
	Name string // "": Docker or Compose chooses it
	// Start is a script for root that creates and starts the container, and then exits. It is empty if Member.Unit starts it.
	Start string
	// PartialStart replaces Start if some services of the project cannot run on a drill's host. It starts the other services.
	PartialStart string
	// ComposeCommand is the shell command that calls Compose for the project. Callers append a subcommand, such as "up".
	// Compose only
	ComposeCommand string
	// Create is a script for root that creates the project's containers and leaves them stopped. Compose only
	Create  string
	Source  string          // the path of the Compose file, the unit or the script that describes it
	Compose *ComposeService // nil: `docker run` creates it
	Volumes []string        // the full names of its named volumes
	// Networks must exist before the container is created, because the user's files refer to them without creating them.
	Networks []string
	Images   []string // the images of all containers that are needed to start it
	// ScriptNetworks are the external networks of the Compose project that the user's start command creates.
	ScriptNetworks []string
	// Siblings has the names of the other containers that the drill starts for its Compose project.
	Siblings []string
	// DataMount is the host's directory that is mounted at or above etcd's data directory, if the image configures etcd.
	DataMount string
	// Image is the user's own image. It is nil if the drill substitutes its own etcd.
	Image *ImageConfig
	// Launch is nil unless a program of the image gives etcd its settings.
	Launch *Launch
	// HasEntrypoint means that the container runs another program before etcd.
	HasEntrypoint bool
	// Provisional means that etcd's settings are assumed, because they depend on an image that was not read.
	Provisional bool
	// Unpublished is etcd's client port in the container, if that port is not published at the advertised URL. The agent then
	// forwards ForwardedPort to it.
	Unpublished int
	// EmptyReplacement means that a machine that replaces this host has no container, volume, network or data directory.
	EmptyReplacement bool
}

// RunningName returns the name that the container has on a drill's host, or "" if Docker chooses it.
func (c *Container) RunningName() string {
	if c.Name == "" && c.Compose != nil {
		return c.Compose.Project + "-" + c.Compose.Service + "-1"
	}
	return c.Name
}

// ComposeService names a service of Compose, as the labels of its container do.
type ComposeService struct{ Project, Service string }

// Dockerd describes the Docker engines of a cluster's hosts.
type Dockerd struct {
	// EtcdImages are the etcd images that the files, the job or the runbook refer to. If the user's engine lacks one, the drill
	// substitutes its own etcd.
	EtcdImages []string
	// Images are all other referenced images. They come from the user's engine.
	Images []string
}

// Warning is a probable mistake in the files of a container, or a part of them that a drill leaves out.
type Warning struct {
	Problem              string // the start of a sentence that Subject completes
	Subject, Place, Hint string
	// Assumed is set if the drill runs something different from the user's nodes. It says what, as a phrase that follows "assumed".
	Assumed string
}
