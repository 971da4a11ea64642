package starter_test

import "testing"

// installation asks the questions that precede the installation of an archive's files.
const installation = rollback + `
	rolls_back='' named_archive=''; fetch_host_files() { :; }; claim() { :; }; choose_scheduled_hosts() { :; }; compare_with_backups() { :; }
	words() { review_empty_hosts 2>&1 | sed -n 's/^asked for //p' | xargs; }`

func TestALossIsConfirmedBeforeFilesAreInstalled(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), installation, map[string]string{
		"all stopped lacks=a.crt; words":                                        "^yes\n$",
		"all stopped lacks=a.crt revision=586; words":                           "^anyway discard yes\n$",
		"all stopped lacks=a.crt bytes=9 has_log=yes; words":                    "^anyway yes\n$",
		"all stopped lacks=a.crt revision=9 kept=b kept_revision=501; words":    "^anyway older yes\n$",
		"all stopped lacks=a.crt revision=586; review_empty_hosts":              "^WARNING: m1 has data, and lacks a.crt",
		"all serving revision=586; has m3 stopped lacks=a; rolls_back=y; words": "^discard yes\n$",
	})
}

func TestAReplacementConfirmsALossBeforeFilesAreInstalled(t *testing.T) {
	const prepare = installation + `; all serving revision=500; targets=(m3)
		require_cluster_to_join() { contact=m1 others=(m1 m2) joining=(m3); }`
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"has m3 stopped lacks=a.crt; words":              "^yes\n$",
		"has m3 stopped lacks=a.crt revision=586; words": "^anyway discard yes\n$",
	})
}

func TestAHostWithDataIsAdvisedToCorrectItsFiles(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), installation+`; show_logs() { echo "logs of $*"; }`, map[string]string{
		"has m1 stopped lacks=a.crt; has m2 stopped lacks=a.crt revision=9; show_evidence": "^logs of m2\n$",

		"has m1 stopped lacks=a.crt revision=9; describe_lack m1":               "^has data, but lacks a.crt. Put [^\n]*start etcd.\n$",
		"all serving revision=9; has m3 stopped lacks=a.crt revision=9; advise": "If it cannot be started there",
	})
}

func TestAnArchiveThatAppliesToNoHostIsRefused(t *testing.T) {
	const prepare = installation + `; chosen_archive=store/etcd-20300101T000000Z-m1.tar.age; all stopped`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"set_up_empty_hosts": "--archive applies to no host.*exit status 1$",
		"has m1 stopped record_archive=${chosen_archive#*/}; set_up_empty_hosts": "^$",
		"has m2 serving record_unfinished=test; set_up_empty_hosts":              "^$",
	})
}
