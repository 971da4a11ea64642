package preview

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview/etcdhelp"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkConfiguration lets the drill's etcd check the configuration of each member.
func (r *review) checkConfiguration(ctx context.Context) {
	if r.etcd.Err != nil || r.images.EtcdWithConfig == nil || slices.Contains(layout.Builtins, r.cluster.Name) {
		return
	}
	w := reports.PlanWarning{Kind: "cluster-config", Problem: "the cluster cannot start, because etcd " + r.etcd.Version + " rejects its configuration:"}
	w.Hint = "correct the file, and compare it with the one on your nodes"

	for _, m := range r.cluster.Members {
		refusals, err := refusalsOf(ctx, r.images.EtcdWithConfig, m)
		if err != nil {
			r.unchecked("etcd's configuration: %v", err)
		}
		for _, refused := range refusals {
			r.warn(w, password.Mask(refused.Reason), placeOfRefusal(m, refused))
		}
	}
}

func refusalsOf(ctx context.Context, parser etcdhelp.Parser, m layout.Member) ([]etcdhelp.Refusal, error) {
	if m.ConfigKeys == nil {
		return parser.CheckValues(ctx, asKeys(m.Flags))
	}
	ofTypes, err := parser.CheckTypes(ctx, m.ConfigKeys)
	if err != nil {
		return ofTypes, err
	}
	ofValues, err := parser.CheckValues(ctx, m.ConfigKeys)
	return append(ofTypes, ofValues...), err
}

// asKeys returns flags, given as "name=value", as the keys of a configuration file.
func asKeys(flags []string) map[string]any {
	keys := map[string]any{}
	for _, flag := range flags {
		name, value, _ := strings.Cut(flag, "=")
		if number, err := strconv.Atoi(value); err == nil {
			keys[name] = number
		} else if value != "" {
			keys[name] = value
		}
	}
	return keys
}

// placeOfRefusal returns the file and line of a setting that etcd rejected. If that is unknown, it returns the member's last
// settings file.
func placeOfRefusal(m layout.Member, refused etcdhelp.Refusal) string {
	for _, s := range m.Settings {
		if s.Name == refused.Key || strings.HasPrefix(refused.Reason, s.Word+" ") {
			return s.Place
		}
	}
	return shellscan.Last(m.Sources)
}
