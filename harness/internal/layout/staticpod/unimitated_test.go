package staticpod

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// podWith returns a manifest with further fields of its spec and of its only container.
func podWith(spec, container string) []byte {
	return []byte(`{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {hostNetwork: true, ` + spec + `
containers: [{name: c, image: etcd, ` + container + `}]}}`)
}

func TestIgnoredPartsOfAManifestAreFound(t *testing.T) {
	const (
		etcd     = "command: [etcd], "
		volumes  = "volumes: [{name: v, hostPath: {path: /var}}], "
		initWith = "initContainers: [{name: i, image: etcd, volumeMounts: [{name: v, mountPath: /v, readOnly: "
	)
	for _, c := range []struct{ spec, container, want string }{
		{"priorityClassName: high, securityContext: {}, ", etcd + "livenessProbe: {httpGet: {port: 2381}}", ""},
		{"", "command: [etcdutl, snapshot, restore]", "the program of the Pod p: acts"},
		{"", "command: [sh, -c, 'etcdutl snapshot restore /b --data-dir /var/lib/etcd']", "the program of the Pod p: acts"},
		{"", "command: [sh, -c, 'rm -r /var/lib/etcd/member && exec etcd']", "the program of the Pod p: acts"},
		{"", "command: [--name=m1]", "the program of the Pod p:"},
		{volumes + initWith + "false}]}], ", etcd, "the init container i: acts at start"},
		{volumes + initWith + "true}]}], ", etcd, "the init container i: acts"},
		{"", etcd + "}, {name: side, image: busybox", "the container side: acts"},
		{"", etcd + "lifecycle: {postStart: {exec: {command: [a]}}}", "the field lifecycle: acts"},
		{"", etcd + "env: [{name: A, value: b}, {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]", "the field env.valueFrom: acts"},
		{"hostAliases: [{ip: 192.0.2.1}], ", etcd, "the field spec.hostAliases: acts"},
		{"volumes: [{name: v, nfs: {path: /a}}], ", etcd, "the volume of type nfs: acts"},
		{volumes, etcd + "volumeMounts: [{name: v, mountPath: /v, subPathExpr: a}]", "the field volumeMounts.subPathExpr: acts"},
		{"", etcd + "securityContext: {runAsUser: 7}, startupProbe: {exec: {command: [a]}}", "the field securityContext:; the field startupProbe:"},
		{"", etcd + "volumeMount: [{name: v, mountPath: /v}]", "the field volumeMount:"},
		{"", etcd + "}, {name: without-image", ""},
	} {
		var got []string
		for _, part := range Unimitated(podWith(c.spec, c.container), nil) {
			text := strings.TrimSuffix(part.Name, " in the Pod p") + ":"
			if part.Action != "" {
				text += " acts"
			}
			if part.AtStart {
				text += " at start"
			}
			got = append(got, text)
		}
		if got := strings.Join(got, "; "); got != c.want {
			t.Errorf("%s%s: got %q, want %q", c.spec, c.container, got, c.want)
		}
	}
}

func TestOnlyAnotherCommandIsAnotherAction(t *testing.T) {
	partOf := func(command string) harness.ManifestPart { return Unimitated(podWith("", "command: "+command), nil)[0] }
	was := partOf("[kube-apiserver, --a=1]")
	if is := partOf("[kube-apiserver, --a=2]"); is.Content == was.Content || is.Action != was.Action {
		t.Errorf("with another flag got %+v, want only another content than %+v", is, was)
	}
	if is := partOf("[etcdutl, --a=1]"); is.Action == was.Action {
		t.Errorf("with another program got %+v, want another action", is)
	}
}

func TestOurOwnManifestIsImitatedUnlessItNamesAVersion(t *testing.T) {
	ours := harness.Manifest("m1", []string{"name=m1"})
	if got := Unimitated([]byte(ours), nil); got != nil {
		t.Errorf("got %+v, want no part", got)
	}
	got := Unimitated([]byte(strings.Replace(ours, "k8s.io/etcd", "k8s.io/etcd:3.5.21-0", 1)), nil)
	if !slices.ContainsFunc(got, func(p harness.ManifestPart) bool {
		return p.Name == "the field image in the Pod etcd" && p.Action == ""
	}) {
		t.Errorf("got %+v, want the image", got)
	}
}
