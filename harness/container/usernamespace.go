//go:build linux

package container

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"path"
	"strings"

	"github.com/moby/moby/api/types/container"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed dockerfiles/template.sh
var templateScript string

//go:embed dockerfiles/shift.py
var shiftScript string

// allowBoot grants a container the privileges that package boot needs: see https://systemd.io/CONTAINER_INTERFACE. It disables
// AppArmor and SELinux, because Docker's policies for them deny all mounts.
func allowBoot(h *container.HostConfig) {
	h.CapAdd = []string{"SYS_ADMIN", "NET_ADMIN"}
	h.CapDrop = []string{"NET_RAW"}
	h.SecurityOpt = []string{"apparmor=unconfined", "label=disable"}
	h.Init = new(false)
	h.CgroupnsMode = container.CgroupnsModePrivate
	h.Tmpfs = map[string]string{"/run": "exec,mode=755", "/run/lock": "mode=1777"}
}

// whyConfined returns why the hosts cannot have user namespaces, or "" if they can. It runs a probe in a container of the
// workstation image, unless the template volume exists, which shows that an earlier probe succeeded.
func (r *Runtime) whyConfined(ctx context.Context, images realImages, template sharedVolume) (why string, err error) {
	if r.opt.NoUserNamespace {
		return "--no-user-namespace is set", nil
	}
	if filled, err := r.engine.isFilled(ctx, template); filled || err != nil {
		return "", err
	}
	if image, ok := r.present(ctx, images.host); ok && image.Config != nil && len(image.Config.Volumes) > 0 {
		return "their image declares a VOLUME, whose file ownership cannot be remapped for a user namespace", nil
	}
	ctx, cancel := context.WithTimeout(ctx, bootLimit)
	defer cancel()
	err = r.engine.withContainer(ctx, images.workstation, []string{realhost.Program, "agent", "probe"}, func(id string) error {
		var complaint bounded
		code, err := r.engine.runAttached(ctx, id, &complaint)
		if code != 0 {
			said := strings.TrimPrefix(words.FirstLine(complaint.String()), "firedrill agent: ")
			why = "this container engine cannot run them in a user namespace: " + cmp.Or(said, fmt.Sprint("exit status ", code))
		}
		return err
	}, allowBoot, images.programs.mountReadOnly)
	if err != nil {
		return "", fmt.Errorf("test user namespace support: %w", err)
	}
	return why, nil
}

// templateOf returns the volume for the host image's copy. The volume need not exist.
func templateOf(images realImages, of *layout.Cluster) sharedVolume {
	inputs := fmt.Appendln(nil, images.host, templateScript, shiftScript)
	if of.Kubernetes != nil {
		inputs = append(inputs, images.workstation...)
	}
	return sharedVolume{name: "firedrill-template-" + shortHash(inputs), dir: path.Dir(realhost.TemplateDir)}
}

// ensureTemplate populates the template volume with the host image's files and any Kubernetes binaries, unless that has been
// done.
func (r *Runtime) ensureTemplate(ctx context.Context, images realImages, of *layout.Cluster) error {
	err := r.engine.ensureFilled(ctx, images.template, func(ctx context.Context) error {
		r.say("copying the host image for user namespaces")
		script := []string{"/bin/sh", "-c", templateScript, "template.sh", realhost.TemplateDir, shiftScript}
		return r.engine.withContainer(ctx, images.host, script, func(id string) error {
			if of.Kubernetes != nil {
				if err := r.engine.putKubernetes(ctx, id, of.Kubernetes.Programs, nodeLayer); err != nil {
					return err
				}
			}
			return r.engine.runToEnd(ctx, id)
		}, images.template.mountWritable)
	})
	if err != nil {
		return hint.Add(fmt.Errorf("copy the host image for user namespaces: %w", err), "pass --no-user-namespace to skip this copy")
	}
	return nil
}

// PowerOff kills the host. If the host has a user namespace, the surrounding container keeps running, which makes the next boot
// much faster.
func (m *realMachine) PowerOff(ctx context.Context) error {
	if m.hasUserNamespace && m.switchOff(ctx, realhost.ModePowerOff) == nil {
		return nil
	}
	return m.machine.PowerOff(ctx)
}

// switchOff asks the container's PID 1 to kill the host. mode is realhost.ModePowerOff or realhost.ModeErase. It fails if the
// container has exited.
func (m *realMachine) switchOff(ctx context.Context, mode string) error {
	s, err := m.callAgent(ctx, []string{realhost.Program, "agent", mode})
	if err != nil {
		return err
	}
	defer s.Close()
	defer context.AfterFunc(ctx, func() { _ = s.Close() })()
	_, err = fmt.Fscanf(s, realhost.PoweredOff)
	return err
}
