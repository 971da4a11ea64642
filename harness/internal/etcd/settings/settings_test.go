package settings

import (
	"flag"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
)

// A new etcd with a flag or a feature gate that flags.go lacks fails here. Read what it does, and add it to a group.
func TestEveryFlagOfTheLinkedEtcdIsClassified(t *testing.T) {
	etcd := map[string]string{}
	embedded.ServerFlags().VisitAll(func(f *flag.Flag) { etcd[f.Name] = f.DefValue })
	delete(etcd, "feature-gates")
	listed := regexp.MustCompile(`(\w+)=true\|false \(\w+ - default=(\w+)\)`).FindAllStringSubmatch(embedded.ServerFlags().Lookup("feature-gates").Usage, -1)
	if len(listed) < len(gates) {
		t.Fatalf("etcd's help lists only the feature gates %q", listed)
	}
	for _, gate := range listed {
		etcd["feature-gates:"+gate[1]] = gate[2]
	}
	// etcd replaces a zero by these after it has parsed its flags.
	etcd["quota-backend-bytes"] = fmt.Sprint(harness.QuotaDefault)
	for name, value := range etcd {
		if _, known := classOf(name); !known {
			t.Errorf("%s is not classified", name)
		}
		if ours := defaults[name]; ours != "" && value != "" && !same(ours, value) {
			t.Errorf("%s has the default %q, and in etcd %q", name, ours, value)
		}
	}
}

const harmless, unchanged = "harmless", "unchanged"

// judge returns the harm of the first change.
func judge(r harness.SettingsRecord, expected ...string) string {
	switch changes := Compare(r, expected); {
	case len(changes) == 0:
		return unchanged
	case len(Harmful(changes)) == 0:
		return harmless
	default:
		return changes[0].Harm
	}
}

// cluster returns the settings of m1, m2 and so on.
func cluster(members ...string) harness.Settings {
	s := harness.Settings{Members: map[string][]string{}}
	for i, settings := range members {
		s.Members[harness.HostName(i+1)] = append(strings.Fields(settings), "name="+harness.HostName(i+1))
	}
	return s
}

