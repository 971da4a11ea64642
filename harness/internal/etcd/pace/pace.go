package pace

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// Pace has the times that follow from the settings of a cluster's slowest member. The zero value extends no limit.
type Pace struct {
	ElectionTimeout time.Duration
	// InitialCheck is how long a member may be unresponsive after it starts, while it checks for corruption.
	InitialCheck time.Duration
	// Start is how long a member's supervisor may take to start it.
	Start time.Duration
}

// KubeletStart is the value of Pace.Start for a real kubelet: its fileCheckFrequency of 20 s plus its first two backoffs.
const KubeletStart = 50 * time.Second

// Of returns the pace of a cluster from the settings ("name=value") of each of its members.
//
// A member with the initial check asks each URL of each peer for a hash, in turn, before it answers its own peers. So if
// all start together, every request lasts until its timeout (etcd's embed.StartEtcd and EtcdServer.getPeerHashKVs).
func Of(members ...[]string) (p Pace) {
	urls := 0
	for _, flags := range members {
		urls += peerURLs(flags)
	}
	for _, flags := range members {
		own := Pace{ElectionTimeout: harness.ElectionTimeoutOf(flags)}
		if checksAtStart(flags) {
			own.InitialCheck = time.Duration(urls-peerURLs(flags)) * own.requestTimeout()
		}
		p = p.Slowest(own)
	}
	return p
}

func peerURLs(flags []string) int {
	return len(etcdconfig.Of(flags).List("initial-advertise-peer-urls"))
}

// checksAtStart reports whether the initial check is on, by the flag of etcd 3.5 or by the feature gate of later versions.
func checksAtStart(flags []string) bool {
	const flag = "experimental-initial-corrupt-check"
	settings := etcdconfig.Of(flags)
	for _, gate := range settings.List("feature-gates") {
		name, value, _ := strings.Cut(strings.ReplaceAll(gate, " ", ""), "=")
		if on, _ := strconv.ParseBool(value); on && (name == "InitialCorruptCheck" || name == "AllAlpha") {
			return true
		}
	}
	return settings.Bool(flag) || slices.Contains(flags, flag)
}

// requestTimeout is etcd's ServerConfig.ReqTimeout.
func (p Pace) requestTimeout() time.Duration { return 5*time.Second + 2*p.ElectionTimeout }

// Slowest returns the longer of each of the times.
func (p Pace) Slowest(other Pace) Pace {
	return Pace{max(p.ElectionTimeout, other.ElectionTimeout), max(p.InitialCheck, other.InitialCheck), max(p.Start, other.Start)}
}

// timeoutsUntilService is how many election timeouts may pass until members serve: two for each of three rounds of votes,
// and two in the request timeout after which a member publishes itself again (EtcdServer.publishV3).
const timeoutsUntilService = 8

// ElectionSlack returns how much longer than with etcd's defaults running members may take to serve.
func (p Pace) ElectionSlack() time.Duration {
	return timeoutsUntilService * max(0, p.ElectionTimeout-harness.ElectionTimeout)
}

// Slack returns how much longer than with etcd's defaults members that start together may take to serve.
func (p Pace) Slack() time.Duration { return p.Start + p.InitialCheck + p.ElectionSlack() }
