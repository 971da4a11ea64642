package extract

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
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

// isBeingDeleted reports whether the provisioner deletes the storage of a volume that has lost its claim.
func (pv *volume) isBeingDeleted() bool {
	return pv.policy == string(corev1.PersistentVolumeReclaimDelete) && pv.claimUID != "" && pv.phase != string(corev1.VolumeFailed)
}

// volumes gives each claim its own volume back.
type volumes struct {
	*namespace
	output   *output
	all      map[string]*volume // by name; nil until it is needed
	followed map[string]bool    // the names of the volumes that a claim has asked for
	pods     map[string]bool    // the names of the Pods that a command deletes
}

func (v *volumes) read() {
	if v.all != nil {
		return
	}
	v.all = map[string]*volume{}
	v.followed = map[string]bool{}
	v.pods = map[string]bool{}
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
	if several := v.candidates(it, pv); several != nil {
		v.warn("%s stays Pending until you have chosen its volume, and so do its Pods", it.name())
		v.offerEach(it, several, func(chosen *volume) {
			v.output.run(retainVolumes, v.requirePending(it, pv))
			v.output.run(reserveVolumes, v.reserve(chosen)...)
			if chosen != pv {
				v.output.run(createClaims, v.output.offer("replace --force", v.claimFor(it, chosen.name)))
			}
		})
		return
	}
	if !v.isLost(it, pv) {
		v.output.run(reserveVolumes, v.reserve(pv)...)
		report := Volume{Claim: it.name(), Name: shown(pv.name), State: VolumeReturns}
		if pv.isBeingDeleted() {
			report.State = VolumeDeleting
			v.offerEmpty(it, pv)
		}
		v.Volumes = append(v.Volumes, report)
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
	v.offerEmpty(it, pv)
}

func (v *volumes) offerEmpty(it *item, pv *volume) {
	v.Choices = append(v.Choices, Choice{
		fmt.Sprintf("To give %s a new volume, without its data", it.name()),
		v.requirePending(it, pv) + " && " + v.output.offer("replace --force", v.claimFor(it, "")),
	})
}

// requirePending returns a command that fails unless a claim still waits for its old volume.
func (v *volumes) requirePending(it *item, pv *volume) string {
	return v.output.kubectl(patchArgs("pvc", it.meta.Name,
		operation{"test", "/spec/volumeName", pv.name}, operation{"test", "/status/phase", corev1.ClaimPending})...)
}

// claimFor returns a deleted claim so that it asks for a volume, or for any one if the name is "".
func (v *volumes) claimFor(it *item, name string) *manifest.Object {
	claim := v.object(it.last)
	spec := claim.Map("spec")
	delete(spec, "volumeName")
	if spec != nil && name != "" {
		spec["volumeName"] = name
	}
	return claim
}

// candidates returns nil unless a claim from the backup has had other volumes since. Then it adds that to the result, and returns
// all that it can have back. The volumes of the namespace's successor do not count.
func (v *volumes) candidates(it *item, own *volume) (all []*volume) {
	if !it.isFromBackup() || v.To == nil {
		return nil
	}
	claim := v.Namespace + "/" + it.meta.Name
	for _, pv := range v.all {
		if pv == own || pv.claim != claim || pv.isGone || pv.phase != string(corev1.VolumeReleased) {
			continue
		}
		isSuccessors := v.self.last != nil && v.self.now != nil && pv.newest().Created > v.self.now.Created
		if pv.newest().Modified > v.backup.Revision && !isSuccessors {
			all = append(all, pv)
		}
	}
	if all == nil {
		return nil
	}
	slices.SortFunc(all, func(a, b *volume) int { return cmp.Compare(a.name, b.name) })
	var names []string
	for _, pv := range all {
		v.followed[pv.name] = true
		names = append(names, shown(pv.name))
	}
	v.Volumes = append(v.Volumes, Volume{Claim: it.name(), Name: shown(own.name), State: VolumeSeveral, Other: strings.Join(names, ", ")})
	if !own.isGone && (own.claim == "" || own.claim == claim) {
		all = append(all, own)
	}
	return all
}

// offerEach leaves it to the operator which of the volumes a claim gets.
func (v *volumes) offerEach(it *item, all []*volume, bind func(*volume)) {
	for _, pv := range all {
		if command := v.output.aside(func() { bind(pv) }); command != "" {
			v.Choices = append(v.Choices, Choice{fmt.Sprintf("To give %s the volume %s", it.name(), shown(pv.name)), command})
		}
	}
}

// reserve returns the command that reserves a volume for the next claim of its old name, or none if it needs none. The command
// fails for a volume that is in use. See "Reserving a PersistentVolume" in Kubernetes' documentation.
func (v *volumes) reserve(pv *volume) []string {
	if pv.claimUID == "" {
		return nil
	}
	v.keep(pv)
	phase := string(corev1.VolumeReleased)
	if pv.phase == string(corev1.VolumeFailed) {
		phase = pv.phase
	} else if pv.phase != phase && v.To != nil {
		v.output.run(reserveVolumes, awaitReleased(pv))
	}
	return []string{kubectl(patchArgs("pv", pv.name,
		operation{"test", "/status/phase", phase}, operation{"test", "/spec/claimRef/uid", pv.claimUID}, operation{"replace", "/spec/claimRef/uid", ""})...)}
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

// followReplaced binds the old volume of a claim that was created again. Unless that volume is certain, the operator decides.
func (v *volumes) followReplaced(it *item, was, is *manifest.Object) {
	pv := v.volumeOf(was)
	other := is.Text("spec", "volumeName")
	if pv == nil || (other == pv.name && (pv.claimUID == "" || pv.claimUID == string(is.GetUID()))) {
		return
	}
	if other != pv.name && !v.mayRepair(it, fmt.Sprintf("the volume %s instead of %s", shown(other), shown(pv.name))) {
		return
	}

	isReplaced := other != "" && other != pv.name
	report := Volume{Claim: it.name(), Name: shown(pv.name), State: VolumeReturns}
	if isReplaced {
		report.State = VolumeReplaced
		report.Other = shown(other)
	}
	if pv.isBeingDeleted() {
		report.State = VolumeDeleting
	}
	offered := v.candidates(it, pv)
	if offered == nil {
		if v.isLost(it, pv) {
			return
		}
		v.Volumes = append(v.Volumes, report)
		if isReplaced && pv.isBeingDeleted() {
			offered = []*volume{pv}
		}
	}

	v.Repairs++
	if offered == nil {
		v.rebind(it, is, pv, func(pod *manifest.Object) { v.output.add(pod, nil) })
		return
	}
	v.offerEach(it, offered, func(chosen *volume) {
		v.rebind(it, is, chosen, func(pod *manifest.Object) {
			v.Choices = append(v.Choices, Choice{fmt.Sprintf("Changing the volume of %s deletes %s. To create it afterwards", it.name(), shown(pod.String())),
				v.output.offer("create", pod)})
		})
	})
}

// rebind adds the commands that give a volume to a claim that exists. recreate gets each deleted Pod that no controller creates again.
//
// A bound claim cannot change its volume, so it is deleted with its Pods. Scaling the workload down instead could delete other
// claims, and an operator would undo it. The volume is reserved first, so a claim that a controller creates gets it too.
func (v *volumes) rebind(it *item, is *manifest.Object, pv *volume, recreate func(*manifest.Object)) {
	other := is.Text("spec", "volumeName")
	steps := v.reserve(pv)
	if steps == nil && other != "" {
		steps = append(steps, kubectl(patchArgs("pv", pv.name, operation{"test", "/status/phase", corev1.VolumeAvailable},
			operation{"add", "/spec/claimRef", map[string]string{"namespace": v.Namespace, "name": it.meta.Name}})...))
	}

	if other != "" && other != pv.name {
		steps = slices.Concat([]string{v.output.kubectl(patchArgs("pvc", it.meta.Name, hasUID(is))...)}, steps,
			[]string{v.output.kubectl("delete", "pvc", it.meta.Name, "--wait=false")})
		v.deletePodsOf(is, recreate)
		if successor := v.all[other]; successor != nil && !successor.isGone && successor.claimUID == string(is.GetUID()) {
			v.keep(successor)
			v.output.run(awaitRelease, awaitReleased(successor))
		}
		name, file := v.output.addSingle(claimsDir, v.claimFor(it, pv.name))
		v.output.claims = append(v.output.claims, file)
		v.output.run(createClaims, "kubectl create -f "+name+" || kubectl get -f "+name)
	}
	if len(steps) > 0 {
		v.output.run(reserveVolumes, strings.Join(steps, " && "))
	}
	v.output.run(createClaims, v.output.kubectl("wait", "--for", "jsonpath={.spec.volumeName}="+pv.name, "--timeout", "2m", "pvc/"+it.meta.Name))
}

// finish names the volumes whose claims are in neither snapshot.
func (v *volumes) finish() {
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

// deletePodsOf adds the command that deletes the Pods of a claim. It does nothing unless this very claim is being deleted.
func (v *volumes) deletePodsOf(claim *manifest.Object, recreate func(*manifest.Object)) {
	isClaim := func(mounted map[string]any) bool {
		source, _ := mounted["persistentVolumeClaim"].(map[string]any)
		return source["claimName"] == claim.GetName()
	}
	var names []string
	for _, it := range v.items {
		if it.meta == nil || it.meta.Kind != "Pod" {
			continue
		}
		pod := v.object(it.now)
		if pod == nil || !slices.ContainsFunc(pod.List("spec", "volumes"), isClaim) {
			continue
		}
		names = append(names, pod.GetName())
		if v.pods[pod.GetName()] || pod.IsFinished() {
			continue
		}
		v.pods[pod.GetName()] = true
		if owners := pod.GetOwnerReferences(); len(owners) == 0 {
			recreate(pod)
		} else if owners[0].Kind == "Job" {
			v.warn("the commands delete %s, which runs for Job %s. That Job then fails, or runs again on the old data", it.name(), shown(owners[0].Name))
		}
	}
	if len(names) > 0 {
		v.output.run(deletePods, fmt.Sprintf("if %s | grep -q %s; then %s; fi",
			v.output.kubectl("get", "pvc", claim.GetName(), "--ignore-not-found", "-o", "jsonpath={.metadata.uid}/{.metadata.deletionTimestamp}"),
			words.Quote("^"+string(claim.GetUID())+"/."), v.output.kubectl(append([]string{"delete", "pod", "--ignore-not-found"}, names...)...)))
	}
}
