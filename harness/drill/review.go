package drill

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Review returns the result of Preview, and the problems that a drill in system containers is likely to have. images is the
// drill's container.Options. Review builds nothing and starts no host, but it inspects existing images. For other hosts, it only
// warns of passwords that cannot be masked.
//
// Unlike Validate, it accepts a Markdown runbook that still needs flags, and proposes a command that adds them to
// Options.Flags.
func Review(ctx context.Context, s harness.Scenario, o Options, images realhost.Inspector) (parts []reports.PlanPart, review reports.PlanReview, err error) {
	p, err := planWithImages(ctx, images, s, o, newDraftPlan)
	if err != nil {
		return nil, review, err
	}
	masker := p.newMasker(o)
	if p.layout == nil {
		review.Warnings = preview.WarnOfUnmaskable(masker)
		return nil, review, nil
	}
	// The caller gets the cluster's problems from Validate, which reads no images. So return them here only if the images
	// revealed more.
	if obstacles := p.obstacles(); obstacles != nil {
		known, _ := errors.AsType[*layout.Obstacles](Validate(s, o))
		if known == nil || len(known.List) < len(p.layout.Obstacles.List) {
			return nil, review, p.unsuited(s, o, obstacles)
		}
	}

	images.Inspect(ctx, p.layout, func(found realhost.Images) { review = preview.Review(ctx, p.layout, p.runbook, found) })
	if review.Proposal != nil {
		review.Proposal.Command = preview.Command(p.runbook, append([]string{p.kind.command, s.Name}, o.Flags...), review.Proposal.Flags)
	}
	learnMissingPrograms(masker, review.Warnings)
	review.Warnings = append(review.Warnings, preview.WarnOfUnmaskable(masker)...)
	return record.MaskTexts(preview.Of(p.layout, p.runbook), masker), record.MaskTexts(review, masker), ctx.Err()
}

// learnMissingPrograms tells a masker the programs that the machines lack. One may be a part of an unquoted password.
func learnMissingPrograms(masker *password.Masker, warnings []reports.PlanWarning) {
	for _, w := range warnings {
		if w.Kind != "program" {
			continue
		}
		for _, program := range w.Items {
			masker.LearnMissing(program.Name, location.Frame{})
		}
	}
}
