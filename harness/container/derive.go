//go:build linux

package container

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/cpuguy83/dockercfg"
	"github.com/distribution/reference"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/api/types/registry"
	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/jsonmessage"
	"github.com/testcontainers/testcontainers-go"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// derivedRepository is the repository name for images that combine the user's choice of etcd with firedrill's agent.
const derivedRepository = "firedrill-host-on"

// neededPrograms are the programs that an image must hold for drills. etcdutl is not among
// them: etcd 3.4 has none.
var neededPrograms = []string{"etcd", "etcdctl"}

const (
	// pullLimit is the timeout for a whole pull, and pullSilence the timeout for a pull that makes no progress. An unreachable
	// registry often hangs instead of failing.
	pullLimit   = 10 * time.Minute
	pullSilence = 30 * time.Second
)

// ensureDerivedImage returns the tag of an image that adds the agent to the image ref, creating it if needed.
func (e *engine) ensureDerivedImage(ctx context.Context, ref string) (string, error) {
	tag, err := e.derive(ctx, ref)
	if err != nil {
		return "", fmt.Errorf("cannot use the image %s: %w", ref, err)
	}
	return tag, nil
}

func (e *engine) derive(ctx context.Context, ref string) (string, error) {
	base, err := e.find(ctx, ref)
	if err != nil {
		return "", err
	}
	if err := expectPlatform(base); err != nil {
		return "", err
	}
	own, err := describeOwnImage()
	if err != nil {
		return "", err
	}
	tag := derivedRepository + ":" + shortHash([]byte(base.ID+" "+own.Tag))
	if used, err := e.useAgain(ctx, tag); used || err != nil {
		return tag, err
	}
	return tag, e.inject(ctx, base, tag)
}

func expectPlatform(image client.ImageInspectResult) error {
	if image.Os != runtime.GOOS || image.Architecture != runtime.GOARCH {
		return hint.Add(fmt.Errorf("the image is for %s/%s, but firedrill was built for %s/%s", image.Os, image.Architecture, runtime.GOOS, runtime.GOARCH),
			"docker pull --platform %s/%s, and try again", runtime.GOOS, runtime.GOARCH)
	}
	return nil
}

// find inspects an image, and pulls it first if the engine does not have it.
func (e *engine) find(ctx context.Context, ref string) (client.ImageInspectResult, error) {
	image, err := e.api.ImageInspect(ctx, ref)
	if !errdefs.IsNotFound(err) {
		return image, err
	}
	if err := e.pull(ctx, ref); err != nil {
		return image, hint.Add(&pullError{err}, "check the image name, or provide the image with docker pull, docker load or docker build")
	}
	return e.api.ImageInspect(ctx, ref)
}

// pullError means that the engine lacks an image, and could not pull it.
type pullError struct{ cause error }

func (e *pullError) Error() string {
	return "the image is not on this machine, and the pull failed: " + e.cause.Error()
}

func (e *pullError) Unwrap() error { return e.cause }

func (e *engine) pull(ctx context.Context, ref string) error {
	ctx, cancel := context.WithTimeout(ctx, pullLimit)
	defer cancel()
	silent, quit := context.WithCancelCause(ctx)
	defer quit(nil)
	silence := time.AfterFunc(pullSilence, func() { quit(fmt.Errorf("the registry did not respond for %v", pullSilence)) })
	defer silence.Stop()
	answer, err := e.api.ImagePull(silent, ref, client.ImagePullOptions{RegistryAuth: credentials(ref)})
	if err != nil {
		return preferCause(silent, err)
	}
	heard := readerFunc(func(p []byte) (int, error) {
		n, err := answer.Read(p)
		silence.Reset(pullSilence)
		return n, err
	})
	return preferCause(silent, errors.Join(jsonmessage.DisplayStream(heard, io.Discard), answer.Close()))
}

