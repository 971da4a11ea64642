package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/repository"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// warnOfIgnored names those of the files for the repository that Git would silently leave out.
func (a *app) warnOfIgnored(ctx context.Context, files ...string) {
	ignored, err := repository.Ignored(ctx, files)
	if err != nil {
		a.console.WarnOnce(fmt.Sprintf("check with `git status --ignored` that your repository keeps these files, because %v", err))
	}
	if len(ignored) == 0 {
		return
	}
	for i, file := range ignored {
		ignored[i] = words.Quote(file)
	}
	a.console.Say("warning: Git ignores %s that a clone needs; look for secrets first, and then run:\n  git add --force -- %s",
		words.Count(len(ignored), "file"), harness.Printable(strings.Join(ignored, " ")))
}
