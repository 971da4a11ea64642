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

	// noVolume is the name of no volume. A claim that asks for it stays Pending, and keeps a controller from creating another one.
	noVolume = "firedrill-no-volume-chosen"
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

// volumeOf returns the volume that a deleted claim had, or one without a name. A claim from the backup may have been bound only later.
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
	v.followed[name] = true
	return cmp.Or(v.all[name], &volume{name: name, isGone: true})
}

// candidates are the volumes that can have the data of a claim. One rule decides about them: the main commands protect them all,
// and bind one only if it is certain. Otherwise the operator chooses.
type candidates struct {
	own    *volume     // the one that the deleted claim asked for
	lost   VolumeState // VolumeGone or VolumeTaken, if the claim cannot have own back
	all    []*volume   // own unless it is lost, and each volume whose claimRef names the claim, in any phase
	rivals []*volume   // those of the others that the snapshots do not rule out
}

func (c candidates) isEmpty() bool { return c.own.name == "" && len(c.rivals) == 0 }

// needsChoice reports whether the claim may get its data back, but from no volume that is certain.
func (c candidates) needsChoice() bool {
	return len(c.rivals) > 0 || (c.lost == "" && c.own.isBeingDeleted())
}

// offered returns the volumes among which the operator chooses.
func (c candidates) offered() []*volume {
	if c.lost != "" {
		return c.rivals
	}
	return append([]*volume{c.own}, c.rivals...)
}

// candidatesOf finds the candidates of a deleted claim. is is the claim that was created again, or nil.
func (v *volumes) candidatesOf(it *item, was, is *manifest.Object) candidates {
	claim := v.Namespace + "/" + it.meta.Name
	c := candidates{own: v.volumeOf(was)}
	switch {
	case c.own.isGone:
		c.lost = VolumeGone
	case c.own.claim != "" && c.own.claim != claim:
		c.lost = VolumeTaken
	default:
		c.all = []*volume{c.own}
	}

	for _, pv := range v.all {
		if pv == c.own || pv.claim != claim || pv.isGone {
			continue
		}
		c.all = append(c.all, pv)
		isInUse := is != nil && (pv.name == is.Text("spec", "volumeName") || pv.claimUID == string(is.GetUID()))
		isSuccessors := (isInUse && pv.newest().Created > it.now.Created) || // an older one may have the data
			(v.self.last != nil && v.self.now != nil && pv.newest().Created > v.self.now.Created)
		if it.isFromBackup() && pv.newest().Modified > v.backup.Revision && !isSuccessors {
			c.rivals = append(c.rivals, pv)
			v.followed[pv.name] = true
		}
	}
	byName := func(a, b *volume) int { return cmp.Compare(a.name, b.name) }
	slices.SortFunc(c.rivals, byName)
	if c.lost == "" {
		slices.SortFunc(c.all[1:], byName)
	} else {
		slices.SortFunc(c.all, byName)
	}
	return c
}

// report adds what becomes of a claim's volume to the result. other is the volume that the claim asks for now, or "".
func (v *volumes) report(it *item, c candidates, other string) {
	report := Volume{Claim: it.name(), Name: shown(c.own.name), State: cmp.Or(c.lost, VolumeReturns)}
	switch {
	case len(c.rivals) > 0:
		var names []string
		for _, pv := range c.rivals {
			names = append(names, shown(pv.name))
		}
		report.State, report.Other, report.Lost = VolumeSeveral, strings.Join(names, ", "), c.lost
		if c.own.name == "" {
			report.Name, report.Lost = "", ""
		}
	case c.lost == VolumeTaken:
		report.Other = shown(c.own.claim)
	case c.lost == VolumeGone:
	default:
		if other != "" && other != c.own.name {
			report.State, report.Other = VolumeReplaced, shown(other)
		}
		if c.own.isBeingDeleted() {
			report.State = VolumeDeleting
		}
	}
	v.Volumes = append(v.Volumes, report)
}

// protect prevents that Kubernetes deletes a candidate that has lost its claim, or loses it.
func (v *volumes) protect(c candidates) {
	for _, pv := range c.all {
		if pv.policy != retain && pv.claimUID != "" {
			v.output.run(retainVolumes, keep(pv))
			v.warn("the commands change the reclaim policy of the volume %s from %s to Retain, so that its data is kept", shown(pv.name), shown(pv.policy))
		}
	}
}

// keep returns the command that makes a volume outlive its claim.
func keep(pv *volume) string {
	return kubectl(patchArgs("pv", pv.name, operation{"replace", "/spec/persistentVolumeReclaimPolicy", retain})...)
}