func TestChangesOfOneMember(t *testing.T) {
	for _, c := range [][3]string{
		{"", "unsafe-no-fsync=1", "power failure"},
		{"unsafe-no-fsync=true", "", harmless},
		{"", "unsafe-no-fsync=false", unchanged},
		{"client-cert-auth=true", "", "no longer authenticated"},
		{"peer-client-cert-auth=true", "peer-client-cert-auth=false", "no longer authenticated"},
		{"trusted-ca-file=/a", "trusted-ca-file=", "dropped"},
		{"cert-file=/a", "cert-file=/b", harmless},
		{"tls-min-version=TLS1.3", "tls-min-version=TLS1.2", "older versions"},
		{"peer-cert-allowed-cn=a,b", "peer-cert-allowed-cn=b,a", unchanged},
		{"peer-cert-allowed-cn=a,b", "peer-cert-allowed-cn=a", harmless},
		{"peer-cert-allowed-cn=a", "peer-cert-allowed-cn=a,b", "more clients or peers"},
		{"", "cors=https://a", harmless},
		{"listen-client-urls=https://a:1", "listen-client-urls=https://a:1,http://127.0.0.1:2", "without TLS"},
		{"listen-client-urls=https://a:1", "listen-client-urls=https://a:1 listen-client-http-urls=http://a:2", "without TLS"},
		{"listen-client-urls=https://a:1,http://localhost:2", "listen-client-urls=https://a:1,http://0.0.0.0:2", "without TLS"},
		{"listen-client-urls=https://a:1,http://localhost:2", "listen-client-urls=https://b:1,http://127.0.0.1:2", harmless},
		{"listen-client-urls=http://a:1", "listen-client-urls=http://a:1,http://127.0.0.1:1", harmless},
		{"corrupt-check-time=5m", "corrupt-check-time=300000000000", unchanged},
		{"corrupt-check-time=5m", "corrupt-check-time=24h", "corrupt member"},
		{"corrupt-check-time=5m", "corrupt-check-time=0", "corrupt member"},
		{"", "corrupt-check-time=5m", harmless},
		{"experimental-initial-corrupt-check=true", "feature-gates=InitialCorruptCheck=true", unchanged},
		{"experimental-corrupt-check-time=5m", "corrupt-check-time=5m", unchanged},
		{"feature-gates=InitialCorruptCheck=true,CompactHashCheck=true", "feature-gates=CompactHashCheck=true", "corrupt member"},
		{"", "quota-backend-bytes=8589934592", harmless},
		{"", "quota-backend-bytes=1000000", "quota"},
		{"", "quota-backend-bytes=-1", "quota"},
		{"", "quota-backend-bytes=9223372036854775807", "quota"},
		{"quota-backend-bytes=8589934592", "quota-backend-bytes=0", "quota"},
		{"quota-backend-bytes=1000000", "", "dropped"},
		{"quota-backend-bytes=2147483648", "", unchanged},
		{"", "auto-compaction-retention=1h", harmless},
		{"auto-compaction-retention=8", "auto-compaction-retention=30m", harmless},
		{"auto-compaction-retention=30m", "auto-compaction-retention=8", "fills up"},
		{"auto-compaction-retention=1h", "auto-compaction-retention=0", "fills up"},
		{"", "max-wals=0", "fills up"},
		{"listen-metrics-urls=http://a:1", "", "dropped"},
		{"", "log-level=debug", harmless},
		{"unsupported-arch=arm", "", harmless},
		{"auto-compaction-retention=8h", "auto-compaction-retention=8h auto-compaction-mode=revision", "a different unit"},
		{"", "auto-compaction-retention=1000 auto-compaction-mode=revision", harmless},
		{"data-dir=/a wal-dir=/w initial-cluster=m1=x", "data-dir=/b initial-cluster-state=existing force-new-cluster=true", harmless},
	} {
		if got := judge(harness.SettingsRecord{Before: cluster(c[0]), After: cluster(c[1])}); !strings.Contains(got, c[2]) {
			t.Errorf("from %q to %q: %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestForceNewClusterIsLeftOnALoneMember(t *testing.T) {
	plain, forced := []string{"name=m1"}, []string{"name=m1", "force-new-cluster=true"}
	type members = map[string][]string
	for name, c := range map[string]struct {
		after, restarted members
		want             string
	}{
		"left":                          {members{"m1": forced}, members{"m1": forced}, "remove the members"},
		"added to the file later":       {members{"m1": plain}, members{"m1": forced}, "remove the members"},
		"removed from the file only":    {members{"m1": forced}, members{"m1": plain}, harmless},
		"a restart shows it among more": {members{"m1": forced, "m2": plain}, members{"m1": forced, "m2": plain}, harmless},
	} {
		r := harness.SettingsRecord{
			Before: harness.Settings{Members: members{"m1": plain}}, After: harness.Settings{Members: c.after}, Restarted: harness.Settings{Members: c.restarted},
		}
		if got := judge(r); !strings.Contains(got, c.want) || judge(r, "force-new-cluster") != harmless {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestOnlySettingsOfItsVersionAreInForce(t *testing.T) {
	given := strings.Fields("experimental-corrupt-check-time=1h corrupt-check-time=2h snapshot-count=10000 quota-backend-bytes=0")
	for version, want := range map[string]string{
		"3.4.23": "pre-vote=false experimental-corrupt-check-time=1h snapshot-count=10000",
		"3.5.36": "experimental-corrupt-check-time=1h snapshot-count=10000",
		"3.6.17": "experimental-corrupt-check-time=1h corrupt-check-time=2h",
		"3.7.3":  "corrupt-check-time=2h",
	} {
		if got := strings.Join(InForce(given, version), " "); got != want {
			t.Errorf("%s: got %q, want %q", version, got, want)
		}
	}
}

func TestChangesOfUsersAndRoles(t *testing.T) {
	const before = "auth=true user:app=app role:app=read:a"
	for after, want := range map[string]string{
		before: unchanged,
		before + " user:guest=(none) role:spare=write:a": harmless,
		before + " user:rescue=root":                     "user's permissions",
		"auth=true user:app=app,root role:app=read:a":    "user's permissions",
		"auth=true user:app=app role:app=readwrite:a":    "permissions of users with this role",
		"auth=true role:app=read:a":                      "dropped",
		"user:app=app role:app=read:a":                   "anyone",
	} {
		r := harness.SettingsRecord{Before: harness.Settings{Auth: strings.Fields(before)}, After: harness.Settings{Auth: strings.Fields(after)}}
		if got := judge(r); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", after, got, want)
		}
	}
}

func TestMembersMustAgreeOnTimeouts(t *testing.T) {
	const slow = "election-timeout=5000"
	for _, c := range []struct {
		before, after harness.Settings
		want          string
	}{
		{cluster("", ""), cluster(slow, slow), harmless},
		{cluster("", ""), cluster("", slow), "differs on m1"},
		{cluster("", slow), cluster("", "election-timeout=4000"), harmless}, // they did not agree before either
	} {
		if got := judge(harness.SettingsRecord{Before: c.before, After: c.after}); !strings.Contains(got, c.want) {
			t.Errorf("from %v to %v: %s, want %s", c.before, c.after, got, c.want)
		}
	}
}

func TestANewHostIsComparedWithTheOneThatLeft(t *testing.T) {
	r := harness.SettingsRecord{Before: cluster("", "metrics=extensive listen-peer-urls=http://b:1"), After: cluster("", "", "listen-peer-urls=http://c:1")}
	delete(r.After.Members, "m2")
	if got, want := fmt.Sprint(Compare(r, nil)), "[{metrics [m3] extensive  the setting was dropped false}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMembersWithTheSameChangeShareAnEntry(t *testing.T) {
	after := cluster("data-dir=/a pre-vote=false", "pre-vote=false")
	changes := Compare(harness.SettingsRecord{Before: cluster("", ""), After: after, Restarted: after}, nil)
	if len(changes) != 2 || changes[0].Setting != "pre-vote" || len(changes[0].Members) != 2 || len(changes[1].Members) != 1 {
		t.Errorf("got %+v", changes)
	}
}

func TestExpectedChangesDoNoHarm(t *testing.T) {
	const gate = "feature-gates=InitialCorruptCheck=true"
	for _, c := range [][4]string{
		{"", "max-wals=0", "max-wals", harmless},
		{"", "max-wals=0", "--max-wals=0", harmless},
		{"", "max-wals=0", "max-wals=1", "fills up"},
		{"", "max-wals=0", "max-snapshots", "fills up"},
		{"max-wals=9", "", "max-wals=", harmless},
		{"max-wals=9", "max-wals=0", "max-wals=", "fills up"},
		{gate, "", "feature-gates=InitialCorruptCheck=false", harmless},
		{gate, "", "experimental-initial-corrupt-check", harmless},
	} {
		if got := judge(harness.SettingsRecord{Before: cluster(c[0]), After: cluster(c[1])}, c[2]); Validate(c[2]) != nil || !strings.Contains(got, c[3]) {
			t.Errorf("from %q to %q, with %q expected: %s, want %s", c[0], c[1], c[2], got, c[3])
		}
	}
	for _, unknown := range []string{"", "quota=1", "feature-gates", "feature-gates=Typo=true"} {
		if Validate(unknown) == nil {
			t.Errorf("%q is accepted", unknown)
		}
	}
}
