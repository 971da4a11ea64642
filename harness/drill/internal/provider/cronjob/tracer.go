package cronjob

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/podimage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
)

// Tracer runs the shell scripts of a run under the node's bash, because an image may have none.
type Tracer struct {
	// Prelude is read by bash first. It writes to the file log in Dir. For a script that follows -c, FIREDRILL_SCRIPT has the
	// container's name, and the script gets an empty first line.
	Prelude, Dir string
	Node         harness.Host

	nodeName string
	bash     []string // the command that runs the node's bash in any container
}

// Trace runs the job with a tracer, and returns the logs of all containers.
func (r *Runner) Trace(ctx context.Context, t Tracer) (string, error) {
	const setUp = `for dir; do mkdir -p "$dir"; printf %s "${prelude=$(cat)}" >"$dir/prelude"; install -m 666 /dev/null "$dir/log"; done
uname -n; ls /usr/lib/*-linux-gnu/ld-linux*`
	var dirs []string
	for _, c := range r.manifests.Containers() {
		dirs = append(dirs, t.Dir+"/"+c.Name)
	}
	facts, err := sh(ctx, t.Node, strings.NewReader(t.Prelude), setUp, dirs...)
	if err != nil {
		return "", fmt.Errorf("prepare a trace on %s: %w", t.Node.Name(), err)
	}
	lines := strings.Fields(facts)
	t.nodeName = strings.ToLower(lines[0])
	t.bash = podimage.NodeCommand(lines[1], "/usr/bin/bash")
	if run, err := r.Prepare(ctx, Options{Tracer: &t}); err == nil { // without a trace, a failure is attributed to the container's line in the manifest
		_, _ = run.Start(ctx)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	return sh(ctx, t.Node, nil, `for dir; do tail -c 1048576 "$dir/log"; rm -r "$dir"; done`, dirs...)
}

// attach changes a Pod for the trace.
func (t *Tracer) attach(pod *corev1.PodSpec, described []jobmanifest.Container) {
	pod.NodeName = t.nodeName
	pod.HostNetwork = true // the agent then sees the names and addresses that the job cannot reach
	for i, c := range containersOf(pod) {
		words := slices.Concat(c.Command, c.Args)
		at := slices.IndexFunc(described, func(d jobmanifest.Container) bool { return d.Name == c.Name && len(d.Words) == len(words) })
		if at < 0 || described[at].Script == nil {
			continue
		}
		script := described[at].Script
		if script.Path == "" {
			words[script.Word] = "\n" + words[script.Word]
		}
		if script.Word > 0 {
			words = words[1:] // the image's shell
		}
		c.Command = t.bash
		c.Args = words
		setEnv(c, "BASH_ENV="+t.Dir+"/prelude", "FIREDRILL_SCRIPT="+c.Name)
		volume := fmt.Sprint("firedrill-trace-", i)
		pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volume, HostPath: &corev1.HostPathVolumeSource{Path: t.Dir + "/" + c.Name}})
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume, MountPath: t.Dir})
	}
}
