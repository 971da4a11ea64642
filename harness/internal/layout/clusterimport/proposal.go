package clusterimport

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// importedJobs is what an import makes of the nodes' backup jobs.
type importedJobs struct {
	proposals []string
	settings  string // for the end of cluster.yaml
	summary   string
}

// importJobs declares the starter job, to which drills give their own destination, and proposes any other.
func importJobs(nodes, members []*node) (importedJobs, error) {
	if slices.ContainsFunc(nodes, (*node).hasStarterJob) {
		others, err := proposeJobs(nodes, starterJob.Timer)
		return importedJobs{proposals: others, settings: layout.StarterJobEntry, summary: describeStarterJob(members, others)}, err
	}
	all, err := proposeJobs(nodes, "")
	return importedJobs{proposals: all, settings: commentOnJobs(all), summary: describeJobs(all)}, err
}

// proposeJobs returns a line of cluster.yaml for each different backup job of the nodes, except for the one named omitted.
func proposeJobs(nodes []*node, omitted string) (lines []string, err error) {
	type proposal struct {
		Job backupJob `yaml:"backup-job,flow"`
	}
	for _, n := range nodes {
		for _, job := range n.jobs {
			if job.name() == omitted {
				continue
			}
			line, err := yaml.Marshal(proposal{job})
			if err != nil {
				return nil, err
			}
			lines = append(lines, strings.TrimSpace(string(line)))
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines), nil
}

// commentOnJobs returns the proposals as a comment for cluster.yaml. The user must confirm one, because its locations are a guess.
func commentOnJobs(proposals []string) string {
	if len(proposals) == 0 {
		return ""
	}
	return "\n# Drills take their own backups. To test your backup job instead, uncomment its line, and make sure that `files` lists\n" +
		"# the directories or buckets where it stores backups. If you restore with a starter runbook, then run\n" +
		"# `firedrill runbook update`, so that it fetches and unpacks these backups.\n# " + strings.Join(proposals, "\n# ") + "\n"
}

// describeJobs returns the proposals as a part of the import's output.
func describeJobs(proposals []string) string {
	if len(proposals) == 0 {
		return "No backup job was found in the cron files and timers that mention etcd; CronJobs are not searched.\n" +
			"To add yours, see `firedrill help test-your-backup-job`.\n"
	}
	return fmt.Sprintf("A backup job was found. To test it too, check that it is in use and writes to `files`, and uncomment it in %s:\n  %s\n",
		settingsFile, strings.Join(proposals, "\n  "))
}

var (
	assignment = lazyregexp.New(`^\s*(?:export |readonly |local |Environment=)?(\w+)=(\S*)`)
	// bucketPrefix and snapshotDir match the directory part of a backup location, up to the first computed path element.
	bucketPrefix = lazyregexp.New(`(s3://[\w.-]+(?:/[\w.-]+)*)(?:/|\s|$)`)
	snapshotDir  = lazyregexp.New(`snapshot +save +((?:/[\w.-]+)+)/`)
	fileInBucket = lazyregexp.New(`^(s3://.+)/[^/]+\.\w+$`)
	scratchDir   = lazyregexp.New(`^/(tmp|var/tmp|dev|run)(/|$)`)
	withoutQuote = strings.NewReplacer(`"`, "", `'`, "", "\\\n", " ")
)

// backupLocations guesses from the source of a job where it leaves backups: in the buckets that it names, or else in the
// directory to which it saves the snapshot. It follows only plain assignments.
func backupLocations(source string) []string {
	const unknown = "?"
	variables := map[string]string{}
	lookup := func(expression string) string {
		name, fallback, _ := strings.Cut(expression, ":-")
		return cmp.Or(variables[name], fallback, unknown)
	}

	var buckets, dirs []string
	for line := range strings.Lines(withoutQuote.Replace(source)) {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			continue
		}
		line = os.Expand(line, lookup)
		if match := assignment.FindStringSubmatch(line); match != nil {
			variables[match[1]] = match[2]
			line = line[len(match[0]):]
		}
		if match := bucketPrefix.FindStringSubmatch(line); match != nil {
			buckets = append(buckets, fileInBucket.ReplaceAllString(match[1], "$1"))
		}
		if match := snapshotDir.FindStringSubmatch(line); match != nil && !scratchDir.MatchString(match[1]) {
			dirs = append(dirs, match[1])
		}
	}

	locations := buckets
	if len(locations) == 0 {
		locations = dirs
	}
	slices.Sort(locations)
	return slices.Compact(locations)
}

// MayHaveJob reports whether the import of a cluster has found a backup job, or a host's file saves a snapshot.
func MayHaveJob(c *layout.Cluster) bool {
	b, _ := readBaseline(c.Name) // cluster diff reports a damaged file
	saves := func(m layout.Member) bool { return savesSnapshot.MatchString(joinContents(m.Files)) }
	return len(b.Proposals) > 0 || slices.ContainsFunc(c.Hosts(), saves)
}
