package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
)

func TestOnlyAFileThatArrivedWholeHasAChecksum(t *testing.T) {
	for name, c := range map[string]struct {
		content string
		end     error
		want    string
	}{
		"text":                   {someText, nil, "unfit true, checksum true"},
		"nothing":                {"", nil, "unfit true, checksum false"},
		"the store found damage": {someText, store.ErrDamaged, "unfit true, checksum true"},
		"the transfer broke":     {someText, io.ErrClosedPipe, "unfit false, checksum false"},
	} {
		s := Source{send: func(_ context.Context, w io.Writer) (time.Time, error) {
			_, err := io.WriteString(w, c.content)
			return tonight, errors.Join(err, c.end)
		}}
		fetched, err := s.Fetch(t.Context(), Options{})
		if got := fmt.Sprintf("unfit %t, checksum %t", IsUnfit(err), fetched.SHA256 != ""); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
