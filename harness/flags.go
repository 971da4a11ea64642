package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// BirthFlags returns the server flags ("name=value") of an initial member, or of one that joins with the state
// "existing". peer and client are its URLs, initial is the value of --initial-cluster.
func BirthFlags(name, peer, client, initial, state, token string) []string {
	return []string{
		"name=" + name,
		"data-dir=" + DataDir,
		"listen-peer-urls=" + peer,
		"initial-advertise-peer-urls=" + peer,
		"listen-client-urls=" + client,
		"advertise-client-urls=" + client,
		"initial-cluster=" + initial,
		"initial-cluster-state=" + state,
		"initial-cluster-token=" + token,
	}
}

// ElectionTimeoutOf returns the --election-timeout of an etcd with these flags; 0 means the value is not valid.
func ElectionTimeoutOf(flags []string) time.Duration {
	timeout := ElectionTimeout
	for _, flag := range flags {
		if value, ok := strings.CutPrefix(flag, "election-timeout="); ok {
			ms, err := strconv.Atoi(value)
			if err != nil || ms <= 0 {
				return 0
			}
			timeout = time.Duration(ms) * time.Millisecond
		}
	}
	return timeout
}

// QuotaDefault is etcd's default quota in bytes.
const QuotaDefault = 2 << 30

const quotaFlag = "quota-backend-bytes"

// RaisedQuota returns a server flag with twice this size as the quota, if a database of this size would nearly fill the
// default one. "" if it would not, or if the flags set a quota already.
func RaisedQuota(flags []string, bytes int64) string {
	if bytes < QuotaDefault*9/10 || slices.ContainsFunc(flags, func(f string) bool { return strings.HasPrefix(f, quotaFlag+"=") }) {
		return ""
	}
	return fmt.Sprintf("%s=%d", quotaFlag, 2*bytes)
}

// notInFlag are the characters that a user's flag must not have.
const notInFlag = " \n\t'"

// inFlagName are the characters of a flag's name.
const inFlagName = "abcdefghijklmnopqrstuvwxyz0123456789-_"

// UserFlags is ClusterSpec.UserFlags for a cluster without TLS.
func UserFlags(args []string) ([]string, error) { return ClusterSpec{}.UserFlags(args) }

// UserFlags removes the dashes from the user's server flags, and refuses those that the drill sets itself or that have
// no effect on this cluster.
func (c ClusterSpec) UserFlags(args []string) ([]string, error) {
	var flags []string
	for _, arg := range args {
		flag := strings.TrimLeft(arg, "-")
		rest := strings.TrimLeft(flag, inFlagName)
		name := strings.TrimSuffix(flag, rest)
		// The value may be a password, so the error has only the name.
		if name == "" || (rest != "" && rest[0] != '=') || strings.ContainsAny(arg, notInFlag) {
			return nil, fmt.Errorf("etcd flag %q: pass it as --name=value, without spaces or single quotes", "--"+name)
		}
		for _, r := range refusedFlags {
			if slices.Contains(r.names, name) && (!r.plain || c.TLS == TLSFiles{}) {
				return nil, hint.Add(fmt.Errorf("etcd flag --%s %s", name, r.why), "%s", r.hint)
			}
		}
		flags = append(flags, flag)
	}
	return flags, nil
}

// refusedFlags are the server flags that a user cannot give.
var refusedFlags = []struct {
	why, hint string
	plain     bool // refused only where the cluster does not use TLS
	names     []string
}{
	{
		why: "is set by firedrill and cannot be overridden", hint: "remove the flag; use --members to change the number of members",
		names: []string{
			"name", "data-dir", "listen-client-urls", "advertise-client-urls", "listen-peer-urls", "initial-advertise-peer-urls",
			"initial-cluster", "initial-cluster-state", "initial-cluster-token", "discovery", "discovery-srv", "discovery-endpoints", "discovery-token",
		},
	},
	{
		why: "is not allowed: etcd would ignore all other flags", hint: "pass each setting in the file as a flag",
		names: []string{"config-file"},
	},
	{
		why: "is not allowed: the members would not form a cluster", hint: "remove the flag; recovery procedures set it when they need it",
		names: []string{"force-new-cluster"},
	},
	{
		why: "is not allowed: firedrill generates the certificates for TLS clusters", hint: "remove the flag",
		names: []string{
			"auto-tls", "cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "client-cert-file", "client-key-file", "client-crl-file",
			"peer-auto-tls", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file", "peer-client-cert-auth", "peer-client-cert-file", "peer-client-key-file", "peer-crl-file",
			"self-signed-cert-validity",
		},
	},
	{
		why: "has no effect here: it applies only to scenarios with TLS", hint: "remove the flag", plain: true,
		names: []string{
			"tls-min-version", "tls-max-version", "cipher-suites",
			"client-cert-allowed-hostname", "peer-cert-allowed-cn", "peer-cert-allowed-hostname", "peer-skip-client-san-verification",
		},
	},
}
