//go:build linux

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// runContainer is a container of the run, in Docker or in a pod.
type runContainer struct {
	id        string
	addresses []netip.Addr
	published []string // addresses with ports, on this machine
}

// docker runs Docker's command line, and returns its output.
func (r *markedRun) docker(args ...string) string {
	r.t.Helper()
	output, err := exec.Command("docker", args...).Output()
	if err != nil {
		r.t.Fatalf("docker %s: %v", strings.Join(args, " "), err)
	}
	return string(output)
}

// dockerObjects returns the IDs of the run's containers, networks or volumes. Their label names the run's TMPDIR.
func (r *markedRun) dockerObjects(kind string) []string {
	if r.hosts != containerHosts && r.hosts != realHosts {
		return nil
	}
	args := []string{kind, "ls", "--quiet", "--filter=label=firedrill.owner=" + filepath.Join(r.tempDir(), "firedrill-0")}
	if kind == "container" {
		args = append(args, "--all", "--no-trunc")
	}
	return strings.Fields(r.docker(args...))
}

// dockerKinds are in the order in which they can be removed.
var dockerKinds = []string{"container", "network", "volume"}

func (r *markedRun) namespace() string { return filepath.Base(r.dir) }

func (r *markedRun) kubectl(args ...string) (string, error) {
	return r.node.Kubectl(context.WithoutCancel(r.t.Context()), append(args, "--namespace="+r.namespace())...)
}

func (r *markedRun) createNamespace() {
	_, err := r.kubectl("create", "namespace", r.namespace())
	r.must(err)
	r.awaitWithin(2*time.Minute, "the namespace admits pods", func() (bool, string) {
		_, err := r.kubectl("get", "serviceaccount", "default")
		return err == nil, fmt.Sprint(err)
	})
}

// containerIDs is cheaper than containers, and does not fail if a container is being removed.
func (r *markedRun) containerIDs() (ids []string) {
	if r.hosts != podHosts {
		return r.dockerObjects("container")
	}
	for _, c := range r.podContainers() {
		ids = append(ids, c.id)
	}
	return ids
}

// containers returns the containers of a paused run.
func (r *markedRun) containers() (all []runContainer) {
	if r.hosts == podHosts {
		return r.podContainers()
	}
	for _, id := range r.dockerObjects("container") {
		all = append(all, r.inspectContainer(id))
	}
	return all
}

func (r *markedRun) inspectContainer(id string) runContainer {
	var inspected struct {
		NetworkSettings struct {
			Networks map[string]struct{ IPAddress, GlobalIPv6Address netip.Addr }
			Ports    map[string][]struct{ HostIP, HostPort string }
		}
	}
	r.must(json.Unmarshal([]byte(r.docker("container", "inspect", "--format={{json .}}", id)), &inspected))

	c := runContainer{id: id}
	for _, network := range inspected.NetworkSettings.Networks {
		c.addresses = append(c.addresses, network.IPAddress, network.GlobalIPv6Address)
	}
	for _, bindings := range inspected.NetworkSettings.Ports {
		for _, binding := range bindings {
			address, err := netip.ParseAddr(binding.HostIP)
			r.must(err)
			c.published = append(c.published, net.JoinHostPort(loopbackIfAny(address).String(), binding.HostPort))
		}
	}
	return c
}

func (r *markedRun) podContainers() (all []runContainer) {
	var pods struct {
		Items []struct {
			Status struct {
				PodIP             netip.Addr
				ContainerStatuses []struct{ ContainerID string }
			}
		}
	}
	output, err := r.kubectl("get", "pods", "--output=json")
	r.must(err)
	r.must(json.Unmarshal([]byte(output), &pods))

	for _, pod := range pods.Items {
		for _, status := range pod.Status.ContainerStatuses {
			_, id, started := strings.Cut(status.ContainerID, "://")
			if started {
				all = append(all, runContainer{id: id, addresses: []netip.Addr{pod.Status.PodIP}})
			}
		}
	}
	return all
}

// containersWithMarker returns the run's containers and volumes that have the marked value in a file.
func (r *markedRun) containersWithMarker() (found []string) {
	for _, id := range r.dockerObjects("container") {
		if r.marker.isIn([]byte(r.docker("export", id))) {
			found = append(found, id)
		}
	}
	for _, volume := range r.dockerObjects("volume") {
		mountPoint := strings.TrimSpace(r.docker("volume", "inspect", "--format={{.Mountpoint}}", volume))
		if slices.ContainsFunc(filesBelow(mountPoint, 0), r.marker.isInFile) {
			found = append(found, volume)
		}
	}
	return found
}

// checkNothingIsLeft checks that the run has left nothing but its results.
func (r *markedRun) checkNothingIsLeft() {
	for _, kind := range dockerKinds {
		if left := r.dockerObjects(kind); len(left) > 0 {
			r.t.Errorf("leftovers: the engine has the %s %s, want none", kind, strings.Join(left, " "))
		}
	}
	if left := filesBelow(r.tempDir(), 0); len(left) > 0 {
		r.t.Errorf("leftovers: TMPDIR has the files %q, want none", left)
	}

	if r.hosts == podHosts {
		r.await("Kubernetes has removed the hosts", func() (bool, string) {
			left, err := r.kubectl("get", "jobs,pods,persistentvolumeclaims", "--output=name")
			r.must(err)
			return strings.TrimSpace(left) == "", "it has " + left
		})
	}
}

// removeLeftovers cleans up after a run that has failed or was kept.
func (r *markedRun) removeLeftovers() {
	for _, kind := range dockerKinds {
		for _, id := range r.dockerObjects(kind) {
			r.docker(kind, "rm", "--force", id)
		}
	}
	for _, p := range r.processes() {
		_ = syscall.Kill(p.pid, syscall.SIGKILL) // it may have ended
	}
}
