package realnodes

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// container is a part of the CRI's Container.
type container struct {
	ID, State string
	CreatedAt int64 `json:",string"` // nanoseconds since 1970
	Labels    map[string]string
	Metadata  struct{ Name string }
}

// listContainers returns a node's containers, the newest first.
func listContainers(ctx context.Context, h harness.Host) ([]container, error) {
	text, err := run(ctx, h, "crictl ps --all --output json")
	if err != nil {
		return nil, err
	}
	var list struct{ Containers []container }
	err = json.Unmarshal([]byte(text), &list)
	slices.SortFunc(list.Containers, func(a, b container) int { return cmp.Compare(b.CreatedAt, a.CreatedAt) })
	return list.Containers, err
}

// lastWords returns the reason for a container's exit.
func lastWords(ctx context.Context, h harness.Host, id string) string {
	log, _ := run(ctx, h, "crictl logs --tail 20 "+words.Quote(id)+" 2>&1") // its error takes the place of the log
	return reasonIn(log)
}

var (
	klogHeader = lazyregexp.New(`^[IWEF]\d{4} [^\]]*\] `)
	// etcdRefusal matches gRPC's warning about a failed connection to etcd. The API server's own last line reports only a
	// timeout.
	etcdRefusal = lazyregexp.New(`failed to connect to \{Addr: "([^"]+)".*: ([^:"]+)"`)
)

func reasonIn(log string) string {
	const maxLength = 200
	last := klogHeader.ReplaceAllString(words.LastLine(log), "")
	for _, found := range slices.Backward(etcdRefusal.FindAllStringSubmatch(log, -1)) {
		if strings.Contains(last, "deadline exceeded") && !strings.Contains(found[2], "canceled") {
			return fmt.Sprintf("it cannot connect to etcd at %s (%s)", found[1], found[2])
		}
	}
	return words.Clip(last, maxLength)
}
