package harness

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// etcdImage is the image in manifests. A Pod must name one, but the host's own etcd runs.
const etcdImage = "registry.k8s.io/etcd"

// Manifest returns a static-pod manifest, like kubeadm's, that runs etcd with these flags ("name=value"). It mounts the
// directories of the data and the certificates that the flags name.
func Manifest(_ string, flags []string) string { return ChangedManifest(flags) }

// ChangedManifest returns the manifest with some flags changed, but with the same volumes, as after an edit by hand. So a new
// data directory is in the container, and not on the host.
func ChangedManifest(flags []string, changes ...string) string {
	var b strings.Builder
	b.WriteString(`apiVersion: v1
kind: Pod
metadata:
  name: etcd
  namespace: kube-system
  labels:
    component: etcd
    tier: control-plane
spec:
  hostNetwork: true
  volumes:
`)
	mounts := volumesOf(flags)
	for _, v := range mounts {
		fmt.Fprintf(&b, "  - name: %s\n    hostPath:\n      path: %s\n      type: DirectoryOrCreate\n", v.name, v.path)
	}
	b.WriteString("  containers:\n  - name: etcd\n    image: " + etcdImage + "\n    volumeMounts:\n")
	for _, v := range mounts {
		fmt.Fprintf(&b, "    - name: %s\n      mountPath: %s\n", v.name, v.path)
	}
	// The command comes last, so that a flag can be appended to the file.
	b.WriteString("    command:\n    - etcd\n")
	for _, f := range ChangeFlags(flags, changes...) {
		if strings.HasPrefix(f, "<") {
			fmt.Fprintf(&b, "    - %s\n", f)
			continue
		}
		fmt.Fprintf(&b, "    - --%s\n", f)
	}
	return b.String()
}

type volume struct{ name, path string }

// volumesOf returns the host directories that an etcd with these flags needs.
func volumesOf(flags []string) []volume {
	data := DataDir
	wal := ""
	var certs []string
	for _, f := range flags {
		name, value, _ := strings.Cut(f, "=")
		switch {
		case name == "data-dir":
			data = value
		case name == "wal-dir":
			wal = value
		case strings.HasSuffix(name, "-file") && path.IsAbs(value) && !slices.Contains(certs, path.Dir(value)):
			certs = append(certs, path.Dir(value))
		}
	}
	volumes := []volume{{"etcd-data", data}}
	if wal != "" {
		volumes = append(volumes, volume{"etcd-wal", wal})
	}
	for i, dir := range certs {
		name := "etcd-certs"
		if i > 0 {
			name = fmt.Sprintf("etcd-certs-%d", i+1)
		}
		volumes = append(volumes, volume{name, dir})
	}
	return volumes
}

// ChangeFlags replaces the flags ("name=value") of the same name, or appends the change.
func ChangeFlags(flags []string, changes ...string) []string {
	out := slices.Clone(flags)
	for _, change := range changes {
		name, _, _ := strings.Cut(change, "=")
		at := slices.IndexFunc(out, func(f string) bool { n, _, _ := strings.Cut(f, "="); return n == name })
		if at < 0 {
			out = append(out, change)
		} else {
			out[at] = change
		}
	}
	return out
}
