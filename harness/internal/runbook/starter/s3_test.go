package starter_test

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
)

// actionOf returns the IAM action that a request needs, or "" for any but these four. See "Required permissions for Amazon S3 API
// operations" in S3's user guide.
func actionOf(r *http.Request) string {
	query := strings.Join(slices.Sorted(maps.Keys(r.URL.Query())), "&")
	switch request := r.Method + " " + query; {
	case r.Header.Get("X-Amz-Copy-Source") != "":
		return ""
	case r.Method == http.MethodGet && r.URL.Query().Has("list-type"):
		return "ListBucket"
	case request == "GET ", request == "HEAD ":
		return "GetObject"
	case request == "PUT ", request == "POST uploads", request == "PUT partNumber&uploadId", request == "POST uploadId":
		return "PutObject"
	case request == "DELETE ":
		return "DeleteObject"
	}
	return ""
}

// inBucket runs commands after the job's functions, with the real aws. Its bucket allows only these actions.
func inBucket(t *testing.T, actions, commands string) string {
	t.Helper()
	needs.Declare(t, needs.CPU)
	const aws = "/usr/bin/aws" // Debian's is version 2, which asks for more than version 1
	if _, err := exec.LookPath(aws); err != nil {
		t.Skip("awscli is missing: install that package")
	}
	bucket, err := s3server.New(t.TempDir(), "backups")
	if err != nil {
		t.Fatal(err)
	}
	defer bucket.Close()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if slices.Contains(strings.Fields(actions), actionOf(r)) {
			bucket.AnyCredentialsHandler().ServeHTTP(w, r)
		} else {
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		}
	}))
	defer server.Close()

	return bash(t, t.TempDir(), jobFunctions(t)+`
		aws() {
			env -i LANG=C.UTF-8 HOME="$PWD" AWS_CONFIG_FILE=`+os.DevNull+` AWS_EC2_METADATA_DISABLED=true AWS_DEFAULT_REGION=us-east-1 \
				AWS_ACCESS_KEY_ID=dummy AWS_SECRET_ACCESS_KEY=dummy `+aws+` "$@"
		}
		destination=s3://backups/prod s3_endpoint=`+server.URL+` cluster_id=`+production+` stamp=20300103T000000Z db_revision=5 keep=1 keep_days=1
		name() { echo "etcd-2030010$1T000000Z-$cluster_id-m1.tar.age"; }
		print_archive() { head -c 9M /dev/zero; }
		`+commands)
}

func TestTheJobNeedsOnlyFourActionsInS3(t *testing.T) {
	got := inBucket(t, "ListBucket GetObject PutObject DeleteObject", `
		mkdir old; touch "old/$(name 1)" "old/$(name 2)"; run_s3 cp --quiet --recursive old "$destination/"
		publish "$(name 3)"; prune "$(name 3)"
		try_destination beginning
		(print_archive() { head -c 9M /dev/zero; false; }; publish "$(name 4)") || echo "it broke off"
		echo left:; run_s3 ls "$destination/"`)
	g := NewWithT(t)
	log, left, _ := strings.Cut(got, "left:\n")
	g.Expect(log).To(And(ContainSubstring("Removed 1 "), HaveSuffix("it broke off\n")))
	g.Expect(left).To(MatchRegexp(`^.*\.history\n.* etcd-20300102T.*\n.* 9437184 etcd-20300103T.*\n$`))
}

func TestTheJobCanLeaveDeletionToTheBucket(t *testing.T) {
	got := inBucket(t, "ListBucket GetObject PutObject", `
		print_archive() { echo small; }
		(try_destination beginning) || true
		keep=all; try_destination beginning; echo accepted`)
	NewWithT(t).Expect(got).To(And(ContainSubstring("allow that, or set keep=all"), HaveSuffix("accepted\n")))
}
