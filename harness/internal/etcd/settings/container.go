package settings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// The settings of etcd's Docker container. List values are space-separated.
const (
	containerPorts      = "container:ports"
	containerNetwork    = "container:network"
	containerUser       = "container:user"
	containerPrivileges = "container:privileges"
	containerRestart    = "container:restart"
	// containerSiblings names the other containers of etcd's Compose project. It never changes, because it is read from the
	// original files.
	containerSiblings = "container:siblings"
)

var containerSettings = []string{containerPorts, containerNetwork, containerUser, containerPrivileges, containerRestart}

// inspected has fields of `docker inspect`: see ContainerInspect in the reference of the Engine API.
type inspected struct {
	Config          struct{ User string }
	Mounts          []struct{ Source string }
	NetworkSettings struct{ Networks map[string]struct{} }
	HostConfig      struct {
		PortBindings                                map[string][]struct{ HostIP, HostPort string }
		Privileged, PublishAllPorts, ReadonlyRootfs bool
		CapAdd, CapDrop, SecurityOpt                []string
		PidMode, IpcMode                            string
		Devices                                     []struct{ PathOnHost string }
		RestartPolicy                               struct{ Name string }
	}
}

// OfContainer turns the output of `docker inspect` for one container into settings.
func OfContainer(output string, siblings ...string) ([]string, error) {
	var all [1]inspected
	if err := json.Unmarshal([]byte(output), &all); err != nil {
		return nil, fmt.Errorf("read the output of docker inspect: %w", err)
	}
	c := all[0]
	list := func(items []string, empty string) string {
		return cmp.Or(strings.Join(slices.Compact(slices.Sorted(slices.Values(items))), " "), empty)
	}
	return []string{
		containerPorts + "=" + list(c.ports(), "none"),
		containerNetwork + "=" + list(slices.Collect(maps.Keys(c.NetworkSettings.Networks)), "none"),
		containerUser + "=" + cmp.Or(c.Config.User, "root"),
		containerPrivileges + "=" + list(c.privileges(), "default"),
		containerRestart + "=" + cmp.Or(c.HostConfig.RestartPolicy.Name, "no"),
		containerSiblings + "=" + list(siblings, ""),
	}, nil
}

// ports returns ADDRESS:PORT:PORT for each published port. The host's port is 0 if Docker chooses it.
func (c inspected) ports() (ports []string) {
	for inside, bindings := range c.HostConfig.PortBindings {
		for _, b := range bindings {
			ports = append(ports, cmp.Or(b.HostIP, "0.0.0.0")+":"+cmp.Or(b.HostPort, "0")+":"+strings.TrimSuffix(inside, "/tcp"))
		}
	}
	if c.HostConfig.PublishAllPorts {
		ports = append(ports, "0.0.0.0:0:all")
	}
	return ports
}

// privileges returns the differences from a default container, named like the flags of `docker run`.
func (c inspected) privileges() (items []string) {
	h := c.HostConfig
	switches := map[string]bool{"privileged": h.Privileged, "read-only": h.ReadonlyRootfs, "pid=host": h.PidMode == "host", "ipc=host": h.IpcMode == "host"}
	for item, isOn := range switches {
		if isOn {
			items = append(items, item)
		}
	}
	for flag, capabilities := range map[string][]string{"cap-add=": h.CapAdd, "cap-drop=": h.CapDrop} {
		for _, name := range capabilities {
			items = append(items, flag+strings.TrimPrefix(strings.ToUpper(name), "CAP_"))
		}
	}

	for _, option := range h.SecurityOpt {
		option = strings.TrimSuffix(strings.Replace(option, ":", "=", 1), "=true")
		if option == "no-new-privileges" || strings.HasSuffix(option, "=unconfined") {
			items = append(items, option)
		}
	}
	for _, device := range h.Devices {
		items = append(items, "device="+device.PathOnHost)
	}
	for _, m := range c.Mounts {
		if m.Source == "/" || path.Base(m.Source) == "docker.sock" {
			items = append(items, "volume="+path.Base(m.Source))
		}
	}
	return items
}

