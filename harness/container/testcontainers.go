//go:build linux

package container

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"maps"
	"reflect"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	tclog "github.com/testcontainers/testcontainers-go/log"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// The labels by which a reaper of testcontainers chooses what to remove.
const (
	sessionLabel = "org.testcontainers.sessionId"
	reapLabel    = "org.testcontainers.reap"
)

// newProvider returns a provider of testcontainers that uses our client, logs nothing and starts no reaper. The reaper
// needs a registry, and would remove the hosts that --keep keeps.
//
// It does not call testcontainers.NewDockerProvider, because that looks for an engine by itself, knows no Docker
// contexts, and panics on some errors.
func newProvider(api client.APIClient) (*testcontainers.DockerProvider, error) {
	options := &testcontainers.DockerProviderOptions{
		GenericProviderOptions: &testcontainers.GenericProviderOptions{Logger: tclog.NewNoopLogger()},
	}
	testcontainers.WithDefaultBridgeNetwork(testcontainers.Bridge).ApplyDockerTo(options)
	provider := &testcontainers.DockerProvider{DockerProviderOptions: options}
	provider.SetClient(providerClient{APIClient: api, session: "firedrill-" + rand.Text()})
	return provider, disableReaper(provider)
}

// disableReaper turns off the reaper for one provider, by setting an unexported field. The supported switch is an environment
// variable that the library reads once per process. Runbooks would inherit that variable, and a program that embeds firedrill
// could not use the reaper for its own containers without also applying it to firedrill's.
func disableReaper(provider *testcontainers.DockerProvider) error {
	settings := provider.Config().Config
	settings.RyukDisabled = true
	if field := reflect.ValueOf(provider).Elem().FieldByName("config"); field.IsValid() && field.Type() == reflect.TypeOf(settings) {
		reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem().Set(reflect.ValueOf(settings))
	}
	if !provider.Config().Config.RyukDisabled {
		return hint.Add(errors.New("cannot disable the testcontainers-go reaper: this version of the library is not supported"),
			"build with the version in firedrill's go.mod")
	}
	return nil
}

// providerClient wraps the engine's client to adjust the requests that testcontainers makes.
type providerClient struct {
	client.APIClient
	session string
}

// ContainerCreate creates the container in our session.
func (c providerClient) ContainerCreate(ctx context.Context, options client.ContainerCreateOptions) (client.ContainerCreateResult, error) {
	options.Config.Labels = c.inSession(options.Config.Labels)
	return c.APIClient.ContainerCreate(ctx, options)
}

// inhibitIPv4 is the option of Docker's bridge driver that leaves the bridge without an address.
const inhibitIPv4 = "com.docker.network.bridge.inhibit_ipv4"

// NetworkCreate creates the network in our session.
func (c providerClient) NetworkCreate(ctx context.Context, name string, options client.NetworkCreateOptions) (client.NetworkCreateResult, error) {
	options.Labels = c.inSession(options.Labels)
	if options.Internal { // testcontainers cannot pass driver options, so remove the bridge's address here
		options.Options = map[string]string{inhibitIPv4: "true"}
	}
	return c.APIClient.NetworkCreate(ctx, name, options)
}

// inSession returns the labels with our session. The library's session is shared by all programs with the same parent
// process, so the reaper of another one would remove our hosts.
func (c providerClient) inSession(labels map[string]string) map[string]string {
	labels = maps.Clone(labels)
	labels[sessionLabel] = c.session
	delete(labels, reapLabel)
	return labels
}

// ImageInspect hides the "not found" error type, which would make testcontainers pull the image. firedrill's images are in no
// registry, so a pull could only fetch a stranger's image with the same name.
func (c providerClient) ImageInspect(ctx context.Context, ref string, options ...client.ImageInspectOption) (client.ImageInspectResult, error) {
	image, err := c.APIClient.ImageInspect(ctx, ref, options...)
	if errdefs.IsNotFound(err) {
		err = errors.New(err.Error())
	}
	return image, err
}

// ImageBuild reports every error as permanent, because the library would try again for a quarter of an hour.
func (c providerClient) ImageBuild(ctx context.Context, content io.Reader, options client.ImageBuildOptions) (client.ImageBuildResult, error) {
	answer, err := c.APIClient.ImageBuild(ctx, content, options)
	if err != nil {
		err = errdefs.ErrInvalidArgument.WithMessage(err.Error())
	}
	return answer, err
}

// NetworkList lists the default bridge alone. On an engine without one, the library would create a network that nobody
// removes, and attach every host to it.
func (providerClient) NetworkList(context.Context, client.NetworkListOptions) (client.NetworkListResult, error) {
	return client.NetworkListResult{Items: []network.Summary{{Name: testcontainers.Bridge}}}, nil
}

// Close does nothing, because testcontainers calls it after every request. engine.close closes the connections.
func (providerClient) Close() error { return nil }

// buildRequest is a testcontainers request with custom build options.
type buildRequest struct {
	*testcontainers.ContainerRequest
	tag, target string
}

// BuildOptions overrides the library's method, which reads all `docker login` credentials and sends some to the engine.
func (b buildRequest) BuildOptions() (client.ImageBuildOptions, error) {
	return client.ImageBuildOptions{
		Context: b.ContextArchive, Dockerfile: b.GetDockerfile(), BuildArgs: b.BuildArgs, Tags: []string{b.tag},
		Target: b.target, Labels: b.Labels, Remove: true, ForceRemove: true,
	}, nil
}
