//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
)

// rackDir is the rack's subdirectory in the drill's directory.
const rackDir = "rack"

// rack creates and removes the chroots that act as a drill's hosts. It implements harness.Rack.
type rack struct {
	dir       string   // holds the programs and the hosts
	upgrade   string   // the directory of the etcd version to upgrade to, or ""
	libraries []string // the files of this machine that dynamically linked etcd tools need
	fence     fence
	owner     *owner.Owner
	block     *block
	parent    *agent.Parent

	taken int                 // addresses looked at so far; only findAddress uses it
	hosts agent.Hosts[string] // the hosts, each with its loopback address
}

func newRack(r *Runtime, drill string) (_ *rack, err error) {
	// Create the base directory again, because it is removed whenever it becomes empty.
	base, err := owner.Base(r.opt.Dir)
	if err != nil {
		return nil, err
	}
	own, err := owner.Claim(base, drill)
	if err != nil {
		return nil, err
	}
	k := &rack{fence: r.fence, owner: own}
	defer func() {
		if err != nil {
			err = errors.Join(err, k.dismantle(false))
		}
	}()
	k.dir = filepath.Join(own.Dir(), rackDir)
	if err := os.Mkdir(k.dir, 0o700); err != nil {
		return nil, err
	}
	if err := installPrograms(filepath.Join(k.dir, "bin"), r.opt.EtcdBin); err != nil {
		return nil, err
	}
	for host, dir := range r.opt.etcdOn() {
		if err := copyTools(dir, k.ownTools(host)); err != nil {
			return nil, err
		}
	}
	if r.opt.UpgradeTo != "" {
		k.upgrade = filepath.Join(k.dir, "upgrade")
		if err := copyTools(r.opt.UpgradeTo, k.upgrade); err != nil {
			return nil, err
		}
	}
	if k.libraries, err = librariesOfTools(r.opt.etcdDirs()); err != nil {
		return nil, err
	}
	if k.block, err = claimBlock(anyPrefix); err != nil {
		return nil, err
	}
	k.parent = agent.NewParent()
	return k, nil
}

// root is a host's root directory, which holds its disk.
func (k *rack) root(host string) string { return filepath.Join(k.hostDir(host), rootDir) }

func (k *rack) hostDir(host string) string { return filepath.Join(k.dir, "hosts", host) }

// ownTools returns the directory of etcd tools for a host that uses different binaries from the other hosts.
func (k *rack) ownTools(host string) string { return filepath.Join(k.dir, "bin-"+host) }

// Provision creates a host's disk, powers the host on and connects to its agent.
func (k *rack) Provision(ctx context.Context, spec harness.HostSpec) (harness.Host, error) {
	return k.hosts.Provision(ctx, spec, k.findAddress, func(string) (*agent.Host, error) { return k.build(ctx, spec) })
}

func (k *rack) build(ctx context.Context, spec harness.HostSpec) (*agent.Host, error) {
	m := &machine{
		name: spec.Name, dir: k.hostDir(spec.Name),
		programs: filepath.Join(k.dir, "bin"), fence: k.fence, parent: k.parent, parts: spec.Faultable, addressOf: k.hosts.Place,
	}
	if err := Supports(m.parts); err != nil {
		return nil, err
	}
	tools := k.ownTools(spec.Name)
	if _, err := os.Stat(tools); err != nil {
		tools = m.programs
	}
	if err := errors.Join(format(m.root(), tools, k.upgrade), installLibraries(m.root(), k.libraries)); err != nil {
		return nil, errors.Join(fmt.Errorf("create the host's disk: %w", err), owner.RemoveTree(m.dir))
	}
	host, err := agent.NewHost(ctx, spec, m)
	if err != nil {
		if words := m.lastWords(); words != "" {
			err = fmt.Errorf("%w\nthe agent's last output:\n%s", err, words)
		}
		return nil, errors.Join(err, m.Destroy(context.WithoutCancel(ctx)))
	}
	return host, nil
}

// findAddress takes the block's next vacant address.
func (k *rack) findAddress(int) (string, error) {
	var last error
	for k.taken < maxHosts {
		k.taken++
		candidate := k.block.address(k.taken)
		last = k.block.vacant(candidate)
		if last == nil {
			return candidate, nil
		}
	}
	return "", errors.Join(errors.New("no free address is left for a new host"), last)
}

// HowToEnter returns instructions to run a program on a host's disk, also while it is off.
func (k *rack) HowToEnter(host string) string {
	address, ok := k.hosts.Place(host)
	if !ok {
		return "there is no host " + host
	}
	root := k.root(host)
	enter := "sudo chroot"
	if k.fence.user {
		enter = "unshare --map-root-user chroot"
	}
	return fmt.Sprintf("its disk is %s; its etcd is at http(s)://%s:%d; run etcdctl with: %s %s /%s/etcdctl --endpoints=… member list",
		root, address, harness.ClientPort, enter, root, binDir)
}

// closeLimit is the time limit for Close, which only kills processes and removes files.
const closeLimit = time.Minute

// Close stops every host and removes the rack's files, even if ctx is done, because an interrupted drill must clean up too. In
// this runtime hosts cannot outlive firedrill, so keep preserves only their disks, until `firedrill clean` removes them.
func (k *rack) Close(ctx context.Context, keep bool) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeLimit)
	defer cancel()
	_, again, err := k.hosts.Close(func(h *agent.Host) error {
		end := h.Destroy
		if keep {
			end = h.PowerOff
		}
		if err := end(ctx); !errors.Is(err, harness.ErrHostGone) && !errors.Is(err, harness.ErrHostOff) {
			return err
		}
		return nil
	})
	if again {
		return nil
	}
	if err := errors.Join(err, k.dismantle(keep)); err != nil {
		return fmt.Errorf("tear down the hosts in %s: %w", k.dir, err)
	}
	return nil
}

// dismantle releases the rack's own resources. The rack may be partially initialized.
func (k *rack) dismantle(keep bool) error {
	var errs []error
	if k.parent != nil {
		k.parent.Close()
	}
	if k.block != nil {
		errs = append(errs, k.block.release())
	}
	if k.dir != "" && !keep {
		errs = append(errs, owner.RemoveTree(k.dir))
	}
	return errors.Join(append(errs, k.owner.Release(keep))...)
}
