package preview

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// container adds the facts of an etcd in Docker.
func (p *preview) container(m layout.Member) {
	if c := m.Container; c != nil {
		p.add("started by", password.Mask(cmp.Or(c.PartialStart, c.Start)))
		p.add("container", c.RunningName())
		p.add("image", m.Image)
		p.add("volumes", c.Volumes...)
	}
}

func (r *review) summarizeDocker() {
	d := r.cluster.Dockerd
	if d == nil {
		return
	}
	r.summarize("Docker", "the hosts run dockerd, with Compose")
	fact := &r.result.Summary[len(r.result.Summary)-1]
	own := ""
	if m := r.cluster.Members[0]; m.Container != nil && (m.Container.Image != nil || r.cluster.Builds(m.Image)) {
		own = m.Image
		fact.Values = append(fact.Values, "etcd runs in your image "+own)
	}
	isOwn := func(image string) bool { return image == own }
	if images := slices.DeleteFunc(slices.Clone(d.EtcdImages), isOwn); len(images) > 0 {
		fact.Values = append(fact.Values, "the drill's etcd replaces "+words.And(images)+", unless your Docker engine has the image")
	}
	if images := slices.DeleteFunc(slices.Clone(d.Images), isOwn); len(images) > 0 {
		fact.Values = append(fact.Values, "other images: "+words.And(images))
	}
}

// getsStandIn reports whether the drill would replace an image with its own etcd. That applies to etcd images that the user's
// Docker engine is not known to have.
func (r *review) getsStandIn(ctx context.Context, image string) bool {
	return slices.Contains(r.cluster.Dockerd.EtcdImages, image) && (r.images.Has == nil || !r.images.Has(ctx, image))
}

// checkComposeFiles validates a member's Compose project, using the Compose in the hosts' image.
func (r *review) checkComposeFiles(ctx context.Context, m layout.Member) {
	if m.Container.ComposeCommand == "" || slices.Contains(layout.Builtins, r.cluster.Name) {
		return
	}
	if !r.images.Host.Built {
		r.unchecked("the keys of the Compose files, because only the first drill builds the image with Compose")
		return
	}
	output, code, err := r.images.Host.Run(ctx, realhost.Command{
		Argv:  []string{"/bin/bash", "-c", m.Container.ComposeCommand + " config --quiet"},
		Dir:   "/.",
		Files: func(w io.Writer) error { return layout.WriteTar(w, m.Files) },
	})
	if err != nil {
		r.unchecked("the keys of the Compose files: %v", err)
	} else if code != 0 {
		r.warn(reports.PlanWarning{Kind: "compose", Problem: "the cluster cannot start, because Compose rejects its files:"},
			password.Mask(words.LastLine(output)), m.Hostname)
	}
}

// checkStartImages warns of missing images and configuration errors that would prevent the cluster's containers from starting.
func (r *review) checkStartImages(ctx context.Context) {
	for _, w := range r.cluster.DockerWarnings {
		r.warn(reports.PlanWarning{Kind: "compose", Problem: w.Problem, Hint: w.Hint}, w.Subject, w.Place)
	}
	for _, m := range r.cluster.Members {
		if m.Container == nil {
			continue
		}
		if m.Container.Provisional {
			r.unchecked("etcd's settings and data directory, because they depend on the image %s, which is not available yet", m.Image)
		}
		r.checkComposeFiles(ctx, m)
		for _, image := range m.Container.Images {
			r.checkDockerImage(ctx, image, m.Container.Source)
		}
	}
}

func (r *review) checkDockerImage(ctx context.Context, name, place string) {
	switch {
	case r.etcd.Version != "" && r.getsStandIn(ctx, name) && !r.cluster.CanStandIn(name, r.etcd.Version, r.images.EtcdIsChosen):
		w := reports.PlanWarning{Kind: "image", Problem: "etcd " + r.etcd.Version + " cannot replace the missing image"}
		w.Hint = "pull the image; if your nodes run it, you can pass its full version to --etcd-version instead"
		r.warn(w, name, place)
	case slices.Contains(r.cluster.Dockerd.Images, name) && r.images.Lacks != nil && r.images.Lacks(ctx, name):
		r.warn(reports.PlanWarning{Kind: "image", Problem: "your Docker engine lacks the image", Hint: realhost.HowToAddImage}, name, place)
	}
}