// containerHarm returns why a change to a container makes the host less safe, or "" if it does not. The restart policy is left
// to the manifests-sound check, because a systemd unit may do the restarting instead.
func containerHarm(name string, before, after set) string {
	was := strings.Fields(before.value(name))
	is := strings.Fields(after.value(name))
	usesHostNetwork := before.value(containerNetwork) == "host" || after.value(containerNetwork) == "host"
	runsAsRoot := func(s set) bool { return isRoot(strings.Split(s.value(containerUser), ":")[0]) }
	switch {
	case name == containerNetwork && before.value(name) == "host":
		return leftHostNetworkHarm(before, after)
	case name == containerNetwork:
		return networkHarm(was, is, before.value(containerSiblings) != "" || !servesOtherHosts(before))
	case name == containerPorts && !usesHostNetwork:
		return portsHarm(was, is)
	case name == containerUser && runsAsRoot(after) && !runsAsRoot(before):
		return "etcd's container runs as root"
	case name == containerPrivileges && gainsPrivilege(was, is):
		return "etcd's container has more privileges"
	}
	return ""
}

// reach says from where clients can connect to a port.
type reach int

const (
	fromContainers reach = iota
	fromHost
	fromOneNetwork
	fromAllNetworks
)

// reachOf returns the reach of each published PORT:PORT. It ignores which address a host has, because that may change.
func reachOf(ports []string) map[string]reach {
	byPort := map[string]reach{}
	for _, item := range ports {
		parts := strings.Split(item, ":")
		at := len(parts) - 2
		if at < 1 {
			continue
		}
		r := fromOneNetwork
		switch address := strings.Join(parts[:at], ":"); {
		case strings.HasPrefix(address, "127."), address == "::1":
			r = fromHost
		case address == "0.0.0.0", address == "::":
			r = fromAllNetworks
		}
		port := strings.Join(parts[at:], ":")
		byPort[port] = max(byPort[port], r)
	}
	return byPort
}

func portsHarm(was, is []string) string {
	before := reachOf(was)
	after := reachOf(is)
	for port, r := range after {
		if r > max(before[port], fromHost) {
			return "more hosts can reach a port of etcd's container"
		}
	}
	for port, r := range before {
		if after[port] < min(r, fromOneNetwork) {
			return "clients can no longer reach a port that was published"
		}
	}
	return ""
}

// servesOtherHosts reports whether a container publishes a port to other hosts, apart from etcd's usual peer port.
func servesOtherHosts(s set) bool {
	for port, r := range reachOf(strings.Fields(s.value(containerPorts))) {
		if r > fromHost && !strings.HasSuffix(port, ":2380") {
			return true
		}
	}
	return false
}

// networkHarm returns why a change of the container's networks is harmful, or "". Leaving a network counts only if other
// containers are likely to be etcd's clients.
func networkHarm(was, is []string, servesContainers bool) string {
	if slices.Contains(is, "host") {
		return "all ports of etcd's container are open on the host"
	}
	hasLeft := slices.ContainsFunc(was, func(network string) bool { return network != "bridge" && !slices.Contains(is, network) })
	if hasLeft && servesContainers {
		return "the containers on the former network can no longer reach etcd"
	}
	return ""
}

// gainsPrivilege reports whether a container has a new privilege, or has lost a restriction.
func gainsPrivilege(was, is []string) bool {
	restricts := func(item string) bool {
		return item == "read-only" || item == "no-new-privileges" || strings.HasPrefix(item, "cap-drop=")
	}
	isGained := func(item string) bool { return item != "default" && !restricts(item) && !slices.Contains(was, item) }
	isLifted := func(item string) bool {
		isStillDropped := strings.HasPrefix(item, "cap-drop=") && slices.Contains(is, "cap-drop=ALL")
		return restricts(item) && !slices.Contains(is, item) && !isStillDropped
	}
	return slices.ContainsFunc(is, isGained) || slices.ContainsFunc(was, isLifted)
}
