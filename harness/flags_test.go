package harness_test

import (
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestElectionTimeoutOf(t *testing.T) {
	for _, c := range []struct {
		flags []string
		want  time.Duration
	}{
		{nil, time.Second},
		{[]string{"heartbeat-interval=10", "snapshot-count=100"}, time.Second},
		{[]string{"heartbeat-interval=10", "election-timeout=100"}, 100 * time.Millisecond},
		{[]string{"election-timeout=100", "election-timeout=5000"}, 5 * time.Second},
		{[]string{"election-timeout=soon"}, 0},
		{[]string{"election-timeout=-1"}, 0},
		{[]string{"election-timeout="}, 0},
	} {
		if got := harness.ElectionTimeoutOf(c.flags); got != c.want {
			t.Errorf("%q: %v, want %v", c.flags, got, c.want)
		}
	}
}

func TestAMalformedFlagIsRefusedWithoutItsValue(t *testing.T) {
	for _, flag := range []string{"--discovery-password hunter22", "--discovery-password=hunter22 x", "--discovery-password='hunter22'"} {
		_, err := harness.UserFlags([]string{flag})
		if err == nil || !strings.Contains(err.Error(), "--discovery-password") || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("got %v for %s, want an error with the name and without the value", err, flag)
		}
	}
}

func TestUserFlags(t *testing.T) {
	plain, secure := harness.ClusterSpec{}, harness.ClusterSpec{TLS: harness.TLSFiles{CA: "/ca.crt"}}
	for _, c := range []struct {
		cluster harness.ClusterSpec
		flag    string
		refused string // "": it is not
	}{
		{plain, "--snapshot-count=100", ""},
		{plain, "--pre-vote", ""},
		{plain, "--data-dir=/x", "--members"},
		{plain, "--config-file=/etc/etcd.yaml", "as a flag"},
		{plain, "--cert-file=/etc/etcd/server.crt", "certificates"},
		{secure, "--client-cert-auth", "certificates"},
		{secure, "--peer-auto-tls", "certificates"},
		{plain, "--tls-min-version=TLS1.3", "has no effect"},
		{secure, "--tls-min-version=TLS1.3", ""},
	} {
		flags, err := c.cluster.UserFlags([]string{c.flag})
		switch {
		case c.refused == "" && (err != nil || flags[0] != strings.TrimLeft(c.flag, "-")):
			t.Errorf("%s: %q, %v", c.flag, flags, err)
		case c.refused != "" && (err == nil || !strings.Contains(err.Error(), c.refused) || !strings.Contains(err.Error(), "\nhint: ")):
			t.Errorf("%s: %v, want %q and a hint", c.flag, err, c.refused)
		}
	}
}
