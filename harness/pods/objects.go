package pods

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The labels on the objects that firedrill creates.
const (
	drillLabel = "firedrill.drill" // the drill's ID
	hostLabel  = "firedrill.host"  // the host's name; the pod of the drill's Job has none
)

// Names of our containers. A pod can have others, because a service mesh adds its own.
const (
	drillContainer = "drill"
	hostContainer  = "host"
)

// lifetime bounds the life of every pod, whatever else fails. A game day takes hours.
const lifetime = 12 * time.Hour

// diskPath is where a host's volume is mounted. Recoveries rename /var/lib/etcd, which a mount point does not allow.
const diskPath = "/var/lib"

// ourName returns the name of a drill's Job, which is also the prefix of its pod names.
func ourName(drill string) string { return "firedrill-" + drill }

// job returns the Job that owns all objects of a drill. Kubernetes deletes it as soon as its pod exits.
func (s shape) job(drill string) *batchv1.Job {
	labels := map[string]string{drillLabel: drill}
	spec := s.pod(drillContainer, "guard")
	spec.Containers[0].Stdin = true
	spec.Containers[0].StdinOnce = true
	// Without resource requests, a quota would reject this pod, and a node under memory pressure would evict it first, ending
	// the drill.
	spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("64Mi")}
	return &batchv1.Job{
		Name: ourName(drill), Labels: labels,
		Spec: batchv1.JobSpec{
			BackoffLimit:            new(int32(0)),
			TTLSecondsAfterFinished: new(int32(0)),
			Template:                corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}
}

// host returns the pod that is a host.
func (s shape) host(job *batchv1.Job, drill, host string) *corev1.Pod {
	labels := map[string]string{drillLabel: drill, hostLabel: host}
	spec := s.pod(hostContainer, "hold")
	spec.Hostname = host
	spec.NodeSelector = s.NodeSelector
	spec.Containers[0].Resources.Requests = s.requests
	spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "disk", MountPath: diskPath}}
	claim := corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: s.size}},
	}
	if s.StorageClass != "" {
		claim.StorageClassName = &s.StorageClass
	}
	spec.Volumes = []corev1.Volume{{Name: "disk", Ephemeral: &corev1.EphemeralVolumeSource{
		VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{Labels: labels, Spec: claim},
	}}}
	// Anti-affinity is only preferred, so that a single-node cluster works too.
	spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{
			TopologyKey: corev1.LabelHostname,
			LabelSelector: &metav1.LabelSelector{
				MatchLabels: map[string]string{drillLabel: drill},
				// Hosts only, because the node of the Job's pod would otherwise count as taken.
				MatchExpressions: []metav1.LabelSelectorRequirement{{Key: hostLabel, Operator: metav1.LabelSelectorOpExists}},
			},
		}}},
	}}
	return &corev1.Pod{
		Name: ourName(drill) + "-" + host, Labels: labels,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: job.Name, UID: job.UID}},
		Spec:            spec,
	}
}

// pod returns the spec that all of a drill's pods share. command is the subcommand of Main that runs as PID 1.
func (s shape) pod(container, command string) corev1.PodSpec {
	spec := corev1.PodSpec{
		RestartPolicy:                 corev1.RestartPolicyNever,
		ActiveDeadlineSeconds:         new(int64(lifetime / time.Second)),
		TerminationGracePeriodSeconds: new(int64(5)),
		AutomountServiceAccountToken:  new(false),
		EnableServiceLinks:            new(false),
		Containers: []corev1.Container{{
			Name: container, Image: s.Image, ImagePullPolicy: corev1.PullPolicy(s.PullPolicy),
			Args: []string{mainWord, command},
			Env:  []corev1.EnvVar{{Name: "PATH", Value: "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin"}},
			// An agent is root on its host.
			SecurityContext: &corev1.SecurityContext{RunAsUser: new(int64(0))},
		}},
	}
	if s.PullSecret != "" {
		spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: s.PullSecret}}
	}
	return spec
}
