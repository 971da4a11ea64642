//go:build linux

package docker

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
)

var engine = http.Client{Transport: &http.Transport{
	DisableKeepAlives: true,
	DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", engineSocket)
	},
}}

// request calls the API of the host's dockerd, and returns the response body. See
// docs.docker.com/reference/api/engine/version/v1.41.
func request(ctx context.Context, method, path string, query url.Values) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://docker"+path+"?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	answer, err := engine.Do(req)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode < http.StatusBadRequest {
		return answer.Body, nil
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(answer.Body) // the status says enough
	return nil, fmt.Errorf("dockerd returned %s: %s", answer.Status, strings.TrimSpace(string(text)))
}

// do has dockerd start or stop the container.
func (c container) do(ctx context.Context, verb string) error {
	body, err := request(ctx, http.MethodPost, "/containers/"+c.ID+"/"+verb, nil)
	if err != nil {
		return fmt.Errorf("%s %s: %w", verb, c, err)
	}
	return body.Close()
}

func timestamp(t time.Time) string { return fmt.Sprintf("%d.%09d", t.Unix(), t.Nanosecond()) }

// awaitExit waits for the container's first exit after since, and returns the exit code. This works even for a removed
// container, because dockerd retains recent events.
func (c container) awaitExit(ctx context.Context, since time.Time) (code int, err error) {
	filters := fmt.Sprintf(`{"container": [%q], "event": ["die"]}`, c.ID)
	body, err := request(ctx, http.MethodGet, "/events", url.Values{"since": {timestamp(since)}, "filters": {filters}})
	if err != nil {
		return 0, err
	}
	defer body.Close()
	var event struct {
		Actor struct {
			Attributes struct {
				ExitCode int `json:"exitCode,string"`
			}
		}
	}
	err = json.NewDecoder(body).Decode(&event)
	return event.Actor.Attributes.ExitCode, err
}

// followLog copies the container's output until it exits, and returns the reason that the output gives for the exit.
func (c container) followLog(ctx context.Context, since time.Time, to *lifecycle.Log) (lastWords string) {
	query := url.Values{"follow": {"1"}, "stdout": {"1"}, "stderr": {"1"}, "since": {timestamp(since)}}
	body, err := request(ctx, http.MethodGet, "/containers/"+c.ID+"/logs", query)
	if err != nil {
		return "" // it may have no log driver
	}
	defer body.Close()
	if c.Config.Tty {
		return to.Consume(body)
	}
	text, frames := io.Pipe()
	go func() {
		_, err := stdcopy.StdCopy(frames, frames, body)
		frames.CloseWithError(err)
	}()
	return to.Consume(text)
}
