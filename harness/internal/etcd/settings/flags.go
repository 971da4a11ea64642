package settings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// class defines which changes to a setting are harmful.
type class struct {
	// weaker reports whether a new value is less safe than the old one. An unset value is passed as its default. If weaker is
	// nil, any value is acceptable.
	weaker func(was, is string) bool
	harm   string // the consequence of a weaker value
	// optional means that the setting may be removed, unless its default is weaker. Removing any other setting is harmful.
	optional bool
	uniform  bool // all members need the same value
}

// The classes follow the flags of etcd 3.7 (server/embed/config.go), and its guides on tuning, security and maintenance.
var (
	free   = class{optional: true}
	tuning = class{}

	checks      = "a corrupt member is detected later, or never"
	strangers   = "more clients or peers are accepted"
	growth      = "the database or the disk fills up sooner"
	withoutTLS  = class{weaker: morePlain, harm: "anybody who reaches the port can read and write without TLS"}
	requestSize = class{weaker: smaller, harm: "etcd rejects requests that it used to accept", uniform: true}
)

func protection(harm string) class { return class{weaker: switchedOff, harm: harm, optional: true} }
func risk(harm string) class       { return class{weaker: switchedOn, harm: harm, optional: true} }

// groups lists every setting by its class, as NAME or NAME=DEFAULT. A feature gate is named "feature-gates:GATE".
var groups = []struct {
	class
	settings string
}{
	// Member identity, paths and bootstrapping. force-new-cluster is evaluated by Compare and by the restart-keeps-members
	// check.
	{free, `name data-dir wal-dir config-file advertise-client-urls force-new-cluster=false initial-advertise-peer-urls
		initial-cluster initial-cluster-state=new initial-cluster-token=etcd-cluster initial-election-tick-advance=true
		discovery discovery-srv discovery-srv-name discovery-fallback discovery-endpoints discovery-token discovery-dial-timeout
		discovery-request-timeout discovery-keepalive-time discovery-keepalive-timeout discovery-insecure-transport
		discovery-insecure-skip-tls-verify discovery-cert discovery-key discovery-cacert discovery-user discovery-password v2-deprecation`},

	// Durability and consistency.
	{risk("the next power failure loses acknowledged writes"), "unsafe-no-fsync=false"},
	{protection("a membership change can cause quorum loss"), "strict-reconfig-check=true"},
	{protection("a member that returns from a partition forces a leader election"), "pre-vote=true"},
	{protection(checks), "feature-gates:InitialCorruptCheck=false feature-gates:CompactHashCheck=false"},
	{class{weaker: longer, harm: checks}, "corrupt-check-time=0s compact-hash-check-time=1m0s"},
	{protection("leases can outlive their TTL"), "feature-gates:LeaseCheckpoint=false feature-gates:LeaseCheckpointPersist=false"},
	{class{uniform: true}, "heartbeat-interval=100 election-timeout=1000"},

	// TLS and authentication. The path of a certificate may change, but it must not be dropped.
	{withoutTLS, "listen-client-urls=http://localhost:2379 listen-peer-urls=http://localhost:2380 listen-client-http-urls"},
	{protection("clients are no longer authenticated by their certificates"), "client-cert-auth=false"},
	{protection("peers are no longer authenticated by their certificates"), "peer-client-cert-auth=false"},
	{risk(strangers), "peer-skip-client-san-verification=false"},
	{risk("etcd serves requests that bypass its access control"), "enable-pprof=false enable-v2=false"},
	{class{weaker: wider, harm: strangers}, "client-cert-allowed-hostname peer-cert-allowed-cn peer-cert-allowed-hostname cipher-suites cors=* host-whitelist=*"},
	{class{weaker: func(was, is string) bool { return is < was }, harm: "older versions of TLS are accepted"}, "tls-min-version=TLS1.2"},
	{class{weaker: smaller, harm: "passwords are easier to crack"}, "bcrypt-cost=10"},
	{class{weaker: longer, harm: "a stolen token works longer"}, "auth-token-ttl=300"},
	{class{weaker: func(_, is string) bool { return is == "simple" }, harm: "tokens are not signed", uniform: true}, "auth-token=simple"},
	{tuning, `cert-file key-file client-cert-file client-key-file trusted-ca-file client-crl-file auto-tls=false peer-cert-file
		peer-key-file peer-client-cert-file peer-client-key-file peer-trusted-ca-file peer-crl-file peer-auto-tls=false
		self-signed-cert-validity=1 tls-max-version`},
	{protection("anyone who can connect has full access"), "auth=false"},

	// Limits.
	{class{weaker: lessRoom, harm: "the quota is smaller or disabled"}, "quota-backend-bytes=2147483648"},
	{class{weaker: longerRetention, harm: growth}, "auto-compaction-retention=0"},
	{class{weaker: func(_, is string) bool { return is == "0" }, harm: growth}, "max-wals=5 max-snapshots=5"},
	{class{weaker: longer, harm: "the limit is higher"}, "max-concurrent-streams=4294967295 max-learners=1"},
	{requestSize, "max-request-bytes=1572864 max-txn-ops=128"},

	// Speed, logs and metrics. InForce knows the default of snapshot-count.
	{tuning, `auto-compaction-mode=periodic snapshot-count snapshot-catchup-entries=5000 backend-bbolt-freelist-type
		backend-batch-interval=0s backend-batch-limit=0 compaction-batch-limit=0 compaction-sleep-interval=0s memory-mlock=false
		bootstrap-defrag-threshold-megabytes=0 grpc-keepalive-min-time=5s grpc-keepalive-interval=2h0m0s grpc-keepalive-timeout=20s
		socket-reuse-port=false socket-reuse-address=false raft-read-timeout=5s raft-write-timeout=5s enable-grpc-gateway=true
		watch-progress-notify-interval=0s downgrade-check-time=5s warning-apply-duration=100ms warning-unary-request-duration=300ms
		logger=zap log-outputs=default log-level=info log-format=json enable-log-rotation=false log-rotation-config-json
		listen-metrics-urls metrics=basic enable-distributed-tracing=false distributed-tracing-address=localhost:4317
		distributed-tracing-service-name=etcd distributed-tracing-instance-id distributed-tracing-sampling-rate=0
		feature-gates:StopGRPCServiceOnDefrag=false feature-gates:TxnModeWriteWithSharedBuffer=true feature-gates:PriorityRequest=false
		feature-gates:SetMemberLocalAddr=false feature-gates:FastLeaseKeepAlive=true feature-gates:AllAlpha feature-gates:AllBeta`},
}

