package extract

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
)

const serviceKind = "Service"

// services gives each Service the cluster IPs and node ports back that are still free.
type services struct {
	*namespace
	output  *output
	holders map[string]string  // NAMESPACE/NAME by address or port; nil until it is needed
	last    []*manifest.Object // they get a new address or port, which must not be that of another written Service
}

// addressesOf returns the cluster IPs of a Service. A headless one has none.
func addressesOf(service *manifest.Object) []any {
	first := service.Text("spec", "clusterIP")
	if first == "" || first == corev1.ClusterIPNone {
		return nil
	}
	if all, _ := service.Map("spec")["clusterIPs"].([]any); len(all) > 0 {
		return all
	}
	return []any{first}
}

// nodePort is a field of a Service that has a node port.
type nodePort struct {
	parent  map[string]any
	field   string
	pointer string   // of a JSON patch
	managed []string // its path in the managed fields, which is the same in a Service that was created again
}

func (p nodePort) number() any { return p.parent[p.field] }

func nodePortsOf(service *manifest.Object) (ports []nodePort) {
	for i, port := range service.List("spec", "ports") {
		key := fmt.Sprintf(`k:{"port":%v,"protocol":"%v"}`, port["port"], port["protocol"])
		ports = append(ports, nodePort{port, "nodePort", fmt.Sprintf("/spec/ports/%d/nodePort", i), []string{"f:ports", key, "f:nodePort"}})
	}
	ports = append(ports, nodePort{service.Map("spec"), "healthCheckNodePort", "/spec/healthCheckNodePort", []string{"f:healthCheckNodePort"}})
	return slices.DeleteFunc(ports, func(p nodePort) bool { return p.number() == nil })
}

// read finds the addresses and ports that are in use.
func (s *services) read() {
	if s.holders != nil {
		return
	}
	s.holders = map[string]string{}
	for key, found := range s.shared {
		name, ok := strings.CutPrefix(key, serviceFolder)
		if !ok || (s.isTerminating && strings.HasPrefix(name, s.Namespace+"/")) {
			continue
		}
		if o := s.object(current(found.history)); o != nil {
			s.hold(o)
		}
	}
}

// holderOf returns another Service that has an address or a port in the second snapshot, or "".
func (s *services) holderOf(allocation any, service *manifest.Object) string {
	if holder := s.holders[fmt.Sprint(allocation)]; holder != service.GetNamespace()+"/"+service.GetName() {
		return holder
	}
	return ""
}

func (s *services) hold(service *manifest.Object) {
	name := service.GetNamespace() + "/" + service.GetName()
	for _, allocation := range allocationsOf(service) {
		s.holders[allocation] = name
	}
}

// allocationsOf returns the cluster IPs and node ports of a Service.
func allocationsOf(service *manifest.Object) (all []string) {
	for _, address := range addressesOf(service) {
		all = append(all, fmt.Sprint(address))
	}
	for _, port := range nodePortsOf(service) {
		all = append(all, fmt.Sprint(port.number()))
	}
	return all
}

// isTaken reports whether another Service has an address or a port, and then says so.
func (s *services) isTaken(what string, allocation any, service *manifest.Object) bool {
	holder := s.holderOf(allocation, service)
	if holder != "" {
		s.warn("%s does not get its %s %v back, because the Service %s has it now", shown(service.String()), what, allocation, shown(holder))
	}
	return holder != ""
}

func (s *services) isAddressTaken(service *manifest.Object) bool {
	return slices.ContainsFunc(addressesOf(service), func(address any) bool { return s.isTaken("cluster IP", address, service) })
}

// add writes a deleted Service, without the addresses and ports that are taken.
func (s *services) add(service *manifest.Object) {
	s.read()
	changes := s.isAddressTaken(service)
	if changes {
		delete(service.Map("spec"), "clusterIP")
		delete(service.Map("spec"), "clusterIPs")
	}
	for _, port := range nodePortsOf(service) {
		if s.isTaken("node port", port.number(), service) {
			delete(port.parent, port.field)
			changes = true
		}
	}
	s.hold(service)
	if changes {
		s.last = append(s.last, service)
	} else {
		s.output.add(service, nil)
	}
}

func (s *services) finish() {
	for _, service := range s.last {
		s.output.add(service, nil)
	}
}

// repair gives a Service that was created again its old node ports, unless a client has chosen the new ones. A cluster IP cannot be
// changed, and replacing the Service interrupts it, so the operator decides about that.
func (s *services) repair(it *item, was, is *manifest.Object) {
	s.read()
	var patch []operation
	oldPorts := nodePortsOf(was)
	for _, port := range nodePortsOf(is) {
		i := slices.IndexFunc(oldPorts, func(old nodePort) bool { return slices.Equal(old.managed, port.managed) })
		if i < 0 || oldPorts[i].number() == port.number() || is.Chose(port.managed...) || s.isTaken("node port", oldPorts[i].number(), was) {
			continue
		}
		if port.field != "nodePort" { // the API server refuses to change it
			s.warn("%s keeps its new %s %v instead of %v", shown(is.String()), port.field, port.number(), oldPorts[i].number())
			continue
		}
		patch = append(patch, operation{"test", port.pointer, port.number()}, operation{"replace", port.pointer, oldPorts[i].number()})
		port.parent[port.field] = oldPorts[i].number()
	}

	old := addressesOf(was)
	now := addressesOf(is)
	isOffered := len(old) > 0 && len(old) == len(now) && fmt.Sprint(old) != fmt.Sprint(now) &&
		!is.Chose("f:clusterIP") && !is.Chose("f:clusterIPs") && !s.isAddressTaken(was)
	if (len(patch) == 0 && !isOffered) || !s.mayRepair(it, "another cluster IP or node port") {
		return
	}
	s.Repairs++
	isSame := hasUID(is)
	if len(patch) > 0 {
		s.output.run(restorePorts, s.output.kubectl(patchArgs("service", is.GetName(), append(patch, isSame)...)...))
	}
	if isOffered {
		guard := s.output.kubectl(patchArgs("service", is.GetName(), isSame)...)
		is.Map("spec")["clusterIP"] = old[0]
		is.Map("spec")["clusterIPs"] = old
		s.Choices = append(s.Choices, Choice{
			fmt.Sprintf("%s has the cluster IP %v instead of %v. To delete it, and create it with the old one", shown(is.String()), now[0], old[0]),
			guard + " && " + s.output.offer("replace --force", is),
		})
	}
}
