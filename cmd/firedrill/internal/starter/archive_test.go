package starter

import "testing"

// storedArchives defines `saved DAY CLUSTER HOST`, which creates an archive, and `at` with the same arguments, which prints its path.
const storedArchives = `prepare_jobs; mkdir store
	at() { echo "store/etcd-2030010$1T000000Z-${2:+00000000000000$2-}$3.tar.age"; }
	saved() { touch "$(at "$@")"; }
	saved 1 a1 m1; saved 3 a1 m1`

func TestRestoreShowsTheArchivesOfAnotherCluster(t *testing.T) {
	const restore = `; warn_of_other_clusters "$(at 3 a1 m1)"`
	expectCalls(t, generate(t, "systemd", "data-lost"), storedArchives, map[string]string{
		"saved 4 a1 m2" + restore:                "^$",
		"saved 0 b1 m1" + restore:                "^$", // the cluster before the last recovery
		"saved 4 b1 m1; saved 5 b1 m2" + restore: `^WARNING: The cluster 0+b1 has .* up to etcd-20300105T\S+-m2.tar.age[^\n]*\n$`,
		"saved 2 b1 m1" + restore:                "^WARNING: The cluster 0+b1", // the named one may be the copy's
		"rm -r store" + restore + "; echo on":    "^Cannot list store/.*\non\n$",

		`warn_of_other_clusters "$(at 2 '' m1)"`: "^WARNING: The cluster 0+a1",
		"warn_of_other_clusters store/ours.db":   "^$",
	})
}

func TestAnEmptyHostGetsTheFilesOfTheSameCluster(t *testing.T) {
	const choose = `; choose_archive m2 "$(at 3 a1 m1)"; echo "$archive"`
	expectCalls(t, generate(t, "systemd", "data-lost"), storedArchives, map[string]string{
		"saved 2 a1 m2; saved 3 b1 m2" + choose: "store/etcd-20300102T000000Z-0+a1-m2.tar.age\n$",
		"saved 3 '' m2" + choose:                "^WARNING: .* another cluster .*store/etcd-20300103T000000Z-m2.tar.age\n$",
		"saved 3 a1 other-m2" + choose:          "has no etcd.*exit status 1",
	})
}
