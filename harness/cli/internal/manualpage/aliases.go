package manualpage

import (
	"maps"
	"slices"
	"strings"
)

// address is the topic of a page, and the anchor of one of its headings. The anchor is "" for the whole page.
type address struct{ page, anchor string }

// aliases are short names for sections: those that firedrill prints or writes into files, and those that a user would guess.
var aliases = map[string]address{
	"alerts":                 {"plan", "get-an-alert-when-ready-ends"},
	"backup-formats":         {"backup-details", "backup-formats"},
	"backup-jobs":            {"backup-details", "backup-jobs"},
	"cluster-diff":           {"cluster-directory", "cluster-diff"},
	"describe-your-cluster":  {"your-cluster", "describe-your-cluster"},
	"differences":            {"plan", "resolve-differences-from-production"},
	"disasters":              {"faults", "what-a-disaster-leaves-on-the-hosts"},
	"drill-your-own-cluster": {"start", "drill-your-own-cluster"},
	"exit-codes":             {"evidence", "exit-codes"},
	"get-deleted-keys-back":  {"in-an-outage", "get-deleted-keys-back"},
	"host-commands":          {"runbooks", "runbooks-that-call-firedrill"},
	"import-your-cluster":    {"your-cluster", "import-your-cluster"},
	"install":                {"start", "install"},
	"install-the-backup-job": {"your-backups", "install-the-backup-job"},
	"lacks":                  {"runbooks", "missing-dependencies"},
	"mac":                    {"start", "in-a-container-and-on-a-mac"},
	"offline":                {"start", "offline-or-behind-a-proxy"},
	"overview":               {"start", "how-a-drill-works"},
	"packages":               {"start", "packages"},
	"read-a-result":          {"results", "read-a-result"},
	"rehearse-a-backup":      {"your-backups", "rehearse-a-backup"},
	"replace-lost-hosts":     {"choose-a-disaster", "choose-what-replaces-a-lost-host"},
	"run-in-ci":              {"plan", "run-drills-in-ci"},
	"run-on-kubernetes":      {"kubernetes", "run-firedrill-as-a-kubernetes-job"},
	"safety":                 {"evidence", "as-safe-as-before"},
	"search-for-failures":    {"etcd-itself", "search-for-failures"},
	"stores":                 {"backup-details", "backups-in-s3-and-other-stores"},
	"test-a-runbook":         {"your-runbooks", "test-a-runbook"},
	"test-your-backup-job":   {"your-backups", "test-your-backup-job"},
	"test-your-plan":         {"plan", "test-your-plan"},
	"troubleshooting":        {"results", "troubleshooting"},
}

// Aliases returns the short names of sections, in alphabetical order.
func Aliases() []string { return slices.Sorted(maps.Keys(aliases)) }

func (a address) fullName() string { return strings.TrimSpace(a.page + " " + a.anchor) }

// topic returns the alias of a section if it has one, and else the full name.
func (a address) topic() string {
	for _, alias := range Aliases() {
		if a.anchor != "" && aliases[alias] == a {
			return alias
		}
	}
	return a.fullName()
}
