package settings

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAContainerThatLeavesTheHostsNetworkMustKeepItsPorts(t *testing.T) {
	on := func(network, metricsAddress, ports string) harness.Settings {
		return harness.Settings{
			Members: map[string][]string{"m1": {"listen-client-urls=http://0.0.0.0:2379", "listen-metrics-urls=http://" + metricsAddress + ":2381"}},
			Hosts:   map[string]harness.HostSettings{"m1": {Supervision: []string{containerNetwork + "=" + network, containerPorts + "=" + ports}}},
		}
	}
	const (
		all   = "0.0.0.0"
		local = "127.0.0.1"
		lost  = "can no longer reach port 2381"
	)
	for _, c := range []struct{ before, after, published, want string }{
		{all, all, "0.0.0.0:2381:2381", ""},
		{all, all, "192.0.2.1:2381:2381", ""},
		{local, all, "127.0.0.1:2381:2381", ""},
		{all, all, "", lost},
		{all, all, "127.0.0.1:2381:2381", lost},
		{all, all, "0.0.0.0:9000:2381", lost},
		{local, local, "127.0.0.1:2381:2381", lost},
		{local, all, "0.0.0.0:2381:2381", "other hosts can reach port 2381"},
	} {
		record := harness.SettingsRecord{Before: on("host", c.before, "none"), After: on("bridge", c.after, "0.0.0.0:2379:2379 "+c.published)}
		got := ""
		for _, change := range Harmful(Compare(record, nil)) {
			got += change.Harm
		}
		if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%+v: got the harm %q, want %q", c, got, c.want)
		}
	}
}
