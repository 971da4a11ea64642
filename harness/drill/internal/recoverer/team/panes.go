package team

import (
	"context"
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
)

// capturePanes prints the end of each pane of tmux, with wrapped lines joined, and a form feed after it.
const capturePanes = `for pane in $(tmux list-panes -a -F '#D'); do tmux capture-pane -pJ -S -100 -t "$pane"; printf '\f'; done`

// maxPanesBytes bounds that output.
const maxPanesBytes = 256 << 10

// panes returns the text in each pane of tmux on the workstation, or nil if it cannot be read.
func (w *atWorkstation) panes(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	out := clip.Clip{Most: maxPanesBytes}
	_, err := w.workstation.Exec(ctx, nobody, []string{"sh", "-c", capturePanes}, harness.Streams{Out: &out, Err: io.Discard})
	if err != nil {
		return nil
	}
	text, dropped := out.Kept()
	if dropped > 0 {
		return nil
	}
	return strings.Split(string(text), "\f")
}
