package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports"
)

// The layers of a packing that do not name a cipher.
const (
	byCommand     = "command"   // in a rehearsal: whatever decrypt-command has removed
	anyCipher     = "encrypted" // in the drills of older versions, which put it first wherever it was
	unknownCipher = "unknown"   // its first bytes are of no known cipher
)

// matchPacking reports whether a drill's file was packed like the rehearsed backup, and what that assumes. A decrypt-command may
// also unpack, so the layers that the rehearsal saw inside it need only be the innermost ones of the drill's file.
func matchPacking(drilled string, rehearsed reports.RehearsedSource) (matches bool, assumption string) {
	const (
		sameCipher  = "the drill's backup had the same cipher as yours, and was packed in the same way"
		sameContent = "inside its encryption, your backup is packed like the drill's"
	)
	ours := strings.Split(drilled, ", ")
	theirs := strings.Split(rehearsed.Packed, ", ")
	at := slices.Index(theirs, byCommand)

	switch {
	case ours[0] == anyCipher && at >= 0:
		return hasSuffix(ours[1:], theirs[at+1:]), sameCipher
	case ours[0] == anyCipher:
		i := slices.Index(theirs, "age")
		return i >= 0 && slices.Equal(ours[1:], theirs[i+1:]), sameCipher
	case at < 0:
		return drilled == rehearsed.Packed, ""
	case at >= len(ours) || !slices.Equal(ours[:at], theirs[:at]) || !hasSuffix(ours[at+1:], theirs[at+1:]):
		return false, ""
	case rehearsed.Cipher == "":
		return isCipher(ours[at]), sameCipher
	case rehearsed.Cipher == unknownCipher:
		return ours[at] == unknownCipher, sameCipher
	}
	return ours[at] == rehearsed.Cipher, sameContent
}

func hasSuffix(layers, suffix []string) bool {
	return len(suffix) <= len(layers) && slices.Equal(layers[len(layers)-len(suffix):], suffix)
}

// isCipher reports whether a layer is one that dataset.CipherOf names.
func isCipher(layer string) bool {
	return slices.Contains([]string{"age", "gpg", "openssl", "luks", "ansible-vault", "sops", unknownCipher}, layer)
}

// assumption says what the comparison with a rehearsed backup, which may be nil, has assumed.
func (r restore) assumption(rehearsed *reports.Rehearsal) string {
	if r.backup == nil || len(r.backup.Packed) == 0 {
		return "the drill's backup was like yours; its result does not describe it"
	}
	if rehearsed == nil {
		return ""
	}
	if matches, assumption := matchPacking(r.backup.Packed[0], rehearsed.Source); matches {
		return assumption
	}
	return ""
}

// comparePacking requires that each file that the runbook may have read was packed like the rehearsed backup.
func (p *Plan) comparePacking(backup *reports.RestoredBackup, rehearsed reports.RehearsedSource) Row {
	others := slices.DeleteFunc(slices.Clone(backup.Packed), func(packed string) bool {
		matches, _ := matchPacking(packed, rehearsed)
		return matches
	})
	if len(others) == 0 {
		return Row{}
	}

	packed := rehearsed.Packed
	if rehearsed.Cipher != "" {
		packed = strings.Replace(packed, byCommand, rehearsed.Cipher, 1)
	}
	yours := "your backup is " + describePacking(packed)
	nameScript := "name a script that leaves only a backup like yours as `backup-job` in " + p.settingsFile()
	if len(others) < len(backup.Packed) {
		const doubt = "%s, but the job also left a file that is %s, and the drill does not show which of them the runbook read"
		return difference("packing", fmt.Sprintf(doubt, yours, describePacking(others[0])), nameScript)
	}

	advice := fmt.Sprintf("name your job as `backup-job` in %s; if it cannot run in a drill, name a script that packs a snapshot in the same way", p.settingsFile())
	if p.HasJob {
		advice = fmt.Sprintf("point `backups` in %s to the destination of the drill's backup job, or make the job in %s agree with the nodes; "+
			"if it writes several formats, %s", p.Path, p.Cluster.Path, nameScript)
	}
	return difference("packing", yours+", but no drill gave the runbook such a file; the drill's was "+describePacking(others[0]), advice)
}

func describePacking(packed string) string {
	if packed == "" {
		return "a plain snapshot"
	}
	return "packed (" + packed + ")"
}
