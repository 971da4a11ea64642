package cronjob

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
)

const (
	// controlPlane is the taint that kubeadm gives its nodes.
	controlPlane = "node-role.kubernetes.io/control-plane"
	// defaultsName names the ConfigMap of defaults, and its volume.
	defaultsName = "firedrill-job"
	// authorityKey is the ConfigMap key for the CA certificate of the drill's S3 server.
	authorityKey = "FIREDRILL_S3_AUTHORITY"
	defaultsDir  = "/.firedrill-job"
)

// defaults returns a ConfigMap with the environment variables that a container needs to reach the API server and the buckets.
// The container's own variables take precedence.
func (r *Runner) defaults(ctx context.Context) (fields, error) {
	data := fields{"KUBERNETES_SERVICE_HOST": realhost.ControlPlaneEndpoint, "KUBERNETES_SERVICE_PORT": layout.APIServerPort, "AWS_EC2_METADATA_DISABLED": "true"}
	if r.cluster.S3 != nil {
		workstation, err := r.site.Provider.Workstation(ctx)
		if err != nil {
			return nil, err
		}
		if data[authorityKey], err = sh(ctx, workstation, nil, "cat /usr/local/share/ca-certificates/firedrill-s3.crt"); err != nil {
			return nil, err
		}
		for _, name := range []string{"SSL_CERT_FILE", "AWS_CA_BUNDLE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE"} {
			data[name] = defaultsDir + "/" + authorityKey
		}
		data["AWS_ACCESS_KEY_ID"] = "made-up"
		data["AWS_SECRET_ACCESS_KEY"] = "made-up"
	}
	return r.object(jobmanifest.ConfigMap, defaultsName, "data", data), nil
}

// fit adapts a Pod to nodes without a registry, workers, CoreDNS or network storage, unless that has been done.
// jobmanifest.Manifests.Changes must list each field of the user's that fit or newRun overrides.
func (r *Runner) fit(pod *corev1.PodSpec) {
	if slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == defaultsName }) {
		return
	}
	if !selectsNodes(pod) {
		pod.Tolerations = append(pod.Tolerations, corev1.Toleration{Key: controlPlane, Operator: corev1.TolerationOpExists})
	}
	if pod.NodeSelector == nil {
		pod.NodeSelector = map[string]string{}
	}
	pod.NodeSelector[corev1.LabelOSStable] = "linux" // the simulated workers have no labels
	prefer(pod, strings.ToLower(r.cluster.Members[0].Hostname))
	pod.DNSPolicy = corev1.DNSDefault
	pod.DNSConfig = nil
	pod.ImagePullSecrets = nil
	for i, v := range pod.Volumes {
		if r.cluster.Job.Volumes[v.Name] != "" && v.PersistentVolumeClaim == nil {
			pod.Volumes[i].VolumeSource = corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: r.claimOf(v.Name)}}
		}
	}
	defaults := corev1.LocalObjectReference{Name: defaultsName}
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: defaultsName, ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: defaults}})
	for _, c := range containersOf(pod) {
		c.ImagePullPolicy = corev1.PullNever
		c.Resources = corev1.ResourceRequirements{} // a node has only the resources of the local machine
		c.EnvFrom = slices.Insert(c.EnvFrom, 0, corev1.EnvFromSource{ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: defaults}})
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: defaultsName, MountPath: defaultsDir})
	}
}

// containersOf returns the init containers, and then the others.
func containersOf(pod *corev1.PodSpec) (all []*corev1.Container) {
	for _, list := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range list {
			all = append(all, &list[i])
		}
	}
	return all
}

// selectsNodes reports whether a Pod asks for more than any node with Linux.
func selectsNodes(pod *corev1.PodSpec) bool {
	for label := range pod.NodeSelector {
		if label != corev1.LabelOSStable && label != corev1.LabelArchStable {
			return true
		}
	}
	return pod.NodeName != "" || nodeAffinityOf(pod).RequiredDuringSchedulingIgnoredDuringExecution != nil
}

// nodeAffinityOf returns a Pod's affinity, and adds an empty one if it has none.
func nodeAffinityOf(pod *corev1.PodSpec) *corev1.NodeAffinity {
	pod.Affinity = cmp.Or(pod.Affinity, &corev1.Affinity{})
	pod.Affinity.NodeAffinity = cmp.Or(pod.Affinity.NodeAffinity, &corev1.NodeAffinity{})
	return pod.Affinity.NodeAffinity
}

// prefer makes the scheduler choose the given node if the Pod can run there, so that the verdict does not depend on chance.
func prefer(pod *corev1.PodSpec, node string) {
	isNode := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}
	terms := &nodeAffinityOf(pod).PreferredDuringSchedulingIgnoredDuringExecution
	*terms = append(*terms, corev1.PreferredSchedulingTerm{Weight: 1, Preference: corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{isNode}}})
}
