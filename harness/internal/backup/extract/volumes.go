package extract

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
)

const (
	claimKind = "PersistentVolumeClaim"
	retain    = string(corev1.PersistentVolumeReclaimRetain)
)

// volume is a PersistentVolume, as the newer snapshot has it, or had it last.
type volume struct {
	name, policy, phase string
	claim, claimUID     string // claim is NAMESPACE/NAME, or ""
	isGone              bool
	versions
}

// volumes gives each claim its own volume back.
type volumes struct {
	*namespace
	output   *output
	all      map[string]*volume // by name; nil until it is needed
	followed map[string]bool    // the names of the volumes that a claim has asked for
	replaced []string           // the claims that the commands delete
}

func (v *volumes) read() {
	if v.all != nil {
		return
	}
	v.all = map[string]*volume{}
	v.followed = map[string]bool{}
	for key, found := range v.shared {
		name, ok := strings.CutPrefix(key, volumeFolder)
		if !ok {
			continue
		}
		pv := &volume{name: name, versions: found, isGone: v.To != nil && current(found.history) == nil}
		if o := v.object(found.newest()); o != nil {
			pv.isGone = pv.isGone || o.GetDeletionTimestamp() != nil
			pv.policy = o.Text("spec", "persistentVolumeReclaimPolicy")
			pv.phase = o.Text("status", "phase")
			pv.claimUID = o.Text("spec", "claimRef", "uid")
			if claim := o.Text("spec", "claimRef", "name"); claim != "" {
				pv.claim = o.Text("spec", "claimRef", "namespace") + "/" + claim
			}
		}
		v.all[name] = pv
	}
}

// volumeOf returns the volume that a deleted claim had, or nil. A claim from the backup may have been bound only later.
func (v *volumes) volumeOf(claim *manifest.Object) *volume {
	v.read()
	name := claim.Text("spec", "volumeName")
	if spec := claim.Map("spec"); name == "" && spec != nil {
		for _, pv := range v.all {
			if pv.claimUID != "" && pv.claimUID == string(claim.GetUID()) {
				name = pv.name
				spec["volumeName"] = name
			}
		}
	}
	if name == "" {
		return nil
	}
	v.followed[name] = true
	return cmp.Or(v.all[name], &volume{name: name, isGone: true})
}

// isLost reports whether a claim cannot have its volume back, and adds the reason to the result.
func (v *volumes) isLost(it *item, pv *volume) bool {
	report := Volume{Claim: it.name(), Name: shown(pv.name)}
	switch {
	case pv.isGone:
		report.State = VolumeGone
	case pv.claim != "" && pv.claim != v.Namespace+"/"+it.meta.Name:
		report.State = VolumeTaken
		report.Other = shown(pv.claim)
	default:
		return false
	}
	v.Volumes = append(v.Volumes, report)
	return true
}

// follow binds the volume of a claim that is written. If that is lost, the claim still asks for it, so that no workload starts on
// an empty one unasked.
func (v *volumes) follow(it *item, claim *manifest.Object) {
	pv := v.volumeOf(claim)
	if pv == nil {
		return
	}
	if !v.isLost(it, pv) {
		v.Volumes = append(v.Volumes, Volume{Claim: it.name(), Name: shown(pv.name), State: VolumeReturns})
		if command := v.reserve(it, pv); command != "" {
			v.output.run(reserveVolumes, command)
		}
		return
	}

	v.warn("%s stays Pending without its volume, and so do its Pods", it.name())
	if pv.isGone && pv.policy == retain && current(pv.history) == nil {
		if o := v.object(pv.newest()); o != nil {
			v.Choices = append(v.Choices, Choice{
				fmt.Sprintf("Kubernetes has not deleted the storage of the volume %s, whose policy was Retain. To use it again", shown(pv.name)),
				v.output.offer("create", o),
			})
		}
	}
	empty := v.object(it.last)
	delete(empty.Map("spec"), "volumeName")
	v.Choices = append(v.Choices, Choice{fmt.Sprintf("To give %s a new volume, without its data", it.name()), v.output.offer("replace --force", empty)})
}

// reserve returns the command that reserves a volume for the next claim of its old name, or "" if it needs none. The command fails
// for a volume that is in use. See "Reserving a PersistentVolume" in Kubernetes' documentation.
func (v *volumes) reserve(it *item, pv *volume) string {
	if pv.claimUID == "" {
		return ""
	}
	v.keep(pv)
	phase := string(corev1.VolumeReleased)
	if pv.phase == string(corev1.VolumeFailed) {
		phase = pv.phase
	} else if pv.phase != phase && v.To != nil {
		v.output.run(reserveVolumes, awaitReleased(pv))
	}
	return kubectl(patchArgs("pv", pv.name,
		operation{"test", "/status/phase", phase}, operation{"test", "/spec/claimRef/uid", pv.claimUID}, operation{"replace", "/spec/claimRef/uid", ""})...)
}