// follow binds the volume of a claim that is written. Unless that is certain, the claim asks for a volume that it cannot get, so
// that no workload starts on an empty or outdated one unasked.
func (v *volumes) follow(it *item, claim *manifest.Object) {
	c := v.candidatesOf(it, claim, nil)
	v.protect(c)
	if c.isEmpty() {
		return
	}
	v.report(it, c, "")

	switch pv := c.own; {
	case c.needsChoice():
		v.warn("%s stays Pending until you have chosen its volume, and so do its Pods", it.name())
		if spec := claim.Map("spec"); spec != nil {
			spec["volumeName"] = noVolume
		}
		for _, chosen := range c.offered() {
			v.offerClaim(it, noVolume, chosen)
		}
		v.offerClaim(it, noVolume, nil)
	case c.lost != "":
		v.warn("%s stays Pending without its volume, and so do its Pods", it.name())
		if pv.isGone && pv.policy == retain && current(pv.history) == nil {
			if o := v.object(pv.newest()); o != nil {
				v.Choices = append(v.Choices, Choice{
					fmt.Sprintf("Kubernetes has not deleted the storage of the volume %s, whose policy was Retain. To use it again", shown(pv.name)),
					v.output.offer("create", o),
				})
			}
		}
		v.offerClaim(it, pv.name, nil)
	default:
		v.output.run(reserveVolumes, v.reserve(pv)...)
	}
}

// offerClaim offers to replace a written claim by one with a volume, or with a new one if pv is nil. The command fails unless the
// claim is Pending, and still asks for the awaited volume.
func (v *volumes) offerClaim(it *item, awaited string, pv *volume) {
	name, what := "", "a new volume, without its data"
	if pv != nil {
		name, what = pv.name, volumeText(pv.name)
	}
	command := v.output.aside(func() {
		v.output.run(reserveVolumes, v.output.kubectl(patchArgs("pvc", it.meta.Name,
			operation{"test", "/spec/volumeName", awaited}, operation{"test", "/status/phase", corev1.ClaimPending})...))
		if pv != nil {
			v.output.run(reserveVolumes, v.reserveFor(it, pv)...)
		}
		v.output.run(createClaims, v.output.offer("replace --force", v.claimFor(it, name)))
	})
	v.Choices = append(v.Choices, Choice{fmt.Sprintf("To give %s %s (this deletes the Pending claim, and creates it again)", it.name(), what), command})
}