// classes and defaults map each setting in groups to its class and its default value.
var classes, defaults = func() (map[string]class, map[string]string) {
	classes := map[string]class{}
	defaults := map[string]string{}
	for _, g := range groups {
		for setting := range strings.FieldsSeq(g.settings) {
			name, value, _ := strings.Cut(setting, "=")
			classes[name] = g.class
			defaults[name] = value
		}
	}
	return classes, defaults
}()

// classOf returns the class of a setting. Changes to unknown flags, such as those of other etcd versions, are reported but
// never harmful.
func classOf(name string) (c class, known bool) {
	switch {
	case strings.HasPrefix(name, "user:"):
		return class{weaker: func(was, is string) bool { return is != cmp.Or(was, harness.NoRights) }, harm: "the user's permissions have changed"}, true
	case strings.HasPrefix(name, "role:"): // a new role does no harm until a user has it
		return class{weaker: func(was, _ string) bool { return was != "" }, harm: "the permissions of users with this role have changed"}, true
	}
	c, known = classes[name]
	if !known {
		c = free
	}
	return c, known
}

// gates are the experimental flags that became feature gates in etcd 3.6. All others lost only their prefix.
var gates = map[string]string{
	"initial-corrupt-check": "InitialCorruptCheck", "compact-hash-check-enabled": "CompactHashCheck",
	"enable-lease-checkpoint": "LeaseCheckpoint", "enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
	"stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag", "txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
	"set-member-localaddr": "SetMemberLocalAddr",
}

// currentName returns the name that a setting has in etcd 3.7.
func currentName(name string) string {
	name = strings.TrimPrefix(name, "experimental-")
	if gate, ok := gates[name]; ok {
		return "feature-gates:" + gate
	}
	return name
}

// since36 are the settings that etcd has had under these names only since 3.6.
var since36 = strings.Fields("feature-gates corrupt-check-time compact-hash-check-time max-learners peer-skip-client-san-verification")

// InForce returns the settings ("name=value") that have an effect on this version of etcd. Each version has its own defaults,
// and ignores environment variables and configuration keys that exist only in other versions. former lists the settings that
// were in effect earlier. One of those that an upgrade has made the default is kept, so that it is not reported as dropped.
func InForce(given []string, version string, former ...string) []string {
	old := strings.HasPrefix(version, "3.4.") || strings.HasPrefix(version, "3.5.")
	if strings.HasPrefix(version, "3.4.") {
		given = harness.ChangeFlags([]string{"pre-vote=false"}, given...)
	}
	return slices.DeleteFunc(slices.Clone(given), func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		switch {
		case setting == "quota-backend-bytes=0":
			return true
		case name == "snapshot-count" && slices.Contains(former, setting):
			return false
		case old:
			return slices.Contains(since36, name) || setting == "snapshot-count=100000"
		}
		return setting == "snapshot-count=10000" || (strings.HasPrefix(name, "experimental-") && !strings.HasPrefix(version, "3.6."))
	})
}
