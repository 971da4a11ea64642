//go:build linux

package container

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/moby/moby/client"
	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var _, _ realhost.ImageReader = Options{}, (*Runtime)(nil)

// ReadImages calls read with an engine that inspects the images in a cluster's configuration, and builds those that have a
// Dockerfile. It is exported only for package drill.
func (r *Runtime) ReadImages(ctx context.Context, read func(layout.Engine)) {
	read(&imageReader{ctx: ctx, runtime: r, described: map[string]*layout.ImageConfig{}})
}

// ReadImages is like Runtime.ReadImages, but builds no image, so a dry run can use it. If no container engine is reachable, it
// calls read with nil. It is exported only for package drill.
func (o Options) ReadImages(ctx context.Context, read func(layout.Engine)) {
	e, err := connect(ctx, connectTimeout)
	if err != nil {
		read(nil)
		return
	}
	defer e.close()
	(&Runtime{opt: o, engine: e, buildsNothing: true}).ReadImages(ctx, read)
}

// imageReader implements layout.Engine for one call of ReadImages.
type imageReader struct {
	ctx       context.Context
	runtime   *Runtime
	described map[string]*layout.ImageConfig // by reference
}

func (i *imageReader) Find(name string, dirs layout.ImageDirs) (string, error) {
	if dir := dirs.Of(name); dir != "" {
		return i.onBase(func(string) (string, error) { return i.runtime.buildImageDir(i.ctx, dir) })
	}
	if image, ok := i.runtime.present(i.ctx, name); ok && expectPlatform(image) == nil {
		return name, nil
	}
	return "", i.ctx.Err()
}

func (i *imageReader) Build(name string, section dockerconfig.Build, files []layout.File) (string, error) {
	dockerfile := path.Clean(section.Dockerfile)
	files, err := withoutIgnored(files, dockerfile)
	if err != nil {
		return "", fmt.Errorf("read the .dockerignore of the image %s: %w", name, err)
	}
	var content bytes.Buffer
	if err := layout.WriteTar(&content, files); err != nil {
		return "", err
	}
	return i.onBase(func(base string) (string, error) {
		if !takesOurBase.Match(contentOf(files, dockerfile)) {
			base = ""
		}
		return i.runtime.buildSection(i.ctx, containerRole, "the image "+name, base, content.Bytes(), section)
	})
}

// takesOurBase matches the argument BASE of a Dockerfile, unless the project has its own default for it.
var takesOurBase = lazyregexp.New(`(?m)^ARG BASE(=` + DefaultBaseImage + `)?\s*$`)

func contentOf(files []layout.File, name string) []byte {
	if at := slices.IndexFunc(files, func(f layout.File) bool { return f.Path == name }); at >= 0 {
		return files[at].Content
	}
	return nil
}

// withoutIgnored applies .dockerignore to a build context, because Docker leaves that to its client.
func withoutIgnored(files []layout.File, dockerfile string) ([]layout.File, error) {
	patterns, err := ignorefile.ReadAll(bytes.NewReader(contentOf(files, ".dockerignore")))
	if err != nil {
		return nil, err
	}
	matcher, err := patternmatcher.New(patterns)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(files, func(f layout.File) bool {
		isIgnored, _ := matcher.MatchesOrParentMatches(f.Path) // New has checked the patterns
		return isIgnored && f.Path != dockerfile
	}), nil
}

// onBase calls build with the ID of the base image, which Dockerfiles get as the argument BASE.
func (i *imageReader) onBase(build func(base string) (string, error)) (string, error) {
	r := i.runtime
	if r.buildsNothing {
		base, _ := r.present(i.ctx, r.baseName(i.ctx)) // without it, no tag is found
		if tag, err := build(base.ID); err == nil {
			return tag, nil
		}
		return "", layout.ErrNotBuilt
	}
	base, err := r.fetchBase(i.ctx)
	if err != nil {
		return "", err
	}
	return build(base.ID)
}

// etcdDirs returns the directories in which an image may have etcd's programs. Package runc looks in the same places.
func etcdDirs(image client.ImageInspectResult) []string {
	dirs := append(searchDirs(image), "/")
	if image.Config == nil {
		return dirs
	}
	for _, variable := range image.Config.Env {
		if list, ok := strings.CutPrefix(variable, "PATH="); ok { // the image's own order comes first
			own := strings.Split(list, ":")
			dirs = slices.Concat(own, slices.DeleteFunc(dirs, func(dir string) bool { return slices.Contains(own, dir) }))
		}
	}
	return slices.Compact(append(dirs, cmp.Or(image.Config.WorkingDir, "/")))
}

var printedVersion = lazyregexp.New(`etcd Version: (\d[\w.+-]*)`)

func (i *imageReader) Describe(ref string) (*layout.ImageConfig, error) {
	if known := i.described[ref]; known != nil {
		return known, nil
	}
	e := i.runtime.engine
	image, err := e.api.ImageInspect(i.ctx, ref)
	if err != nil {
		return nil, err
	}
	config := &layout.ImageConfig{Ref: ref}
	if c := image.Config; c != nil {
		config = &layout.ImageConfig{Ref: ref, Entrypoint: c.Entrypoint, Command: c.Cmd, Env: c.Env, Dir: c.WorkingDir, User: c.User}
	}

	err = e.withContainer(i.ctx, ref, []string{agentPath}, func(id string) (err error) {
		passwd, _ := e.copyFile(i.ctx, id, "/etc/passwd") // an image without it has a numeric user
		config.User = numericUser(config.User, string(passwd))
		config.EtcdPath, err = e.lookPath(i.ctx, id, etcdDirs(image), "etcd")
		if err == nil && config.EtcdPath != "" {
			config.Unportable, err = e.whyUnportable(i.ctx, id, etcdDirs(image))
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if config.EtcdPath == "" {
		return nil, hint.Add(errors.New("it has no etcd in its PATH or its working directory"), "add etcd's directory to the image's PATH")
	}

	output, _, err := e.runIn(i.ctx, ref, realhost.Command{Argv: []string{config.EtcdPath, "--version"}}, confineProbe)
	if found := printedVersion.FindStringSubmatch(output); found != nil {
		config.EtcdVersion = found[1]
	}
	if err == nil {
		i.described[ref] = config
	}
	return config, err
}

// numericUser returns UID:GID for a user that an image names, because the host does not know the image's names.
func numericUser(user, passwd string) string {
	name, _, _ := strings.Cut(user, ":")
	for line := range strings.Lines(passwd) {
		if fields := strings.Split(line, ":"); len(fields) > 3 && fields[0] == name {
			return fields[2] + ":" + fields[3]
		}
	}
	return user
}
