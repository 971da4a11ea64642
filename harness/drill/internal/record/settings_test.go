package record

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

func TestSecretsInSettingsAreHiddenAndStillCompared(t *testing.T) {
	given := []string{"Tq4Zr8Lw2Xv6Nb1Km", "Hc7Jd3Ms9Pf5Wy2Ga", "Vb3Nq8Xs1Ld6Rw4Ez", "4938170"}
	const fromVault = "Yh5Gt1Fr9De3Sw7Aq"
	parsed := []string{"name=zorbling", "listen-client-urls=http://zorbling.qq:2379", "data-dir=/srv/qqzorb", "quota-backend-bytes=858993459200"}
	before := append(slices.Clone(parsed), "initial-cluster-token="+given[2], "peer-cert-allowed-cn=a,"+given[2], "client-cert-allowed-hostname=a,"+given[2])
	after := append(slices.Clone(parsed), "initial-cluster-token="+given[0], "backup-gpg="+given[1], "backup-pin="+given[3],
		"discovery-srv="+fromVault, "peer-cert-allowed-cn="+given[2]+",a", "client-cert-allowed-hostname=a,"+given[0])
	expected, err := check.Store(harness.Promise, check.AsSafeAsBefore{Expected: []string{"initial-cluster-token=" + given[0], "user:" + given[1]}})
	if err != nil {
		t.Fatal(err)
	}

	for name, filter := range map[string]*withhold.Filter{"a drill": withhold.ForSecrets(time.Now()), "a snapshot": withhold.New(), "--show-output": nil} {
		r := &Recorder{Output: filter}
		for _, value := range given {
			r.Passwords.LearnSecret("GIVEN", value)
		}
		r.Begin(harness.Evidence{})
		r.SetSettingsBefore(harness.Settings{Members: map[string][]string{"m1": before}, Auth: []string{}})
		r.SetSettingsAfter(harness.Settings{
			Members: map[string][]string{"m1": after},
			Auth:    []string{"user:" + given[1] + "=root"},
			Hosts:   map[string]harness.HostSettings{"m1": {Firewall: []string{`ip filter INPUT: accept comment "` + given[0] + `"`}}},
		})
		r.LearnOwnWords()
		r.Finish(nil, harness.MachineRecord{}, []harness.StoredCheck{expected})
		ev, secrets := r.Evidence(), given
		if filter != nil {
			ev, secrets = r.Withhold(ev), append(slices.Clone(given), fromVault)
		}

		text, _ := json.Marshal(ev)
		for _, secret := range secrets {
			if strings.Contains(string(text)+filter.Text(r.Passwords.Known(secret)), secret) {
				t.Errorf("%s: got %s in the evidence or the output, want a placeholder", name, secret)
			}
		}
		if got := ev.Settings.After.Members["m1"][:len(parsed)]; !slices.Equal(got, parsed) {
			t.Errorf("%s: got %q, want %q", name, got, parsed)
		}

		loaded, err := check.Load(ev.Checks[0])
		if err != nil {
			t.Fatal(err)
		}
		changes := settings.Compare(ev.Settings, loaded.(check.AsSafeAsBefore).Expected)
		isExpectedToken := func(c harness.Change) bool { return c.Setting == "initial-cluster-token" && c.Expected }
		harmful := settings.Harmful(changes)
		if len(changes) != 6 || len(harmful) != 1 || harmful[0].Setting != "client-cert-allowed-hostname" || !slices.ContainsFunc(changes, isExpectedToken) {
			t.Errorf("%s: got %+v, want six changes, with the expected token, and harm only from the other hostname", name, changes)
		}
	}
}
