//go:build linux

package container

import (
	"archive/tar"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/jsonmessage"

	"github.com/etcd-firedrill/firedrill/harness/container/internal/apt"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/privatedir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// The labels of BuiltBaseImage. It has no imageLabel, and so is never pruned: an air-gapped machine could not build it again.
const (
	recipeLabel = "firedrill.recipe" // a hash of its packages and of bootstrap.sh
	mirrorLabel = "firedrill.mirror" // the URL of its packages, without a login
)

var errNotDebian = errors.New("this machine does not run Debian")

// recipe describes BuiltBaseImage.
type recipe struct {
	packages apt.Request
	script   string
}

var packageList = lazyregexp.New(`(?m)^(?:ARG PACKAGES|server_packages)="(.*)"$`)

// ourRecipe has the packages of the hosts and of the workstation, so that building their images needs no mirror.
func ourRecipe() recipe {
	read := func(name string) string {
		text, _ := dockerfiles.ReadFile("dockerfiles/" + name) // the file is embedded
		return string(text)
	}
	others := []string{"age"}
	for _, list := range packageList.FindAllStringSubmatch(read("host.Dockerfile")+read("workstation.Dockerfile")+read("common.sh"), -1) {
		others = append(others, strings.Fields(list[1])...)
	}
	slices.Sort(others)
	return recipe{
		packages: apt.Request{Suite: debianSuite, Essential: []string{"apt", "mawk", "usr-is-merged"}, Others: slices.Compact(others)},
		script:   read("bootstrap.sh"),
	}
}

func (c recipe) hash() string { return shortHash(fmt.Append(nil, c.packages, c.script)) }

// BuildBaseImage builds a base image from Debian's packages, unless the engine has it with this version's packages. The tag must
// be in the repository of BuiltBaseImage. It is exported only for firedrill's own tests.
//
// This machine's apt downloads the packages, and a container without a network installs them. So the build needs no privileges
// besides the engine, and no credential can reach the image.
func (r *Runtime) BuildBaseImage(ctx context.Context, tag string) (err error) {
	of := ourRecipe()
	if reused, err := r.engine.tagIfBuilt(ctx, tag, of); reused || err != nil {
		return err
	}
	if !apt.IsDebian() {
		return errNotDebian
	}
	dir, err := privatedir.Await(ctx, "base-image", func() { r.say("waiting for another firedrill to build the base image %s", tag) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(preferCause(ctx, err), dir.Remove()) }()
	if reused, err := r.engine.tagIfBuilt(ctx, tag, of); reused || err != nil {
		return err
	}

	r.say("building the base image %s from apt's mirror (first use only)", tag)
	packages, err := apt.Download(ctx, dir.Path(), of.packages, func(url string) { r.say("  downloading Debian's packages from %s", url) })
	if err != nil {
		return err
	}
	return r.install(ctx, tag, of, packages)
}

// tagIfBuilt gives the tag to an image of this recipe, and reports whether there is one.
func (e *engine) tagIfBuilt(ctx context.Context, tag string, of recipe) (bool, error) {
	filters := client.Filters{}.Add("reference", builtRepository).Add("label", recipeLabel+"="+of.hash())
	built, err := e.api.ImageList(ctx, client.ImageListOptions{Filters: filters})
	if err != nil || len(built.Items) == 0 {
		return false, err
	}
	_, err = e.api.ImageTag(ctx, client.ImageTagOptions{Source: built.Items[0].ID, Target: tag})
	return err == nil, err
}

// install runs a recipe's script in a temporary image of the packages, and imports the resulting files as one layer.
func (r *Runtime) install(ctx context.Context, tag string, of recipe, packages apt.Packages) (err error) {
	e := r.engine
	unpacked := "firedrill-unpacked:" + strings.ToLower(rand.Text())
	defer func() {
		clean, cancel := cleanupContext(ctx)
		defer cancel()
		if _, failed := e.api.ImageRemove(clean, unpacked, client.ImageRemoveOptions{PruneChildren: true}); !errdefs.IsNotFound(failed) {
			err = errors.Join(err, failed)
		}
	}()
	content, stop := stream(func(w io.Writer) error { return writeUnpacked(ctx, w, packages) })
	defer stop()
	if err := e.importImage(ctx, unpacked, content, imageLabel+"=unpacked"); err != nil {
		return err
	}

	return e.withContainer(ctx, unpacked, []string{"/bin/sh", "-c", of.script, "bootstrap.sh", sourcesLine(packages.Mirror)}, func(id string) error {
		log := &buildLog{progress: r.opt.Progress, shown: time.Now()}
		code, err := e.runAttached(ctx, id, log)
		if err != nil {
			return fmt.Errorf("install the packages: %w", err)
		}
		if code != 0 {
			return fmt.Errorf("install the packages: exit status %d%s", code, strings.Join(log.last, ""))
		}
		files, err := e.api.ContainerExport(ctx, id, client.ContainerExportOptions{})
		if err != nil {
			return fmt.Errorf("read the installed files: %w", err)
		}
		defer files.Close()
		return e.importImage(ctx, tag, files, recipeLabel+"="+of.hash(), fmt.Sprintf("%s=%q", mirrorLabel, packages.Mirror))
	})
}

// sourcesLine returns the image's source of further packages. A container cannot use a mirror in this machine's files.
func sourcesLine(mirror string) string {
	if !strings.HasPrefix(mirror, "http://") && !strings.HasPrefix(mirror, "https://") {
		mirror = "http://deb.debian.org/debian"
	}
	return "deb " + mirror + " " + debianSuite + " main"
}

// writeUnpacked writes the root file system that bootstrap.sh starts with.
func writeUnpacked(ctx context.Context, w io.Writer, packages apt.Packages) error {
	out := tar.NewWriter(w)
	if err := apt.Unpack(ctx, out, packages.Essential); err != nil {
		return err
	}
	for dir, files := range map[string][]string{"setup/essential/": packages.Essential, "setup/others/": packages.Others} {
		for _, file := range files {
			if err := errors.Join(ctx.Err(), copyInto(out, tar.Header{Name: dir + filepath.Base(file), Mode: 0o644}, file)); err != nil {
				return err
			}
		}
	}
	return out.Close()
}

// importImage creates an image from an archive of its files. Only an error of the archive ends it early: see creationContext.
func (e *engine) importImage(ctx context.Context, tag string, files io.Reader, labels ...string) error {
	making, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	changes := []string{"LABEL " + strings.Join(labels, " ")}
	answer, err := e.api.ImageImport(making, client.ImageImportSource{Source: files, SourceName: "-"}, tag, client.ImageImportOptions{Changes: changes})
	if err == nil {
		err = errors.Join(jsonmessage.DisplayStream(answer, io.Discard), answer.Close())
	}
	if err != nil {
		return fmt.Errorf("import the image %s: %w", tag, err)
	}
	return nil
}

// mirrorAccess returns what a build needs to install packages, if its base image extends BuiltBaseImage.
func (r *Runtime) mirrorAccess(ctx context.Context, base string) apt.Access {
	image, _ := r.present(ctx, base)
	if image.Config == nil || image.Config.Labels[mirrorLabel] == "" {
		return apt.Access{}
	}
	return apt.AccessTo(ctx, image.Config.Labels[mirrorLabel])
}

// mirrorArgs adds the access to apt's mirror to the arguments of a build. Proxies that Docker's configuration sets take precedence.
//
// The engine's API has no secrets for builds. But it keeps the arguments for proxies out of an image and its history: see
// "Predefined ARGs" in the Dockerfile reference. So the logins travel in one of these, which bootstrap.sh makes apt read.
func mirrorArgs(args map[string]*string, access apt.Access) {
	if access.Logins != "" {
		args["FTP_PROXY"] = &access.Logins
	}
	if access.Proxy != "" && args["http_proxy"] == nil && args["https_proxy"] == nil {
		args["http_proxy"] = &access.Proxy // apt also uses it for https
	}
}
