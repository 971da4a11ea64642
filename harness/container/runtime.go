//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
)

// Runtime runs a drill's hosts as containers. It implements harness.Runtime. Its connections to the engine are closed when the
// process exits, at the latest.
type Runtime struct {
	engine *engine
	opt    Options
	image  string // image for plain hosts; "" if only system containers are created
	idle   *idleRacks

	buildsNothing bool // set for a dry run, in which engine may be nil
}

var _ harness.Runtime = (*Runtime)(nil)

// New connects to a container engine and returns a Runtime. Errors include a hint on what to do. Unless opt allows only system
// containers, New also loads the host image into the engine.
func New(ctx context.Context, opt Options) (_ *Runtime, err error) {
	if err := embedded.Static(); err != nil {
		return nil, err
	}
	if opt.EtcdBin != "" { // fail before an image build that takes minutes
		if _, err := readPrograms(opt.EtcdBin); err != nil {
			return nil, err
		}
	}
	e, err := opt.connectUsableEngine(ctx, connectTimeout)
	if err != nil {
		return nil, opt.offerProcesses(err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, e.close())
		}
	}()
	if opt.Progress == nil {
		opt.Progress = io.Discard
	}
	r := &Runtime{engine: e, opt: opt, idle: new(idleRacks)}
	switch {
	case opt.onlyRealHosts():
		return r, nil
	case opt.EtcdBin != "":
		r.image, err = e.ensureImageWithEtcd(ctx, opt.EtcdBin)
	case opt.Image != "":
		r.image, err = e.ensureDerivedImage(ctx, opt.Image)
	default:
		r.image, err = e.ensureOwnImage(ctx)
	}
	if err != nil {
		return nil, err
	}
	r.tidy(ctx)
	return r, nil
}

// tidy removes unused images and shared volumes. It is best effort: it ignores errors, and times out if the engine hangs.
func (r *Runtime) tidy(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	age := imageAge
	if mayBeApartFromEngine() && !r.engine.isHere(ctx) { // the usage records of other jobs on this engine are not visible
		age = builtAge
	}
	_, _ = r.engine.pruneImages(ctx, imageLabel, age)
	_, _ = r.engine.pruneVolumes(ctx, imageLabel, age)
}

// Name is "container".
func (r *Runtime) Name() string { return "container" }

// Close closes the idle connections to the engine. It removes no hosts.
func (r *Runtime) Close() error { return r.engine.close() }

// Build returns an empty rack: a network and the drill's lock.
func (r *Runtime) Build(ctx context.Context, drill string) (harness.Rack, error) {
	k, err := r.buildRack(ctx, drill, false)
	if err != nil {
		return nil, err
	}
	return k, nil
}

func (r *Runtime) buildRack(ctx context.Context, drill string, closed bool) (*rack, error) {
	if r.image == "" {
		return nil, errors.New("a runtime with OnlySystemContainers, BaseImage or EtcdBin creates only system containers, but the drill specifies no cluster")
	}
	k, err := newRack(ctx, r, drill, closed)
	if err != nil {
		return nil, fmt.Errorf("set up the hosts for drill %s: %w", drill, err)
	}
	return k, nil
}
