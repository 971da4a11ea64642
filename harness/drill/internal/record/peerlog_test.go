package record

import (
	"slices"
	"testing"
)

func TestPeeringHasThePeersOfTheLastEtcd(t *testing.T) {
	const log = `{"msg":"starting an etcd server"}
{"msg":"added remote peer","remote-peer-id":"1","remote-peer-urls":["http://earlier:2380"]}
{"msg":"request cluster ID mismatch"}
{"msg":"starting an etcd server"}
{"msg":"added remote peer","remote-peer-id":"2","remote-peer-urls":["http://old:2380"]}
{"msg":"added remote peer","remote-peer-id":"3","remote-peer-urls":["http://removed:2380"]}
{"msg":"updated remote peer","updated-remote-peer-id":"2","updated-remote-peer-urls":["http://new:2380"]}
{"msg":"removed remote peer","removed-remote-peer-id":"3"}
`
	var l HostLog
	for part := range slices.Chunk([]byte(log), 7) {
		l.readLines(part)
	}
	if got := l.peers.peering("m1"); got.OtherCluster || !slices.Equal(got.URLs, []string{"http://new:2380"}) {
		t.Errorf("got %+v, want only http://new:2380, in the same cluster", got)
	}
}
