package record

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// peerLog follows etcd's messages about its peers (transport.go, http.go and stream.go in etcdserver/api/rafthttp).
type peerLog struct {
	urls         map[string][]string // by member ID
	otherCluster bool
}

func (l *peerLog) read(line []byte) {
	switch {
	case bytes.Contains(line, []byte(`"starting an etcd server"`)):
		l.urls = map[string][]string{}
		l.otherCluster = false
	case bytes.Contains(line, []byte("cluster ID mismatch")):
		l.otherCluster = true
	case l.urls != nil && bytes.Contains(line, []byte(`ed remote peer"`)):
		var entry struct {
			Message     string   `json:"msg"`
			Added       string   `json:"remote-peer-id"`
			AddedURLs   []string `json:"remote-peer-urls"`
			Updated     string   `json:"updated-remote-peer-id"`
			UpdatedURLs []string `json:"updated-remote-peer-urls"`
			Removed     string   `json:"removed-remote-peer-id"`
		}
		_ = json.Unmarshal(line, &entry) // a line in another format has no message
		switch entry.Message {
		case "added remote peer":
			l.urls[entry.Added] = entry.AddedURLs
		case "updated remote peer":
			l.urls[entry.Updated] = entry.UpdatedURLs
		case "removed remote peer":
			delete(l.urls, entry.Removed)
		}
	}
}

func (l *peerLog) peering(host string) harness.Peering {
	urls := slices.Concat(slices.Collect(maps.Values(l.urls))...)
	slices.Sort(urls)
	return harness.Peering{Host: host, URLs: urls, OtherCluster: l.otherCluster}
}

// Peerings returns the peers of every host that has a log, by name.
func (r *Recorder) Peerings() (all []harness.Peering) {
	for _, l := range r.allLogs() {
		l.mu.Lock()
		all = append(all, l.peers.peering(l.host))
		l.mu.Unlock()
	}
	slices.SortFunc(all, func(a, b harness.Peering) int { return cmp.Compare(a.Host, b.Host) })
	return all
}