func awaitReleased(pv *volume) string {
	return kubectl("wait", "--for", "jsonpath={.status.phase}=Released", "--timeout", "10m", "pv/"+pv.name)
}

// keep prevents that Kubernetes deletes a volume without a claim.
func (v *volumes) keep(pv *volume) {
	if pv.policy != retain {
		v.output.run(retainVolumes, kubectl(patchArgs("pv", pv.name, operation{"replace", "/spec/persistentVolumeReclaimPolicy", retain})...))
		v.warn("the commands change the reclaim policy of the volume %s from %s to Retain, so that its data is kept", shown(pv.name), shown(pv.policy))
	}
}

// followReplaced binds the old volume of a claim that was created again.
//
// A bound claim cannot change its volume, so it is deleted with its Pods. Scaling the workload down instead could delete other
// claims, and an operator would undo it. The old volume is reserved first, so a claim that a controller creates gets it too.
func (v *volumes) followReplaced(it *item, was, is *manifest.Object) {
	pv := v.volumeOf(was)
	other := is.Text("spec", "volumeName")
	if pv == nil || (other == pv.name && (pv.claimUID == "" || pv.claimUID == string(is.GetUID()))) || v.isLost(it, pv) {
		return
	}
	v.Repairs++
	report := Volume{Claim: it.name(), Name: shown(pv.name), State: VolumeReturns}
	var steps []string
	if command := v.reserve(it, pv); command != "" {
		steps = append(steps, command)
	} else if other != "" {
		steps = append(steps, kubectl(patchArgs("pv", pv.name, operation{"test", "/status/phase", corev1.VolumeAvailable},
			operation{"add", "/spec/claimRef", map[string]string{"namespace": v.Namespace, "name": it.meta.Name}})...))
	}

	if other != "" && other != pv.name {
		report.State = VolumeReplaced
		report.Other = shown(other)
		v.replaced = append(v.replaced, it.meta.Name)
		steps = append(steps, v.output.kubectl("delete", "pvc", it.meta.Name, "--wait=false")) // only once, after the patch's tests
		if successor := v.all[other]; successor != nil && !successor.isGone && successor.claimUID == string(is.GetUID()) {
			v.keep(successor)
			v.output.run(awaitRelease, awaitReleased(successor))
		}
		name, file := v.output.addSingle(claimsDir, was)
		v.output.claims = append(v.output.claims, file)
		v.output.run(createClaims, "kubectl create -f "+name+" || kubectl get -f "+name)
	}
	if len(steps) > 0 {
		v.output.run(reserveVolumes, strings.Join(steps, " && "))
	}
	v.output.run(createClaims, v.output.kubectl("wait", "--for", "jsonpath={.spec.volumeName}="+pv.name, "--timeout", "2m", "pvc/"+it.meta.Name))
	v.Volumes = append(v.Volumes, report)
}

// finish deletes the Pods that hold the replaced claims, and names the volumes whose claims are in neither snapshot.
func (v *volumes) finish() {
	if pods := v.podsOfReplacedClaims(); len(pods) > 0 {
		v.output.run(deletePods, v.output.kubectl(append([]string{"delete", "pod", "--ignore-not-found"}, pods...)...))
	}
	if v.To == nil && len(v.Volumes) > 0 {
		v.warn("without --against, it is not known which volumes still exist. The command for one that is gone or in use fails")
	}
	if !v.self.isFromBackup() || v.To == nil {
		return
	}
	v.read()
	for _, name := range slices.Sorted(maps.Keys(v.all)) {
		pv := v.all[name]
		claim, isOurs := strings.CutPrefix(pv.claim, v.Namespace+"/")
		if isOurs && !v.followed[name] && pv.old == nil && !pv.isGone && pv.phase == string(corev1.VolumeReleased) {
			v.warn("the volume %s stays Released: its claim %s was created after the backup, and the history no longer has it", shown(name), shown(claim))
		}
	}
}

// podsOfReplacedClaims also writes those Pods that no controller creates again.
func (v *volumes) podsOfReplacedClaims() (names []string) {
	for _, it := range v.items {
		if len(v.replaced) == 0 || it.meta == nil || it.meta.Kind != "Pod" {
			continue
		}
		pod := v.object(it.now)
		if pod == nil || !slices.ContainsFunc(pod.List("spec", "volumes"), v.isReplacedClaim) {
			continue
		}
		names = append(names, pod.GetName())
		if len(pod.GetOwnerReferences()) == 0 && !pod.IsFinished() {
			v.output.add(pod, nil)
		}
	}
	return names
}

func (v *volumes) isReplacedClaim(mounted map[string]any) bool {
	source, _ := mounted["persistentVolumeClaim"].(map[string]any)
	name, _ := source["claimName"].(string)
	return slices.Contains(v.replaced, name)
}
