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

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Timeouts for an engine to report its version.
const (
	answerLimit    = 2 * time.Second  // when there is a fallback
	connectTimeout = 30 * time.Second // when the engine is required; a busy one takes seconds
)

// engine is a connection to a container engine, such as Docker or Podman.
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

// creationTimeout is the timeout for creating one resource, such as a container or a network.
const creationTimeout = time.Minute

// creationContext returns a context for creating a resource. It ignores the cancellation of ctx. The engine completes a request even
// if the client disconnects, so a cancelled request could create the resource after cleanup has looked for it.
func creationContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), creationTimeout)
}

// Available returns the name and version of a usable container engine, or an error if it finds none within two seconds.
func Available(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	e, err := Options{}.connectUsableEngine(ctx, answerLimit)
	if err == nil {
		err = e.close()
	}
	if err != nil {
		return "", Options{}.offerProcesses(err)
	}
	return e.String(), nil
}

// offerProcesses adds a hint to use the process runtime, unless the options require system containers.
func (o Options) offerProcesses(err error) error {
	if o.onlyRealHosts() {
		return err
	}
	return hint.Add(err, "pass --runtime process to run without a container engine")
}

func (o Options) onlyRealHosts() bool {
	return o.OnlySystemContainers || o.BaseImage != "" || (o.EtcdBin != "" && o.EtcdVersion == "")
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
		return nil, fmt.Errorf("cannot use the engine at %s: %w", at.host, err)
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
