//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Options are the settings of a runtime. The zero value is ready to use.
type Options struct {
	// Dir is the base directory, under which every drill has its own. "" is owner.DefaultBase.
	Dir string
	// EtcdBin is a directory to take etcd, etcdctl and etcdutl from. "" means
	// those in our own binary.
	EtcdBin string
	// EtcdOn, if not nil, overrides EtcdBin for individual hosts, by host name. It is a pointer so that Options stays
	// comparable.
	EtcdOn *map[string]string
	// UpgradeTo is a directory with the etcd that members can be upgraded to. Hosts then have both versions, in
	// harness.OldEtcd and harness.NewEtcd.
	UpgradeTo string
}

func (o Options) etcdOn() map[string]string {
	if o.EtcdOn == nil {
		return nil
	}
	return *o.EtcdOn
}

// etcdDirs returns all directories from which hosts get etcd's tools.
func (o Options) etcdDirs() []string {
	dirs := append(slices.Sorted(maps.Values(o.etcdOn())), o.EtcdBin, o.UpgradeTo)
	return slices.DeleteFunc(dirs, func(dir string) bool { return dir == "" })
}

// Runtime makes hosts out of processes. It implements harness.Runtime.
type Runtime struct {
	opt   Options // Dir is resolved and never empty
	fence fence
}

var _ harness.Runtime = (*Runtime)(nil)

// New returns the runtime, or an error with a hint if it cannot work on this machine. It leaves no processes running.
func New(opt Options) (*Runtime, error) {
	if len(os.Args) > 3 && os.Args[1] == "agent" { // otherwise each host would start hosts recursively
		return nil, hint.Add(errors.New("this program does not call process.Main first"), "begin main with: if process.Main(os.Args) { return }")
	}
	r := &Runtime{opt: opt}
	if err := embedded.Static(); err != nil {
		return nil, err
	}
	if err := checkKernel(); err != nil {
		return nil, err
	}
	var err error
	if r.opt.Dir, err = owner.Base(opt.Dir); err != nil {
		return nil, hint.Default(fmt.Errorf("prepare the directory for hosts: %w", err), "set TMPDIR to a directory that you can write to")
	}
	defer os.Remove(r.opt.Dir) // fails harmlessly if it contains drills
	if err := checkFileSystem(r.opt.Dir); err != nil {
		return nil, err
	}
	for _, dir := range opt.etcdDirs() {
		if err := checkPrograms(dir); err != nil {
			return nil, err
		}
	}
	if _, err := librariesOfTools(opt.etcdDirs()); err != nil {
		return nil, err
	}
	if r.fence, err = bestFence(r.opt.Dir); err != nil {
		return nil, err
	}
	return r, nil
}

// Name is "process".
func (r *Runtime) Name() string { return "process" }

// Build returns an empty rack: a directory, a block of loopback addresses and
// the drill's lock.
func (r *Runtime) Build(_ context.Context, drill string) (harness.Rack, error) {
	rack, err := newRack(r, drill)
	if err != nil {
		return nil, fmt.Errorf("set up the hosts for drill %s: %w", drill, err)
	}
	return rack, nil
}
