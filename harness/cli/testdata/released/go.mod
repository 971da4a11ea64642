// This file keeps the directory out of the zip that `go install` downloads, because Go omits nested modules.
module github.com/etcd-firedrill/firedrill/harness/cli/testdata/released
