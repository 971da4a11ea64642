package fault

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RaiseAlarm raises the alarm NOSPACE for a member, as etcd does when its database exceeds the quota: reads are served,
// writes are refused. It uses etcd's own HTTP gateway, without TLS.
type RaiseAlarm struct {
	Who harness.Selector
	// BackedUp means that the fault waits until a backup was taken, which contains the alarm.
	BackedUp bool
}

func (f RaiseAlarm) String() string {
	text := fmt.Sprintf("raise the NOSPACE alarm for %s", f.Who.Words())
	if f.BackedUp {
		text += ", then wait for a backup"
	}
	return text
}

// Inject raises the alarm, and waits until it is active. If BackedUp is set, it also waits for a backup.
func (f RaiseAlarm) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	names, err := onEachHost(ctx, s, f, f.Who, raise)
	if err != nil || !f.BackedUp {
		return names, err
	}
	if err := s.AwaitBackup(ctx); err != nil {
		return names, fmt.Errorf("%s: %w", f, err)
	}
	return names, nil
}

func raise(ctx context.Context, h harness.Host) error {
	var says struct {
		Header struct {
			Member uint64 `json:"member_id,string"`
		} `json:"header"`
	}
	if err := postToGateway(ctx, h, "maintenance/status", "{}", &says); err != nil {
		return err
	}
	var raised struct {
		Alarms []struct {
			Member uint64 `json:"memberID,string"`
			Alarm  string `json:"alarm"`
		} `json:"alarms"`
	}
	ask := fmt.Sprintf(`{"action":"ACTIVATE","memberID":"%d","alarm":"NOSPACE"}`, says.Header.Member)
	if err := postToGateway(ctx, h, "maintenance/alarm", ask, &raised); err != nil {
		return err
	}
	for _, a := range raised.Alarms {
		if a.Member == says.Header.Member && a.Alarm == "NOSPACE" {
			return nil
		}
	}
	return fmt.Errorf("etcd responded but raised no alarm for member %x: %+v", says.Header.Member, raised.Alarms)
}

// maxAnswer is how much of an answer is read, in bytes.
const maxAnswer = 1 << 20

// postToGateway posts a JSON request to the HTTP gateway of a host's etcd, and decodes the response. It serves for requests that
// etcdctl has no command for.
func postToGateway(ctx context.Context, h harness.Host, what, ask string, answer any) (err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+h.ClientAddress()+"/v3/"+what, strings.NewReader(ask))
	if err != nil {
		return err
	}
	client := &http.Client{
		Transport: &http.Transport{DisableKeepAlives: true},
		// A player of a game day controls this port, and must not redirect the request to another address.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", resp.Status, text)
	}
	if err == nil {
		err = json.Unmarshal(text, answer)
	}
	if err != nil {
		return fmt.Errorf("query etcd's gateway for %s: %w", what, err)
	}
	return nil
}
