//go:build linux

package systemd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
)

// unit has the properties of a service, as `systemctl show` prints them: see org.freedesktop.systemd1(5).
type unit map[string]string

const properties = "Id,LoadState,ActiveState,UnitFileState,WantedBy,RequiredBy,NeedDaemonReload,Job,InvocationID,Result,NRestarts," +
	"MainPID,ExecMainCode,ExecMainStatus,SubState,Type"

// systemctl is an absolute path, because during a runbook PATH resolves to the wrapper script "observe", which doubles the cost
// of a call.
const systemctl = "/usr/bin/systemctl"

// run runs one of systemd's programs, and returns its output.
func run(ctx context.Context, argv ...string) (string, error) {
	out, err := exec.CommandContext(ctx, argv[0], argv[1:]...).Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), err, strings.TrimSpace(string(failed.Stderr)))
	}
	return string(out), err
}

func (u unit) number(property string) int {
	n, _ := strconv.Atoi(u[property])
	return n
}

// idle reports whether the unit stays stopped until somebody starts it.
func (u unit) idle() bool {
	return (u["ActiveState"] == "inactive" || u["ActiveState"] == "failed") && u.number("Job") == 0
}

// exit returns how the main process of the latest invocation ended. The codes are those of waitid(2).
func (u unit) exit() harness.EtcdExit {
	const exited, killed, dumped = 1, 2, 3
	switch status := u.number("ExecMainStatus"); u.number("ExecMainCode") {
	case exited:
		return harness.EtcdExit{Code: status}
	case killed, dumped:
		return harness.EtcdExit{Code: -1, Signal: syscall.Signal(status).String()}
	}
	return lifecycle.UnknownExit
}

// problem says why the unit would not start after a reboot as it does now, "" if it would.
func (u unit) problem() (harness.ProblemKind, string) {
	wanted := u["WantedBy"]+u["RequiredBy"] != ""
	name := "the unit " + u["Id"]
	switch state := u["UnitFileState"]; {
	case u["LoadState"] == "masked", strings.HasPrefix(state, "masked"):
		return harness.ProblemNotEnabled, name + " is masked, so etcd does not start at the next boot"
	case u["LoadState"] != "loaded":
		return harness.ProblemUnitDiffers, name + " cannot be loaded (" + u["LoadState"] + "), so etcd does not start at the next boot"
	case state != "enabled" && (state != "static" || !wanted):
		return harness.ProblemNotEnabled, name + " is not enabled, so etcd does not start at the next boot"
	case u["NeedDaemonReload"] == "yes":
		return harness.ProblemNotReloaded, name + " was changed without systemctl daemon-reload, so etcd uses the old unit until the next boot"
	}
	return "", ""
}

// has reports whether a process is in the unit's control group.
func (u unit) has(pid int) bool {
	groups, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	return slices.Contains(strings.FieldsFunc(string(groups), func(c rune) bool { return c == '/' || c == '\n' }), u["Id"])
}

// ShuttingDown reports whether systemd has stopped all units, and whether it will reboot. At that stage PID 1 is
// systemd-shutdown, whose first argument is the action: see systemd-shutdown(8).
func ShuttingDown() (down, reboot bool) {
	args := child.Stat{PID: 1}.Args()
	down = path.Base(args[0]) == "systemd-shutdown"
	return down, down && (slices.Contains(args, "reboot") || slices.Contains(args, "kexec"))
}
