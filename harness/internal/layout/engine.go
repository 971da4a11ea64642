package layout

import (
	"archive/tar"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// Engine is the user's container engine, which has the images that the nodes' files name.
type Engine interface {
	// Find returns a reference to an image, or "" if the engine lacks it. If dirs has a Dockerfile for the image, Find builds
	// it.
	Find(name string, dirs ImageDirs) (string, error)
	// Build returns a reference to the image that a service builds. The paths of the files are relative to its context.
	Build(name string, section dockerconfig.Build, files []File) (string, error)
	// Describe returns the configuration of an image with etcd.
	Describe(ref string) (*ImageConfig, error)
	// Probe runs the entrypoint of a container until it calls etcd. It has no network, and gets copies of the mounted files.
	Probe(image *ImageConfig, c dockerconfig.Container, mounted []File) (*Launch, error)
}

// ErrNotBuilt is the error of an Engine that builds nothing, as in a dry run.
var ErrNotBuilt = errors.New("the image is not built yet")

// ImageConfig is the configuration of a user's image with etcd.
type ImageConfig struct {
	Ref                      string // the image's reference in the user's engine
	Entrypoint, Command, Env []string
	Dir                      string
	User                     string // with a numeric ID
	EtcdPath, EtcdVersion    string
	// Unportable is the reason why the hosts cannot use the image's etcd binaries, or "". If it is set, the drill's etcd
	// replaces the server in the image, because the server must have the same version as the tools on the hosts.
	Unportable string
}

// Launch describes how the entrypoint of an image was seen to start etcd.
type Launch struct {
	Given    []string // the container's variables that begin with ETCD_, and its flags: see WithFlags
	Settings []string // etcd's settings from all sources, written as its variables
	Dir      string
	User     string // UID:GID
}

// With predicts the etcd process of a container with the environment env. It assumes that the entrypoint passes changed
// variables through to etcd.
func (l *Launch) With(env []string) etcdconfig.Process {
	p := etcdconfig.Process{Args: []string{"etcd"}, Env: slices.Clone(l.Settings), Dir: l.Dir}
	p.ReadFile = func(string) ([]byte, error) { return nil, errors.New("the entrypoint did not read this file before") }
	now := variablesWith("ETCD_", env)
	for _, variable := range l.Given {
		if name, _, _ := strings.Cut(variable, "="); !slices.Contains(now, variable) {
			p.Env = append(p.Env, name+"=")
		}
	}
	for _, variable := range now {
		if !slices.Contains(l.Given, variable) {
			p.Env = append(p.Env, variable)
		}
	}
	return p
}

// WithFlags returns a container's environment, followed by the flags of its command converted to ETCD_ variables. It uses the
// longest suffix of argv that etcd could parse, because earlier options may belong to a wrapper.
func WithFlags(env, argv []string) []string {
	for i, arg := range argv {
		if !strings.HasPrefix(arg, "--") || arg == "--" {
			continue
		}
		config, err := readWithoutFile(etcdconfig.Process{Args: append([]string{"etcd"}, argv[i:]...)})
		if err == nil {
			return slices.Concat(env, etcdconfig.Variables(config.Flags()))
		}
	}
	return env
}

// variablesWith returns the last value of each variable with a prefix, sorted by name.
func variablesWith(prefix string, env []string) []string {
	byName := map[string]string{}
	for _, variable := range env {
		if name, _, isSet := strings.Cut(variable, "="); isSet && strings.HasPrefix(name, prefix) {
			byName[name] = variable
		}
	}
	return slices.Sorted(maps.Values(byName))
}

// WriteTar writes an archive of files and directories.
func WriteTar(w io.Writer, files []File) error {
	out := tar.NewWriter(w)
	for _, f := range files {
		f, err := f.Whole()
		if err != nil {
			return err
		}
		header := &tar.Header{Name: strings.TrimPrefix(f.Path, "/"), Mode: int64(f.Mode.Perm()), Size: int64(len(f.Content))}
		if f.Mode.IsDir() {
			header.Typeflag = tar.TypeDir
		}
		if err := out.WriteHeader(header); err != nil {
			return err
		}
		if _, err := out.Write(f.Content); err != nil {
			return err
		}
	}
	return out.Close()
}
