//go:build linux

package shell

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
)

const wgetUsage = unsupportedError("other calls than: wget -qO- http://URL")

// getURL is wget -qO- URL, without TLS.
func getURL(ctx context.Context, c call) error {
	if len(c.args) != 2 || !slices.Contains([]string{"-qO-", "-O-"}, c.args[0]) || !strings.Contains(c.args[1], "://") {
		return wgetUsage
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.args[1], http.NoBody)
	if err != nil {
		return wgetUsage
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", c.args[1], resp.Status)
	}
	_, err = io.Copy(c.stdout, resp.Body)
	return err
}
