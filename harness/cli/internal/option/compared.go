package option

import (
	"slices"
	"strings"
)

// exemptions are the keys of a plan that may change without outdating the results of some commands. `firedrill status` compares all
// other keys, so a new key is compared by default.
var exemptions = []struct {
	commands Commands
	keys     string
	reason   string
}{
	{Test | Policy, "cluster runbook", "their files are compared instead"},
	{Test | Policy, "exclude", "the files that remain are compared instead"},
	{Test, "victim replacement complication twice", "they choose the drills, and each drill has its own row"},
	{Test, "rto within strict accept-hazard", evaluated},
	{Policy, "rto rpo interval sizes", evaluated},
	{Policy, "name repeat time-scale", "they change how a sweep is run, but not the restore that it measures"},
	{Rehearse, "max-result-age max-age max-restore-time min-keys expect-member expect-key skip-hash-check members etcd-version", evaluated},
	{Rehearse, "age-identity", "each user keeps the key at their own path, and a wrong key fails the rehearsal"},
	{Rehearse, "decrypt-command", "it has the path of each user's key, and the cipher of the backup is compared instead"},
	{Rehearse, "no-keys", "it only shortens the report"},
}

const evaluated = "the stored result is evaluated with today's value"

// Exemption returns the reason why a key is not compared for the results of a command, or "".
func Exemption(command Commands, key string) string {
	for _, e := range exemptions {
		if e.commands.Has(command) && slices.Contains(strings.Fields(e.keys), key) {
			return e.reason
		}
	}
	return ""
}

// Recorded returns the options of which a command stores checksums: those that are compared, and the limits of a drill.
func Recorded(command Commands) []string {
	levels := map[Commands]Level{Test: anywhere, Policy: anywhere | PolicySection, Rehearse: anywhere | RehearseSection}[command]
	return Names(func(o Option) bool {
		if command == Test && o.Is(Compared|Limit) {
			return true
		}
		return o.Plan&levels != 0 && o.TakenBy().Has(command) && Exemption(command, o.Name) == ""
	})
}
