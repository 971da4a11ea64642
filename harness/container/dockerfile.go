//go:build linux

package container

import (
	"archive/tar"
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/testcontainers/testcontainers-go"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed dockerfiles/*.Dockerfile dockerfiles/common.sh dockerfiles/host.sh dockerfiles/bootstrap.sh
var dockerfiles embed.FS

// ourContext returns the build context of our Dockerfile for a role.
func ourContext(role string) ([]byte, error) {
	var content bytes.Buffer
	out := tar.NewWriter(&content)
	for _, name := range []string{role + ".Dockerfile", "common.sh", "host.sh"} {
		text, err := dockerfiles.ReadFile("dockerfiles/" + name)
		if name == role+".Dockerfile" {
			name = "Dockerfile"
		}
		if err := errors.Join(err, writeFile(out, name, text)); err != nil {
			return nil, err
		}
	}
	err := out.Close()
	return content.Bytes(), err
}

// buildOurs builds firedrill's Dockerfile for a role, such as "host", on a base image, and returns the tag. The parameter what
// names the image in messages, and args are NAME=VALUE.
func (r *Runtime) buildOurs(ctx context.Context, role, what, baseID string, args ...string) (string, error) {
	content, err := ourContext(role)
	if err != nil {
		return "", err
	}
	tag, err := r.buildSection(ctx, role, what, baseID, content, dockerconfig.Build{Args: args})
	if err != nil {
		return "", hint.Add(err, "the build requires a Debian 12 base image, and access to a Debian mirror for missing packages: "+
			"pass another image with --base-image, or set \"proxies\" in ~/.docker/config.json if the mirror is behind a proxy")
	}
	return tag, nil
}

// buildTheirs builds the user's Dockerfile in dir on firedrill's image ours, and returns the tag.
func (r *Runtime) buildTheirs(ctx context.Context, dir, ours string) (string, error) {
	name := filepath.Join(dir, "Dockerfile")
	files, err := userdir.List(dir)
	if err != nil {
		return "", err
	}
	text, err := files.Read("Dockerfile")
	if err != nil {
		return "", err
	}
	if line := foreignBase(text); line > 0 {
		return "", hint.Add(fmt.Errorf("%s:%d: the image does not extend firedrill's image", name, line), "begin the Dockerfile with the lines ARG BASE and FROM $BASE")
	}
	return r.buildFiles(ctx, "cluster", name, ours, files)
}

// buildFiles is like build, with a user's directory as the build context.
func (r *Runtime) buildFiles(ctx context.Context, role, what, base string, files userdir.Copy) (string, error) {
	var content bytes.Buffer
	if err := files.WriteTar(&content); err != nil {
		return "", err
	}
	tag, err := r.build(ctx, role, what, base, content.Bytes())
	for _, file := range files.Omitted {
		if err != nil && strings.Contains(err.Error(), file.Name) {
			return "", hint.Add(err, "%s is excluded from the build context: %s", file.Name, file.Reason)
		}
	}
	return tag, err
}

var (
	anyFrom = lazyregexp.New(`(?i)^\W*FROM\s+(--\S+\s+)*\S+(\s+AS\s+\S+)?\s*$`)
	ourFrom = lazyregexp.New(`\s"?\$(BASE\b|\{BASE\b)`)
)

// foreignBase returns the line of a Dockerfile's last FROM, unless that names $BASE: then it returns 0.
func foreignBase(dockerfile []byte) int {
	foreign := 1
	for i, line := range strings.Split(string(dockerfile), "\n") {
		switch {
		case strings.Contains(line, "#") || !anyFrom.MatchString(line):
		case ourFrom.MatchString(line):
			foreign = 0
		default:
			foreign = i + 1
		}
	}
	return foreign
}

// build builds an image from a base image and a build context (a tar archive), unless the engine already has it. It returns the
// tag.
func (r *Runtime) build(ctx context.Context, role, what, base string, content []byte) (string, error) {
	return r.buildSection(ctx, role, what, base, content, dockerconfig.Build{})
}

// buildSection is build with the Dockerfile, the target and the arguments of a Compose service.
func (r *Runtime) buildSection(ctx context.Context, role, what, base string, content []byte, section dockerconfig.Build) (string, error) {
	inputs := base + shortHash(content) + section.Dockerfile + section.Target + strings.Join(section.Args, "\n")
	tag := "firedrill-" + role + "-base:" + shortHash([]byte(inputs))
	if r.buildsNothing {
		_, err := r.engine.api.ImageInspect(ctx, tag)
		return tag, err
	}
	if used, err := r.engine.useAgain(ctx, tag); used || err != nil {
		return tag, err
	}
	r.say("building %s (first use only)", what)
	log := &buildLog{progress: r.opt.Progress, shown: time.Now()}
	log.masker.LearnVariables(section.Args)
	args := proxyArgs(r.engine.host)
	if base != "" {
		args["BASE"] = &base
		access := r.mirrorAccess(ctx, base)
		mirrorArgs(args, access)
		for _, secret := range access.Passwords {
			log.masker.LearnSecret("password", secret)
		}
	}
	for _, arg := range section.Args {
		name, value, _ := strings.Cut(arg, "=")
		args[name] = &value
	}
	from := testcontainers.FromDockerfile{ContextArchive: bytes.NewReader(content), Dockerfile: section.Dockerfile, BuildArgs: args, BuildLogWriter: log}
	request := &testcontainers.ContainerRequest{FromDockerfile: from}
	if role == containerRole { // images of other roles get the label from firedrill's Dockerfiles
		request.Labels = map[string]string{imageLabel: "built"}
	}
	if _, err := r.engine.provider.BuildImage(ctx, buildRequest{request, tag, section.Target}); err != nil {
		reason := strings.TrimPrefix(preferCause(ctx, err).Error(), "build image: ")
		return "", fmt.Errorf("build %s: %s%s", what, log.mask(reason), strings.Join(log.last, ""))
	}
	return tag, nil
}

// buildLog keeps the last lines of a build, and shows one every few seconds.
type buildLog struct {
	progress io.Writer
	shown    time.Time
	last     []string        // each begins with a line break
	masker   password.Masker // masks secrets from the build arguments
}

// mask returns a text of the build without passwords.
func (l *buildLog) mask(text string) string { return password.Mask(l.masker.Known(text)) }

var (
	unprintable = lazyregexp.New(`\x1b\[[0-9;]*[a-zA-Z]|[^\PC\n]`)
	builderTalk = lazyregexp.New(`^(---?>|Removing intermediate|Successfully|$)`)
)

func (l *buildLog) Write(p []byte) (int, error) {
	const kept, pause = 8, 5 * time.Second
	for line := range strings.Lines(unprintable.ReplaceAllString(string(p), " ")) {
		line = words.Clip(l.mask(strings.TrimSpace(line)), 200)
		if builderTalk.MatchString(line) {
			continue
		}
		l.last = append(l.last[max(0, len(l.last)-kept+1):], "\n  "+line)
		if time.Since(l.shown) >= pause || strings.Contains(line, "Pulling from") {
			l.shown = time.Now()
			fmt.Fprintln(l.progress, " ", words.Clip(line, 100))
		}
	}
	return len(p), nil
}

// writeFile adds an executable file to an archive.
func writeFile(out *tar.Writer, name string, content []byte) error {
	if err := out.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(content)), ModTime: time.Unix(0, 0)}); err != nil {
		return err
	}
	_, err := out.Write(content)
	return err
}
