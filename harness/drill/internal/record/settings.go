package record

import (
	"encoding/json"
	"maps"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

// maskSettings removes the passwords and the values of --env from the settings. Checks compare settings, and two masks would be
// equal, so a text with a known value becomes a placeholder.
func (r *Recorder) maskSettings(ev *harness.Evidence) {
	hide := func(text string) string {
		if r.Passwords.Known(text) == text {
			return text
		}
		return withhold.Placeholder(text)
	}
	ev.EtcdArgs = replaced(ev.EtcdArgs, func(arg string) string { return settings.Hide(password.Mask(arg), r.Passwords.Known) })
	editMemberSettings(ev, func(setting string) string { return settings.Hide(password.Mask(setting), hide) })
	editExpectedSettings(ev, func(setting string) string { return settings.HideAuth(settings.Hide(setting, hide), hide) })

	for _, s := range moments(ev) {
		s.Auth = replaced(s.Auth, func(setting string) string { return settings.HideAuth(setting, hide) })
		s.Hosts = maps.Clone(s.Hosts)
		for name, host := range s.Hosts {
			host.Firewall = replaced(host.Firewall, func(rule string) string { return settings.HideComments(rule, hide) })
			s.Hosts[name] = host
		}
	}
}

// withholdSettings passes etcd's settings through the filter.
func (r *Recorder) withholdSettings(ev *harness.Evidence) {
	filter := func(setting string) string { return settings.Hide(setting, r.Output.Text) }
	editMemberSettings(ev, filter)
	editExpectedSettings(ev, filter)
}

// keepPublicSettings removes the parts of etcd's settings that may be secret: any text that a recovery has set, and free text.
func keepPublicSettings(ev *harness.Evidence) {
	before := maps.Clone(ev.Settings.Before.Members)
	editMemberSettings(ev, func(setting string) string { return settings.Hide(setting, func(string) string { return "" }) })
	for host, given := range before {
		for i, setting := range given {
			if !settings.IsFreeText(setting) {
				ev.Settings.Before.Members[host][i] = setting
			}
		}
	}
}

func moments(ev *harness.Evidence) []*harness.Settings {
	return []*harness.Settings{&ev.Settings.Before, &ev.Settings.After, &ev.Settings.Restarted}
}

// editMemberSettings replaces the settings of all members by edited copies.
func editMemberSettings(ev *harness.Evidence, edit func(string) string) {
	for _, s := range moments(ev) {
		s.Members = maps.Clone(s.Members)
		for host, given := range s.Members {
			s.Members[host] = replaced(given, edit)
		}
	}
}

// editExpectedSettings edits the values of --expect-setting, which are the parameters of check.AsSafeAsBefore.
func editExpectedSettings(ev *harness.Evidence, edit func(string) string) {
	ev.Checks = edited(ev.Checks, func(c *harness.StoredCheck) {
		var params struct{ Expected []string }
		if c.Name == "as-safe-as-before" && json.Unmarshal(c.Params, &params) == nil && len(params.Expected) > 0 {
			params.Expected = replaced(params.Expected, edit)
			c.Params, _ = json.Marshal(params) // strings can always be encoded
		}
	})
}

func replaced(list []string, replace func(string) string) []string {
	return edited(list, func(text *string) { *text = replace(*text) })
}
