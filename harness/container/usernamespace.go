//go:build linux

package container

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"strings"

	"github.com/moby/moby/api/types/container"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

//go:embed dockerfiles/finish-shifted.sh
var finishShiftedScript string

// allowBoot gives a container the rights that package boot needs. See https://systemd.io/CONTAINER_INTERFACE. Docker's
// policies for AppArmor and SELinux deny all mounts.
func allowBoot(h *container.HostConfig) {
	h.CapAdd, h.CapDrop, h.SecurityOpt = []string{"SYS_ADMIN", "NET_ADMIN"}, []string{"NET_RAW"}, []string{"apparmor=unconfined", "label=disable"}
	h.Init, h.CgroupnsMode = new(false), container.CgroupnsModePrivate
	h.Tmpfs = map[string]string{"/run": "exec,mode=755", "/run/lock": "mode=1777"}
}

// whyConfined returns why hosts get no user namespace, or "" if they get one. It tries that in a container of
// the workstation, which has our binary.
func (r *Runtime) whyConfined(ctx context.Context, host, workstation string) (why string, err error) {
	if r.opt.NoUserNamespace {
		return "--no-user-namespace is set", nil
	}
	if image, ok := r.present(ctx, host); ok && image.Config != nil && len(image.Config.Volumes) > 0 {
		return "their image declares a VOLUME, whose owners cannot be changed for a user namespace", nil
	}
	ctx, cancel := context.WithTimeout(ctx, bootLimit)
	defer cancel()
	err = r.engine.withContainer(ctx, workstation, []string{realhost.Program, "agent", "probe"}, func(id string) error {
		var complaint bounded
		code, err := r.engine.runAttached(ctx, id, &complaint)
		if code != 0 {
			said := strings.TrimPrefix(words.FirstLine(complaint.String()), "firedrill agent: ")
			why = "this engine cannot give them a user namespace: " + cmp.Or(said, fmt.Sprint("exit status ", code))
		}
		return err
	}, allowBoot)
	if err != nil {
		return "", fmt.Errorf("try a user namespace: %w", err)
	}
	return why, nil
}

// buildShifted returns the tag of a host image's copy for a user namespace.
func (r *Runtime) buildShifted(ctx context.Context, host string) (string, error) {
	content, err := ourContext("shifted", "shift.py")
	if err != nil {
		return "", err
	}
	tag, err := r.build(ctx, "shifted", "the host image for user namespaces", host, content)
	if err != nil {
		return "", hint.Add(err, "--no-user-namespace needs no such image")
	}
	return tag, nil
}

// PowerOff leaves the container of a host with a user namespace running, because the host then boots much faster.
func (m *realMachine) PowerOff(ctx context.Context) error {
	if m.hasUserNamespace && m.switchOff(ctx) == nil {
		return nil
	}
	return m.machine.PowerOff(ctx)
}

// switchOff asks the container's first process to kill the host. It fails if the container has ended.
func (m *realMachine) switchOff(ctx context.Context) error {
	s, err := attach(ctx, m.engine.api, m.id, []string{realhost.Program, "agent", "power-off"})
	if err != nil {
		return err
	}
	defer s.Close()
	defer context.AfterFunc(ctx, func() { _ = s.Close() })()
	_, err = fmt.Fscanf(s, realhost.PoweredOff)
	return err
}
