package fault

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

var errFilled = errors.New("the filler was called")

type namedHostAt struct{ hostAt }

func (namedHostAt) Name() string { return "m1" }

type fillingStrike struct {
	harness.Strike
	host    harness.Host
	reduces bool
}

func (s fillingStrike) ReducesQuota() bool                                  { return s.reduces }
func (fillingStrike) FillQuota(context.Context, harness.Host, string) error { return errFilled }

func (s fillingStrike) Select(context.Context, harness.Selector) ([]harness.Host, error) {
	return []harness.Host{s.host}, nil
}

func TestExceedQuotaUsesTheFillerOnlyForAReducedQuota(t *testing.T) {
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = fmt.Fprint(w, `{"message":"no leader"}`)
	}))
	defer gateway.Close()

	for _, reduces := range []bool{false, true} {
		s := fillingStrike{host: namedHostAt{hostAt{address: gateway.Listener.Addr().String()}}, reduces: reduces}
		if _, err := (ExceedQuota{Through: harness.Everyone}).Inject(t.Context(), s); err == nil || errors.Is(err, errFilled) != reduces {
			t.Errorf("with a reduced quota: %t, got the error %v", reduces, err)
		}
	}
}
