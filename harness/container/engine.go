//go:build linux

package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"syscall"
	"time"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// How long an engine may take to say what it is.
const (
	answerLimit    = 2 * time.Second  // where something else will do
	connectTimeout = 30 * time.Second // where it has to be: a busy one takes seconds
)

// engine is a container engine that answered.
type engine struct {
	host    string // as in DOCKER_HOST
	api     *client.Client
	version client.ServerVersionResult
	// provider creates networks and containers. api does the rest.
	provider *testcontainers.DockerProvider
}

func (e *engine) String() string {
	name := "Docker Engine"
	for _, component := range e.version.Components {
		if component.Name == "Podman Engine" {
			name = "Podman"
		}
	}
	return fmt.Sprintf("%s %s (API %s)", name, e.version.Version, e.version.APIVersion)
}

func (e *engine) close() error { return e.api.Close() }

// makingLimit bounds the making of one thing.
const makingLimit = time.Minute

// unbroken is a context for making something, which goes on when ctx ends: an
// engine that is not listened to any more makes it all the same, a moment after
// we looked whether there was anything to remove.
func unbroken(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), makingLimit)
}

// Available returns, within two seconds, the engine that can run containers, or why no
// engine can.
func Available(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	e, err := Options{}.fitEngine(ctx, answerLimit)
	if err == nil {
		err = e.close()
	}
	if err != nil {
		return "", Options{}.offerProcesses(err)
	}
	return e.String(), nil
}

// offerProcesses adds the process runtime as a hint to an error about the engine, unless the hosts must be real ones.
func (o Options) offerProcesses(err error) error {
	if o.onlyRealHosts() {
		return err
	}
	return hint.Add(err, "pass --runtime process to run without a container engine")
}

func (o Options) onlyRealHosts() bool {
	return o.BaseImage != "" || (o.EtcdBin != "" && o.EtcdVersion == "")
}

// connect returns the first engine that answers within the limit.
func connect(ctx context.Context, limit time.Duration) (*engine, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	places, err := endpoints()
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, at := range places {
		e, err := ask(ctx, at)
		if err == nil {
			return e, nil
		}
		errs = append(errs, err)
	}
	return nil, hint.Add(fmt.Errorf("find a container engine: %w", errors.Join(errs...)), "%s", hintFor(places[0].choice, errs))
}

func ask(ctx context.Context, at endpoint) (*engine, error) {
	api, err := client.New(at.options()...)
	if err != nil {
		return nil, fmt.Errorf("use the engine at %s: %w", at.host, err)
	}
	version, err := api.ServerVersion(ctx, client.ServerVersionOptions{})
	if client.IsErrConnectionFailed(err) {
		err = cmp.Or(dialErrno(ctx, api), err)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("get the version of the container engine at %s: %w", at.host, err), api.Close())
	}
	provider, err := newProvider(api)
	if err != nil {
		return nil, errors.Join(err, api.Close())
	}
	return &engine{host: at.host, api: api, version: version, provider: provider}, nil
}

// dialErrno returns the errno with which a connection to the engine fails, or nil. The client's errors leave it out.
func dialErrno(ctx context.Context, api *client.Client) error {
	conn, err := api.Dialer()(ctx)
	if err == nil {
		_ = conn.Close() // nothing was written
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	}
	return nil
}

func hintFor(choice string, errs []error) string {
	switch err := errors.Join(errs...); {
	case errors.Is(err, fs.ErrPermission):
		return "join the docker group (sudo usermod -aG docker $USER, then log in again), or use sudo"
	case choice != "":
		return "check that " + choice + " is correct and that the engine is running"
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ECONNREFUSED):
		return "install and start Docker, or set DOCKER_HOST to the socket of another engine"
	default:
		return "check that `docker version` works; set DOCKER_HOST if the engine uses another socket"
	}
}
