//go:build linux

package docker

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

const containersDir = "/var/lib/docker/containers"

// container has fields of config.v2.json and hostconfig.json: see Container.toDisk in container/container.go.
type container struct {
	ID, Name string
	Path     string
	Args     []string
	Created  time.Time
	Config   struct {
		Labels map[string]string
		Env    []string
		Tty    bool
	}
	NetworkSettings struct {
		Networks map[string]struct{ IPAddress string }
	}
	State struct {
		Running, Restarting, Paused bool // a container that waits for its restart is Running too
		Error                       string
		Health                      struct{ Status string }
	}
	MountPoints          map[string]struct{ Type, Name, Source string }
	RestartCount         int // restarts since the last explicit start
	HasBeenStartedBefore bool
	RestartPolicy        struct{ Name string }
}

// readContainers returns the host's containers, the newest first.
func readContainers() (all []container) {
	entries, _ := os.ReadDir(containersDir) // dockerd creates the directory
	for _, e := range entries {
		var c container
		dir := path.Join(containersDir, e.Name())
		if readJSON(dir+"/config.v2.json", &c) == nil && readJSON(dir+"/hostconfig.json", &c) == nil { // fails during creation or removal
			c.Name = strings.TrimPrefix(c.Name, "/")
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b container) int { return b.Created.Compare(a.Created) })
	return all
}

func readJSON(file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// containerOf returns the container of a process. The name of its cgroup has the container's ID.
func containerOf(pid int) (container, bool) {
	groups, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	for _, c := range readContainers() {
		if strings.Contains(string(groups), c.ID) {
			return c, true
		}
	}
	return container{}, false
}

func (c container) String() string { return "the container " + c.Name }

// is reports whether this is the container that the host's files describe.
func (c container) is(declared *layout.Container) bool {
	label := func(name string) string { return c.Config.Labels["com.docker.compose."+name] }
	if declared.Compose != nil && *declared.Compose == (layout.ComposeService{Project: label("project"), Service: label("service")}) {
		return label("oneoff") != "True" // `compose run` creates one-off containers
	}
	return c.Name == declared.Name
}

// hasEtcdCommand reports whether the container starts an etcd server, and not a proxy. It does not read a script.
func (c container) hasEtcdCommand() bool {
	return lifecycle.IsServer(append([]string{c.Path}, c.Args...))
}

// restartsAfterCrash reports whether dockerd starts a container with this policy again when its process has failed.
func restartsAfterCrash(policy string) bool { return policy != "" && policy != "no" }

// startsAtBoot reports whether dockerd starts the container again if it ran at the shutdown. The policy on-failure does not
// count, because etcd ends without a failure then (ShouldRestart in restartmanager/restartmanager.go).
func (c container) startsAtBoot() bool {
	return shellscan.StartsAtBoot(c.RestartPolicy.Name)
}

// returnsAtBoot reports whether the next boot starts the container, even if it is stopped now (restore in daemon/daemon.go).
func (c container) returnsAtBoot() bool {
	return c.RestartPolicy.Name == "always" && c.HasBeenStartedBefore
}

// hasExited reports whether the container has run, and Docker is not about to start it again.
func (c container) hasExited() bool {
	isActive := c.State.Running || c.State.Paused || c.State.Restarting
	return c.HasBeenStartedBefore && !isActive && c.State.Error == ""
}

// status returns the state in the words of `docker ps`.
func (c container) status() string {
	switch {
	case c.State.Paused:
		return "is paused"
	case c.State.Restarting:
		return "is restarting"
	case c.State.Running:
		return "is running"
	case c.State.Error != "":
		return "cannot start: " + c.State.Error
	case !c.HasBeenStartedBefore:
		return "was never started"
	}
	return "has exited"
}

// mounts returns the directories of the host that the container sees.
func (c container) mounts() (mounts []staticpod.Mount) {
	for inside, m := range c.MountPoints {
		switch m.Type {
		case "bind":
			mounts = append(mounts, staticpod.Mount{Inside: inside, OnHost: m.Source})
		case "volume":
			mounts = append(mounts, staticpod.Mount{Inside: inside, OnHost: volumeDir(m.Name)})
		}
	}
	return mounts
}

// volumeDir returns the directory with a volume's files, also while no container has it mounted (optsConfig in
// volume/local/local_unix.go).
func volumeDir(name string) string {
	dir := path.Join(layout.DockerVolumes, name)
	var options struct{ MountOpts, MountDevice string }
	if readJSON(dir+"/opts.json", &options) == nil && strings.Contains(options.MountOpts, "bind") {
		return options.MountDevice
	}
	return dir + "/_data"
}
