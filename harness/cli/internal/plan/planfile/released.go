package planfile

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// The files of the releases up to 2a8ddb1 have no stamp. This file recognizes them. It needs no entry for a later release.

// releasedSchemas are the checksums of the schemas of 8eb1ec5, 34ccbfc and 2a8ddb1.
var releasedSchemas = []string{"77bf2cb72983bc4e", "10b5793b0b8f1bfc", "eba39f43ffcb78d9"}

// releasedWorkflows are the checksums of example/github.yml from b4bb7dd to 2a8ddb1.
var releasedWorkflows = []string{"2aeafda10fae0984", "fbca5b604729737f", "794f24000874b39a", "d120fd4987a09133", "de39d4fdb7a33e9c"}

// workflowSettings match the parts that workflowFor fills in.
var workflowSettings = []*lazyregexp.Regexp{
	lazyregexp.New(`(?m)^name: .*`),
	lazyregexp.New(`working-directory: (".*"|\.)`),
	examplePaths,
}

// isReleasedWorkflow reports whether a release wrote this text for the plan that gets the fresh workflow today.
func isReleasedWorkflow(text, fresh string) bool {
	for _, setting := range workflowSettings {
		text = strings.Replace(text, setting.FindString(fresh), setting.FindString(exampleWorkflow), 1)
	}
	return slices.Contains(releasedWorkflows, checksumOf(text))
}

// archivesBackups reports whether a workflow uploads all evidence of its drills, as those before 2a8ddb1 do.
func archivesBackups(workflow string) bool {
	return strings.Contains(workflow, `firedrill test --out "$RUNNER_TEMP/evidence"`) && !strings.Contains(workflow, "/backups")
}

// installCall matches a line of the released page that installs the job on one host. The release may have written it, or the user.
var installCall = lazyregexp.New(`(?m)^install_backup \S+(?: -l \S+)?(?: -p \d+)? \S+\n`)

// isReleasedReadme reports whether 2a8ddb1 wrote this page for the cluster of the draft, apart from the lines of installCall. The
// page must have no answers.
func (d Draft) isReleasedReadme(text string) (bool, error) {
	released, err := d.render("example/released/README.md.tmpl")
	return checksumOf(installCall.ReplaceAllString(text, "")) == checksumOf(string(released)), err
}
