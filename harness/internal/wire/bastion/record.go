//go:build unix

package bastion

import (
	"fmt"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion/internal/wrapper"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// record implements `firedrill record KIND ARG…`, with which system containers and the workstation report a step to the drill.
// ran is false if the arguments match no kind. Package wrapper handles the frequent kinds before main starts.
func record(args []string) (code int, ran bool) {
	switch {
	case len(args) == 2 && args[0] == string(realstep.Typed):
		return wrapper.Step(realstep.Step{Kind: realstep.Typed, Command: args[1]}, func() (r realstep.Result) {
			fmt.Println("begin")
			_, _ = fmt.Scanln(&r.Code) // a shell that exits sends no exit code
			return r
		}), true
	case len(args) == 2 && args[0] == string(realstep.Note):
		return wrapper.Step(realstep.Step{Kind: realstep.Note, Title: args[1]}, func() realstep.Result { return realstep.Result{} }), true
	case len(args) >= 2 && args[0] == Tool:
		t := tool{socket: wrapper.Socket(), program: args[1], name: filepath.Base(args[1]), args: args[2:]}
		if code, ran := t.run(); ran {
			return code, true
		}
		return wrapper.Become(t.program, append([]string{filepath.Join(reportedDir, t.name)}, t.args...)...), true
	}
	return 0, false
}
