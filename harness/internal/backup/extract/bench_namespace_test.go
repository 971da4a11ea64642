package extract

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
)

// BenchmarkExtractNamespace writes the manifests of 10,000 objects, from a cluster with ten such namespaces.
func BenchmarkExtractNamespace(b *testing.B) {
	if os.Getenv("FIREDRILL_BENCH") != "full" {
		b.Skip("FIREDRILL_BENCH=full is not set")
	}
	const objects = 10_000
	s := startServer(b, "", "--unsafe-no-fsync")
	for i := range 10 {
		s.fillNamespace(fmt.Sprintf("team-%d", i), objects)
	}
	backup := s.save()
	s.put("/registry/namespaces/team-3", inJSON("Namespace", "", "team-3", deleting, ""))
	for _, folder := range []string{"configmaps", "secrets", "deployments", "pods"} {
		s.deletePrefix("/registry/" + folder + "/team-3/")
	}
	s.deletePrefix("/registry/namespaces/team-3")
	now := s.save()
	info, err := os.Stat(backup)
	must(b, err)

	for name, against := range map[string]string{"backup": "", "against": now} {
		b.Run(name, func(b *testing.B) {
			debug.FreeOSMemory()
			must(b, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)) // resets the peak
			begun := cpuTime(b)
			for b.Loop() {
				if got := extracted(b, Options{Backup: backup, Against: against, Namespace: "team-3"}).Missing; got != objects+1 {
					b.Fatalf("got %d objects, want %d and their namespace", got, objects)
				}
			}
			b.ReportMetric((cpuTime(b)-begun).Seconds()/float64(b.N), "CPU-s/op")
			b.ReportMetric(float64(hardware.PeakMemory())/(1<<20), "MiB-peak")
			b.ReportMetric(float64(info.Size())/(1<<20), "MiB-snapshot")
		})
	}
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// fillNamespace stores equal numbers of ConfigMaps, Secrets, Deployments and Pods, as an API server does after a server-side apply.
func (s *server) fillNamespace(namespace string, objects int) {
	s.put("/registry/namespaces/"+namespace, inJSON("Namespace", "", namespace, "", ""))
	var puts []clientv3.Op
	for i := range objects / 4 {
		name := fmt.Sprintf("app-%d", i)
		meta := metav1.ObjectMeta{
			Name: name, Namespace: namespace, Labels: map[string]string{"app": name, "team": namespace},
			ManagedFields: []metav1.ManagedFieldsEntry{{
				Manager: "gitops", Operation: metav1.ManagedFieldsOperationApply, APIVersion: "v1", FieldsType: "FieldsV1",
				FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{"f:app":{},"f:team":{}}}}`),
			}},
		}
		add := func(folder, version, kind string, object interface{ Marshal() ([]byte, error) }) {
			raw, err := object.Marshal()
			must(s.t, err)
			value, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: version, Kind: kind}, Raw: raw}).Marshal()
			must(s.t, err)
			puts = append(puts, clientv3.OpPut("/registry/"+folder+"/"+namespace+"/"+name, "k8s\x00"+string(value)))
		}
		settings := strings.Repeat("setting = "+name+"\n", 100)
		pod := podSpec(name)
		add("configmaps", "v1", "ConfigMap", &corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{"settings": settings}})
		add("secrets", "v1", "Secret", &corev1.Secret{ObjectMeta: meta, Data: map[string][]byte{"settings": []byte(settings)}})
		add("pods", "v1", "Pod", &corev1.Pod{ObjectMeta: meta, Spec: pod})
		add("deployments", "apps/v1", "Deployment", &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{Template: corev1.PodTemplateSpec{Spec: pod}}})
		if len(puts) == 100 {
			_, err := s.Txn(s.t.Context()).Then(puts...).Commit()
			must(s.t, err)
			puts = nil
		}
	}
}

func podSpec(name string) corev1.PodSpec {
	container := corev1.Container{
		Name: name, Image: "registry.example.com/" + name + ":1.0", Ports: []corev1.ContainerPort{{ContainerPort: 8080}},
		Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("64Mi")}},
	}
	for i := range 20 {
		container.Env = append(container.Env, corev1.EnvVar{Name: fmt.Sprintf("SETTING_%d", i), Value: "a value for " + name})
	}
	return corev1.PodSpec{Containers: []corev1.Container{container}}
}