// preferCause returns err, but replaces a non-nil err with the context's cause if ctx is done.
func preferCause(ctx context.Context, err error) error {
	if err != nil && context.Cause(ctx) != nil {
		return context.Cause(ctx)
	}
	return err
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// credentials returns the encoded `docker login` credentials for the image's registry, or "" if there are none. That is not an
// error: most images are public, and otherwise the registry rejects the pull.
func credentials(ref string) string {
	name, err := reference.ParseNormalizedNamed(ref)
	if err != nil {
		return ""
	}
	config, err := dockerConfig()
	if err != nil {
		return ""
	}
	user, secret, err := config.GetRegistryCredentials(dockercfg.ResolveRegistryHost(reference.Domain(name)))
	if err != nil || secret == "" {
		return ""
	}
	login := registry.AuthConfig{Username: user, Password: secret}
	if user == "" {
		login = registry.AuthConfig{IdentityToken: secret}
	}
	text, err := json.Marshal(login)
	if err != nil {
		return ""
	}
	return base64.URLEncoding.EncodeToString(text)
}

// dockerConfig is the configuration in DOCKER_AUTH_CONFIG, as GitLab CI sets it, or else that of `docker login`.
func dockerConfig() (config dockercfg.Config, err error) {
	if text := os.Getenv("DOCKER_AUTH_CONFIG"); text != "" {
		err = json.Unmarshal([]byte(text), &config)
	} else {
		config, err = dockercfg.LoadDefaultConfig()
	}
	for key, login := range config.AuthConfigs { // a key may be a URL instead of a host name
		if at, err := url.Parse(key); err == nil && at.Host != "" && at.Path == "" {
			config.AuthConfigs[at.Host] = login
		}
	}
	return config, err
}

// inject copies the agent into a container that is never started, and commits the container as tag. This requires neither an
// image builder nor a shell in the image. The result is not used until it has the tag.
func (e *engine) inject(ctx context.Context, from client.ImageInspectResult, tag string) error {
	return e.withContainer(ctx, from.ID, []string{agentPath}, func(id string) error {
		if err := e.expectPrograms(ctx, id, from); err != nil {
			return err
		}
		if err := e.putAgent(ctx, id); err != nil {
			return err
		}
		return e.commit(ctx, id, tag)
	})
}

// withContainer creates a container without a network, calls use, and removes the container. The container gets its own drill
// ID and lock, so that Sweep removes it if this process is killed.
func (e *engine) withContainer(ctx context.Context, image string, entrypoint []string, use func(id string) error, rights ...func(*container.HostConfig)) error {
	return e.withConfigured(ctx, image, entrypoint, func(c *container.Config) { c.User = "0:0" }, use, rights...)
}

// withConfigured is withContainer with a function that sets the container's user, variables and so on.
func (e *engine) withConfigured(ctx context.Context, image string, entrypoint []string, configure func(*container.Config),
	use func(id string) error, rights ...func(*container.HostConfig),
) (err error) {
	base, err := owner.Base("")
	if err != nil {
		return err
	}
	own, err := owner.Claim(base, "image-"+rand.Text())
	if err != nil {
		return err
	}
	drill := path.Base(own.Dir())
	defer func() {
		clean, cancel := cleanupContext(ctx)
		defer cancel()
		err = errors.Join(err, e.removeContainer(clean, ourName(drill)), own.Release(false))
	}()
	making, cancel := creationContext(ctx)
	defer cancel()
	made, err := e.provider.CreateContainer(making, testcontainers.ContainerRequest{
		Name: ourName(drill), Image: image, Entrypoint: entrypoint, Labels: labels(base, drill),
		ExposedPorts:   []string{etcdPort.String()}, // otherwise testcontainers reads the image's configuration, which may be nil
		ConfigModifier: configure,
		HostConfigModifier: func(h *container.HostConfig) {
			h.NetworkMode = network.NetworkNone
			for _, allow := range rights {
				allow(h)
			}
		},
	})
	if err != nil {
		return err
	}
	return use(made.GetContainerID())
}

// commitTimeout is long, because some storage drivers compare every file, and Ansible's collections have very many.
const commitTimeout = 10 * time.Minute

// commit creates an image from a container. After ctx is done, it continues for up to creationTimeout: see creationContext.
func (e *engine) commit(ctx context.Context, id, tag string) error {
	making, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(creationTimeout, cancel) })()
	// Clear the labels that the image would inherit from the container, because an image belongs to no drill.
	none := map[string]string{imageLabel: "derived", drillLabel: "", ownerLabel: "", machineLabel: "", mountsLabel: ""}
	_, err := e.api.ContainerCommit(making, id, client.ContainerCommitOptions{
		Reference: tag, NoPause: true, Config: &container.Config{Entrypoint: []string{agentPath}, Labels: none},
	})
	return err
}

// putAgent copies the agent into a container, which need not run.
func (e *engine) putAgent(ctx context.Context, id string) error {
	content, stop := stream(agentFiles)
	defer stop()
	if _, err := e.api.CopyToContainer(ctx, id, client.CopyToContainerOptions{DestinationPath: "/", Content: content, AllowOverwriteDirWithFile: true}); err != nil {
		return fmt.Errorf("install the agent: %w", err)
	}
	return nil
}

// expectPrograms checks that neededPrograms exist in the directories that the agent will search.
func (e *engine) expectPrograms(ctx context.Context, id string, image client.ImageInspectResult) error {
	dirs := searchDirs(image)
	for _, program := range neededPrograms {
		at, err := e.lookPath(ctx, id, dirs, program)
		if err != nil {
			return err
		}
		if at == "" {
			return hint.Add(fmt.Errorf("the image has no %s in %s", program, strings.Join(dirs, ":")),
				"pass an etcd image, or omit --image to use firedrill's built-in etcd")
		}
	}
	return nil
}

// lookPath returns the path of a program in a container, with links resolved, or "" if none of the directories has it.
func (e *engine) lookPath(ctx context.Context, id string, dirs []string, program string) (string, error) {
	for _, dir := range dirs {
		at := path.Join(dir, program)
		if found, err := e.api.ContainerStatPath(ctx, id, client.ContainerStatPathOptions{Path: at}); err == nil {
			return cmp.Or(found.Stat.LinkTarget, at), nil
		}
	}
	return "", ctx.Err()
}

// searchDirs returns the directories in ourPath, followed by those in the image's PATH.
func searchDirs(image client.ImageInspectResult) []string {
	dirs := strings.Split(strings.TrimPrefix(ourPath, "PATH="), ":")
	if image.Config == nil {
		return dirs
	}
	for _, setting := range image.Config.Env {
		list, ok := strings.CutPrefix(setting, "PATH=")
		if !ok {
			continue
		}
		for dir := range strings.SplitSeq(list, ":") {
			if path.IsAbs(dir) && !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

func (e *engine) removeContainer(ctx context.Context, id string) error {
	_, err := e.api.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
	if errdefs.IsNotFound(err) {
		return nil
	}
	return err
}
