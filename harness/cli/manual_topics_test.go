package cli

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/manualpage"
)

const releasedTopics = `
backup-formats backup-jobs causes checks choose-a-disaster cluster-diff cluster-directory combinations commands
configuration describe-your-cluster disasters drill-your-own-cluster evidence exit-codes faults flags glossary
host-commands hosts import-your-cluster install interruptions keys lacks manual measure-restore-times measurements
overview packages read-a-result rehearse-a-backup replace-lost-hosts run-a-game-day run-in-ci run-on-kubernetes runbooks
safety scenarios search-for-failures security starter-runbooks stores test-a-runbook test-your-backup-job test-your-plan
troubleshooting versions`

func embeddedPages() []manualpage.Page {
	pages, err := manualpage.Read(manualFiles)
	if err != nil {
		panic(err) // embedded files can always be read
	}
	return pages
}

func TestManualOpensReleasedTopicsAndAliases(t *testing.T) {
	for _, topic := range append(strings.Fields(releasedTopics), manualpage.Aliases()...) {
		if !strings.HasPrefix(helpOutput(t, "help", topic), "#") {
			t.Errorf("firedrill help %s opens no section: correct internal/manualpage/aliases.go", topic)
		}
	}
}

// A search prints the topic of each section that it finds.
func TestManualOpensEachSectionByItsTopic(t *testing.T) {
	t.Parallel()
	root := commandTree()
	pages := embeddedPages()
	for _, page := range pages {
		for _, section := range page.Sections() {
			_, found, err := findHelp(root, pages, strings.Fields(section.Topic()))
			if err != nil || found != section {
				t.Errorf("firedrill help %s does not open %q in %s (%v)", section.Topic(), section.Heading, page.Path, err)
			}
		}
	}
}
