package manualpage

import (
	"maps"
	"slices"
	"strings"
)

// address is the topic of a page, and the anchor of one of its headings. The anchor is "" for the whole page.
type address struct{ page, anchor string }

// aliases are short names for sections. They are released, and appear in messages and in users' files, so none may be removed.
var aliases = map[string]address{
	"add-complications":            {"choose-a-disaster", "add-complications"},
	"add-missing-programs":         {"your-runbooks", "add-missing-programs"},
	"alerts":                       {"plan", "get-an-alert-when-ready-ends"},
	"backup-choice":                {"backup-details", "how-a-rehearsal-chooses-its-backup"},
	"backup-formats":               {"backup-details", "backup-formats"},
	"backup-jobs":                  {"backup-details", "backup-jobs"},
	"check-your-application":       {"docker-and-applications", "check-your-application"},
	"cluster-age":                  {"hosts", "the-age-of-a-drills-cluster"},
	"cluster-diff":                 {"cluster-directory", "cluster-diff"},
	"describe-your-cluster":        {"your-cluster", "describe-your-cluster"},
	"differences":                  {"plan", "resolve-differences-from-production"},
	"disasters":                    {"faults", "what-a-disaster-leaves-on-the-hosts"},
	"drill-etcd-in-docker":         {"docker-and-applications", "drill-etcd-in-docker"},
	"drill-kubernetes-nodes":       {"kubernetes", "runbooks-with-kubectl-and-kubeadm"},
	"drill-your-own-cluster":       {"start", "drill-your-own-cluster"},
	"exit-codes":                   {"evidence", "exit-codes"},
	"follow-a-weekly-routine":      {"plan", ""},
	"host-commands":                {"runbooks", "runbooks-that-call-firedrill"},
	"import-your-cluster":          {"your-cluster", "import-your-cluster"},
	"install":                      {"start", "install"},
	"install-the-backup-job":       {"your-backups", "install-the-backup-job"},
	"interrupt-a-recovery":         {"choose-a-disaster", "interrupt-a-recovery"},
	"lacks":                        {"runbooks", "missing-dependencies"},
	"mac":                          {"start", "in-a-container-and-on-a-mac"},
	"markdown-pages":               {"runbooks", "markdown-runbooks"},
	"overview":                     {"start", "how-a-drill-works"},
	"packages":                     {"start", "packages"},
	"preview-a-drill":              {"your-runbooks", "preview-a-drill"},
	"read-a-result":                {"results", "read-a-result"},
	"recover-with-the-starters":    {"in-an-outage", ""},
	"rehearse-a-backup":            {"your-backups", "rehearse-a-backup"},
	"rehearse-a-kubernetes-backup": {"kubernetes", "check-that-kubernetes-can-read-a-backup"},
	"replace-lost-hosts":           {"choose-a-disaster", "choose-what-replaces-a-lost-host"},
	"restore-requirements":         {"backup-details", "what-else-a-restore-needs"},
	"restore-under-kubernetes":     {"kubernetes", "restore-etcd-under-a-running-kubernetes"},
	"run-in-ci":                    {"plan", "run-drills-in-ci"},
	"run-on-kubernetes":            {"kubernetes", "run-firedrill-as-a-kubernetes-job"},
	"safety":                       {"evidence", "as-safe-as-before"},
	"search-for-failures":          {"etcd-itself", "search-for-failures"},
	"stores":                       {"backup-details", "backups-in-s3-and-other-stores"},
	"test-a-backup-cronjob":        {"kubernetes", "test-a-backup-cronjob"},
	"test-a-markdown-page":         {"your-runbooks", "test-a-markdown-runbook"},
	"test-a-runbook":               {"your-runbooks", "test-a-runbook"},
	"test-your-backup-job":         {"your-backups", "test-your-backup-job"},
	"test-your-plan":               {"plan", "test-your-plan"},
	"troubleshooting":              {"results", "troubleshooting"},
	"try-another-etcd":             {"etcd-itself", "try-another-version-of-etcd"},
	"use-pods-as-hosts":            {"kubernetes", "use-pods-as-hosts"},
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
