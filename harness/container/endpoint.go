//go:build linux

package container

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strconv"

	"github.com/cpuguy83/dockercfg"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// ErrChosen is wrapped by errors that reject the container engine that the user selected, whether or not it is reachable.
var ErrChosen = errors.New("the chosen Docker engine cannot be used")

// endpoint is a candidate address for a container engine.
type endpoint struct {
	host   string // as in DOCKER_HOST
	choice string // the setting that selected it; "" for a default
	certs  string // the directory of its certificates; "": those of DOCKER_CERT_PATH, if any
}

// endpoints returns the addresses to try. If the user has selected an engine for the docker command, only that address is
// returned.
func endpoints() ([]endpoint, error) {
	chosen, err := chosenEndpoint()
	if err != nil {
		return nil, err
	}
	if chosen.host != "" {
		return []endpoint{chosen}, chosen.validate()
	}
	sockets := []string{"/var/run/docker.sock"}
	// Add the sockets of rootless engines.
	if dir := os.Getenv("XDG_RUNTIME_DIR"); dir != "" {
		sockets = append(sockets, filepath.Join(dir, "docker.sock"))
	}
	if home, err := os.UserHomeDir(); err == nil {
		sockets = append(sockets, filepath.Join(home, ".docker/run/docker.sock"), filepath.Join(home, ".docker/desktop/docker.sock"))
	}
	sockets = append(sockets, "/run/user/"+strconv.Itoa(os.Getuid())+"/docker.sock")
	all := []endpoint{{host: "unix://" + sockets[0]}}
	for _, socket := range sockets[1:] {
		if _, err := os.Stat(socket); err == nil {
			all = append(all, endpoint{host: "unix://" + socket})
		}
	}
	return all, nil
}

// chosenEndpoint returns the endpoint that the docker command would use, with an empty host if that is its default. As
// there, DOCKER_HOST wins over DOCKER_CONTEXT, and both over `docker context use`: see DockerCli.CurrentContext in
// github.com/docker/cli/cli/command.
func chosenEndpoint() (endpoint, error) {
	if host := os.Getenv(client.EnvOverrideHost); host != "" {
		return endpoint{host: host, choice: client.EnvOverrideHost}, nil
	}
	name := os.Getenv(contextVariable)
	choice := contextVariable
	if name == "" {
		// Like the docker command, ignore an unreadable configuration.
		config, _ := dockercfg.LoadDefaultConfig()
		name = config.CurrentContext
		choice = "docker context use"
	}
	if name == "" || name == defaultContext {
		return endpoint{}, nil
	}
	e, err := readContext(name)
	if err != nil {
		return endpoint{}, hint.Add(fmt.Errorf("%w: %w (chosen by %s)", ErrChosen, err, choice),
			"run docker context ls to list the contexts, or set %s=%s to use the local engine", contextVariable, defaultContext)
	}
	return e, nil
}

const (
	contextVariable = "DOCKER_CONTEXT"
	defaultContext  = "default" // the docker command reserves the name
)

// readContext reads a context from where the docker command keeps it: see github.com/docker/cli/cli/context/store.
func readContext(name string) (endpoint, error) {
	config, err := dockercfg.ConfigPath()
	if err != nil {
		return endpoint{}, err
	}
	sum := sha256.Sum256([]byte(name))
	contexts := filepath.Join(filepath.Dir(config), "contexts")
	id := hex.EncodeToString(sum[:])
	path := filepath.Join(contexts, "meta", id, "meta.json")
	text, err := wholefile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return endpoint{}, fmt.Errorf("there is no Docker context %q", name)
	}
	var meta struct {
		Endpoints struct{ Docker struct{ Host string } }
	}
	if err == nil {
		err = json.Unmarshal(text, &meta)
	}
	if err != nil {
		return endpoint{}, fmt.Errorf("read the Docker context %q from %s: %w", name, path, err)
	}
	e := endpoint{host: meta.Endpoints.Docker.Host, choice: fmt.Sprintf("the Docker context %q", name)}
	if e.host == "" {
		return endpoint{}, fmt.Errorf("the Docker context %q has no Docker engine", name)
	}
	certs := filepath.Join(contexts, "tls", id, "docker")
	if _, err := os.Stat(certs); err == nil {
		e.certs = certs
	}
	return e, nil
}

// options returns the client options for connecting to the endpoint.
func (e endpoint) options() []client.Opt {
	options := []client.Opt{client.FromEnv, client.WithHost(e.host)}
	if e.certs != "" {
		options = append(options, client.WithTLSClientConfig(filepath.Join(e.certs, "ca.pem"), filepath.Join(e.certs, "cert.pem"), filepath.Join(e.certs, "key.pem")))
	}
	return options
}

// isRemote reports whether the endpoint names another machine.
func (e endpoint) isRemote() bool {
	where, err := url.Parse(e.host)
	if err != nil || e.host == "" || where.Scheme == "unix" {
		return false
	}
	name := where.Hostname()
	return where.Scheme == "ssh" || (name != "localhost" && !net.ParseIP(name).IsLoopback())
}

// validate refuses an engine on another machine, because a forgotten setting may name a server that must not get our containers.
// The exception is a CI job with Docker-in-Docker: DOCKER_HOST names a TCP port, and GitLab and GitHub set CI=true.
func (e endpoint) validate() error {
	where, err := url.Parse(e.host)
	if err != nil {
		return fmt.Errorf("%w: %s: %w", ErrChosen, e.choice, err)
	}
	isServiceOfJob := e.choice == client.EnvOverrideHost && where.Scheme == "tcp" && os.Getenv("CI") == "true"
	if !e.isRemote() || isServiceOfJob {
		return nil
	}
	here := "unset " + client.EnvOverrideHost
	if e.choice != client.EnvOverrideHost {
		here = "set " + contextVariable + "=" + defaultContext
	}
	return hint.Add(fmt.Errorf("%w: %s, from %s, is on another machine", ErrChosen, e.host, e.choice),
		"%s to use the local engine, or run firedrill on the remote machine; for Docker-in-Docker, see firedrill help run-in-ci", here)
}
