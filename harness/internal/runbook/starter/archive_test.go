package starter_test

import "testing"

// storedArchives defines `saved DAY CLUSTER HOST [REVISION]`, which creates an archive, and `at`, which prints its path.
const storedArchives = `prepare_jobs; mkdir store
	at() { echo "store/etcd-2030010$1T000000Z-${4:+r$4-}${2:+00000000000000$2-}$3.tar.age"; }
	saved() { touch "$(at "$@")"; }
	saved 1 a1 m1; saved 3 a1 m1`

func TestRestoreShowsTheArchivesOfAnotherCluster(t *testing.T) {
	const prepare = atDestination + `; has m1 stopped revision=; snapshot=file; restore() { confirm_newer_copies "$(at "$@")" 500; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"saved 2 a1 m2; restore 3 a1 m1":                "^$",
		"saved 0 b1 m1; restore 3 a1 m1":                "^$", // the cluster before the last recovery
		"saved 4 b1 m1; saved 5 b1 m2; restore 3 a1 m1": `^WARNING: The cluster 0+b1 has .* up to etcd-20300105T\S+-m2.tar.age.*asked for older\n$`,
		"saved 2 b1 m1; restore 3 a1 m1":                "^WARNING: The cluster 0+b1[^\n]*\n$", // the named one may be the copy's
		"rm -r store; restore 3 a1 m1; echo on":         "none was compared.\non\n$",
		"restore 2 '' m1":                               "^WARNING: The cluster 0+a1",
	})
}

func TestAnEmptyHostGetsTheFilesOfTheSameCluster(t *testing.T) {
	const choose = `; named_archive=$(at 3 a1 m1); find_archive_of m2 || refuse_without_archive m2; echo "$archive"`
	expectCalls(t, generate(t, "systemd", "data-lost"), storedArchives, map[string]string{
		"saved 2 a1 m2; saved 3 b1 m2" + choose: "store/etcd-20300102T000000Z-0+a1-m2.tar.age\n$",
		"saved 3 '' m2" + choose:                "^WARNING: .* different cluster .*store/etcd-20300103T000000Z-m2.tar.age\n$",
		"saved 3 a1 m2; touch store/etcd-20300103T000100Z-00000000000000a1-m{1,2}.tar.age" + choose: "T000000Z-0+a1-m2.tar.age\n$",

		"saved 2 a1 m2 7; saved 4 a1 m2 9" + choose:                "^store/etcd-20300102T[^\n]*\n$",
		"saved 0 a1 m2 7; saved 2 a1 m1 8; saved 4 a1 m2" + choose: "^WARNING: .* several backups away",

		"saved 3 a1 other-m2" + choose: "has no etcd.*exit status 1",
	})
}

// atDestination puts the directory of storedArchives into the settings of m1's job, and lets that host report.
const atDestination = storedArchives + `
	try_step() { :; }; backup_setting() { :; }
	has m1 serving revision=9 cluster=a1 "destination=$PWD/store"`

func TestAnEmptyHostGetsItsNewestArchive(t *testing.T) {
	const choose = `; named_archive=''; find_archive_of m2 || refuse_without_archive m2; echo "$archive"`
	expectCalls(t, generate(t, "systemd", "member-lost"), atDestination, map[string]string{
		"saved 1 a1 m2; saved 2 a1 m2; saved 3 b1 m2" + choose:                  `^/\S+/store/etcd-20300102T000000Z-0+a1-m2.tar.age\n$`,
		"saved 2 b1 m2" + choose:                                                "^WARNING: .* different cluster than m1.*-0+b1-m2.tar.age\n$",
		`saved 1 a1 m2; seen[m1,archives]=$(basename "$(at 2 a1 m2)")` + choose: `^m1:/\S+/etcd-20300102T`,
		":" + choose:                     "store/ has no etcd.*--archive FILE.*exit status 1",
		"seen[m1,destination]=" + choose: "name no destination.*exit status 1",
	})
}

func TestOnlyADifferentArchiveReplacesInstalledFiles(t *testing.T) {
	const (
		prepare = atDestination + `; saved 2 a1 m2; targets=(m2) named_archive=''; newest_name=$(basename "$(at 2 a1 m2)")`
		find    = `; find_empty_hosts; echo "[${empty[*]}]"`
	)
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"has m2 stopped lacks=files; has m3 stopped lacks=files" + find: `^\[m2]`,
		"has m2 stopped lacks=files; predecessor[m2]=m9" + find:         `^\[]`,
		"has m2 stopped" + find:                             `^\[]`,
		"has m2 stopped record_archive=$newest_name" + find: `^\[]`,
		"has m2 no-answer record_archive=earlier" + find:    `^\[m2]`,
		"has m2 serving record_archive=earlier" + find:      `^\[]`,
	})
}

func TestANewerCopyNeedsItsOwnWord(t *testing.T) {
	const (
		prepare = atDestination + `; has m1 stopped revision=
			ask() { confirm_newer_copies "${1:-snap}" 500; }
			restore() { snapshot=file; ask "$(at "$@")"; }
			backup_has() { backups_use_age=yes; saved 4 a1 m1 "$1"; }`
		asks = ".*asked for older\n$"
	)
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"has m1 stopped kept=before-1 kept_revision=501; ask":              "--undo m1:before-1" + asks,
		"has m1 stopped kept=before-1 kept_revision=500; ask":              "^$",
		"has m1 stopped copy=/data/copy.db copy_revision=501; ask":         "restore.sh m1:/data/copy.db" + asks,
		"left_out=(m2); seen[m2,state]=stopped seen[m2,revision]=501; ask": "m2 is left out" + asks,

		"restore 3 a1 m1":                 "^$",
		"restore 1 a1 m1":                 "20300103T.* is a later backup" + asks,
		"saved 4 a1 m2; restore 3 a1 m1":  "20300104T" + asks,
		"rolls_back=yes; restore 1 a1 m1": asks, // no host has data, so nothing else was asked

		"rolls_back=yes asked_revision=586; restore 1 a1 m1": "^$",

		"touch store/etcd-20300103T000001Z-00000000000000a1-m1.tar.age; restore 3 a1 m1": asks,
		"touch store/etcd-20300103T000001Z-00000000000000b1-m2.tar.age; restore 3 a1 m1": asks,

		"backup_has 501; ask": "20300104T.* has revision 501" + asks,
		"backup_has 500; ask": "^$",
	})
}