func volumeText(name string) string {
	if name == "" {
		return "no volume"
	}
	return "the volume " + shown(name)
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

// reserve returns the command that reserves a volume for the next claim of its old name, or none if it needs none. The command
// fails for a volume that is in use. See "Reserving a PersistentVolume" in Kubernetes' documentation.
func (v *volumes) reserve(pv *volume) []string {
	if pv.claimUID == "" {
		return nil
	}
	phase := string(corev1.VolumeReleased)
	if pv.phase == string(corev1.VolumeFailed) {
		phase = pv.phase
	} else if pv.phase != phase && v.To != nil {
		v.output.run(reserveVolumes, awaitReleased(pv))
	}
	return []string{kubectl(patchArgs("pv", pv.name,
		operation{"test", "/status/phase", phase}, operation{"test", "/spec/claimRef/uid", pv.claimUID}, operation{"replace", "/spec/claimRef/uid", ""})...)}
}

// reserveFor is like reserve, but also reserves a volume that is available, because a controller may create the claim first.
func (v *volumes) reserveFor(it *item, pv *volume) []string {
	if pv.claimUID != "" {
		return v.reserve(pv)
	}
	return []string{kubectl(patchArgs("pv", pv.name, operation{"test", "/status/phase", corev1.VolumeAvailable},
		operation{"add", "/spec/claimRef", map[string]string{"namespace": v.Namespace, "name": it.meta.Name}})...)}
}

func awaitReleased(pv *volume) string {
	return kubectl("wait", "--for", "jsonpath={.status.phase}=Released", "--timeout", "10m", "pv/"+pv.name)
}

// followReplaced binds the old volume of a claim that was created again. The main commands delete nothing, so the operator decides
// if the claim has another volume, and also if the old one is not certain.
func (v *volumes) followReplaced(it *item, was, is *manifest.Object) {
	c := v.candidatesOf(it, was, is)
	other := is.Text("spec", "volumeName")
	hasOwn := other != "" && other == c.own.name && (c.own.claimUID == "" || c.own.claimUID == string(is.GetUID()))
	if c.isEmpty() || (hasOwn && len(c.rivals) == 0) {
		return
	}
	if other != c.own.name && !v.mayRepair(it, volumeText(other)+" instead of "+strings.TrimPrefix(volumeText(c.own.name), "the volume ")) {
		return
	}
	v.report(it, c, other)
	if c.lost != "" && !c.needsChoice() {
		return
	}

	v.Repairs++
	v.protect(c)
	switch {
	case hasOwn:
		v.offerRebind(it, is, c.rivals)
	case c.needsChoice() || mustReplace(is, c.own):
		v.offerRebind(it, is, c.offered())
	default:
		v.rebind(it, is, c.own)
	}
}

// mustReplace reports whether a claim can get a volume only by being deleted.
func mustReplace(claim *manifest.Object, pv *volume) bool {
	other := claim.Text("spec", "volumeName")
	return other != "" && other != pv.name
}

// offerRebind offers each volume to a claim that exists, and says what that deletes.
func (v *volumes) offerRebind(it *item, is *manifest.Object, offered []*volume) {
	deleted := []string{"the claim"}
	var bare []*manifest.Object
	for _, pod := range v.podsOf(is) {
		name := shown(pod.String())
		switch owners := pod.GetOwnerReferences(); {
		case pod.IsFinished():
		case len(owners) == 0:
			bare = append(bare, pod)
		case owners[0].Kind == "Job":
			name += fmt.Sprintf(" (its Job %s then fails, or runs again)", shown(owners[0].Name))
		}
		deleted = append(deleted, name)
	}

	deletes := false
	for _, pv := range offered {
		if pv.name == is.Text("spec", "volumeName") && pv.claimUID == string(is.GetUID()) {
			continue
		}
		purpose := fmt.Sprintf("To give %s %s", it.name(), volumeText(pv.name))
		if mustReplace(is, pv) {
			deletes = true
			purpose += fmt.Sprintf(", pause GitOps syncs first. This deletes %s and any newer Pod that mounts it and has an owner. It keeps %s", strings.Join(deleted, ", "), volumeText(is.Text("spec", "volumeName")))
		}
		v.Choices = append(v.Choices, Choice{purpose, v.output.aside(func() { v.rebind(it, is, pv) })})
	}
	if !deletes {
		return
	}
	for _, pod := range bare {
		purpose := fmt.Sprintf("Changing the volume of %s deletes %s. To create it afterwards", it.name(), shown(pod.String()))
		v.Choices = append(v.Choices, Choice{purpose, v.output.offer("create", pod)})
	}
}

// rebind adds the commands that give a volume to a claim that exists.
//
// A bound claim cannot change its volume, so it is deleted with its Pods. Scaling the workload down instead could delete other
// claims, and an operator would undo it. The volume is reserved first, so a claim that a controller creates gets it too.
func (v *volumes) rebind(it *item, is *manifest.Object, pv *volume) {
	other := is.Text("spec", "volumeName")
	var steps []string
	if other != "" || pv.claimUID != "" {
		steps = v.reserveFor(it, pv)
	}

	if mustReplace(is, pv) {
		if inUse := v.all[other]; inUse != nil && inUse.policy != retain && current(inUse.history) != nil {
			steps = slices.Insert(steps, 0, keep(inUse)) // in any phase, and even if it is being deleted
		}
		steps = slices.Concat([]string{v.output.kubectl(patchArgs("pvc", it.meta.Name, hasUID(is))...)}, steps,
			[]string{v.output.kubectl("delete", "pvc", it.meta.Name, "--wait=false")})
		v.deletePodsOf(is)
		if successor := v.all[other]; successor != nil && !successor.isGone && successor.claimUID == string(is.GetUID()) {
			v.output.run(awaitRelease, awaitReleased(successor))
		}
		v.output.run(createClaims, v.output.offerUnlessCreated(v.claimFor(it, pv.name)))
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

// podsOf returns the existing Pods that mount a claim.
func (v *volumes) podsOf(claim *manifest.Object) (pods []*manifest.Object) {
	isClaim := func(mounted map[string]any) bool {
		source, _ := mounted["persistentVolumeClaim"].(map[string]any)
		return source["claimName"] == claim.GetName()
	}
	for _, it := range v.items {
		if it.meta == nil || it.meta.Kind != "Pod" {
			continue
		}
		if pod := v.object(it.now); pod != nil && slices.ContainsFunc(pod.List("spec", "volumes"), isClaim) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// controlledPods is a template for kubectl. It prints the Pods that have an owner and mount the claim whose name is filled in.
const controlledPods = `{{range $pod := .items}}{{if .metadata.ownerReferences}}{{range .spec.volumes}}{{with .persistentVolumeClaim}}` +
	`{{if eq .claimName %q}}{{$pod.metadata.name}} {{end}}{{end}}{{end}}{{end}}{{end}}`

// deletePodsOf adds the command that deletes the Pods of a claim. It does nothing unless this very claim is being deleted. It also
// asks for the Pods that controllers have created since the snapshot, because each of them would hold the claim.
func (v *volumes) deletePodsOf(claim *manifest.Object) {
	var names []string
	for _, pod := range v.podsOf(claim) {
		names = append(names, words.Quote(pod.GetName()))
	}
	names = append(names, "$("+v.output.kubectl("get", "pod", "-o", "go-template="+fmt.Sprintf(controlledPods, claim.GetName()))+")")
	v.output.run(deletePods, fmt.Sprintf(`if %s | grep -q %s; then (set -- %s; [ $# = 0 ] || %s "$@"); fi`,
		v.output.kubectl("get", "pvc", claim.GetName(), "--ignore-not-found", "-o", "jsonpath={.metadata.uid}/{.metadata.deletionTimestamp}"),
		words.Quote("^"+string(claim.GetUID())+"/."), strings.Join(names, " "), v.output.kubectl("delete", "pod", "--ignore-not-found")))
}
