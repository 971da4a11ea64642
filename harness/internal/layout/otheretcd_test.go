package layout

import (
	"slices"
	"testing"
)

func staticPodFile(name, command string) string {
	return "-- n1/etc/kubernetes/manifests/" + name + ".yaml --\napiVersion: v1\nkind: Pod\nmetadata: {name: " + name + "}\nspec:\n  hostNetwork: true\n" +
		"  containers:\n  - {name: main, image: example.org/main, command: [" + command + "], volumeMounts: [{name: data, mountPath: /var/lib/etcd}]}\n" +
		"  volumes: [{name: data, hostPath: {path: /var/lib/etcd}}]\n"
}

func TestASecondEtcdIsFound(t *testing.T) {
	const etcd = "etcd, --name=n1, --data-dir=/var/lib/etcd"
	for want, archive := range map[string]string{
		"events.service": unit(loneEtcd) + otherUnit("n1/events.service", loneEtcd) + otherUnit("n1/job.service", "ExecStart=/opt/job"),
		"events.yaml":    staticPodFile("etcd", etcd) + staticPodFile("events", etcd) + staticPodFile("proxy", "haproxy"),
	} {
		t.Run(want, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, archive)
			if got := load(t, "c", 1).Members[0].OtherEtcds; !slices.Equal(got, []string{want}) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
