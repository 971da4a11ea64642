//go:build linux

package docker

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
)

func TestOnlyCPULimitsAreRemovedFromRequests(t *testing.T) {
	post := func(path, body string) string {
		return fmt.Sprintf("POST /v1.41/containers/%s HTTP/1.1\r\nHost: docker\r\nUser-Agent: test\r\nContent-Length: %d\r\n\r\n%s", path, len(body), body)
	}
	attach := strings.TrimSuffix(post("kv/attach", ""), "\r\n") + "Upgrade: tcp\r\n\r\n"
	unchanged := post("create", "not JSON") + post("kv/exec", `{"NanoCpus":1}`) + attach + post("create", `{"NanoCpus":1}`)
	sent := post("create?name=kv", `{"HostConfig":{"Memory":9007199254740993,"NanoCpus":8},"Labels":{"NanoCpus":"1"}}`) +
		post("kv/update", `{"NanoCpus":8}`) + unchanged
	want := post("create?name=kv", `{"HostConfig":{"Memory":9007199254740993},"Labels":{"NanoCpus":"1"}}`) +
		post("kv/update", `{}`) + unchanged

	var got strings.Builder
	if err := copyRequests(&got, bufio.NewReader(strings.NewReader(sent))); err != nil || got.String() != want {
		t.Errorf("got %q and %v, want %q", got.String(), err, want)
	}
}
