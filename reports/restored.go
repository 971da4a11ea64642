package reports

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// RestoredBackup describes the backup from which a drill has recovered. `firedrill status` compares it with a rehearsed one.
type RestoredBackup struct {
	Name string `json:"name"` // as in Report.Backups
	// Packed has the layers of the file that the recovery has read, as in harness.BackupFile. "" is a plain snapshot. It has
	// several entries if the evidence does not show which file that was, and is absent if the files are not known.
	Packed   []string `json:"packed,omitempty"`
	Auth     bool     `json:"auth,omitempty"`      // etcd's authentication was enabled
	PeerURLs []string `json:"peer_urls,omitempty"` // of its members
}

// restoredOf returns nil unless the recovered data is known to come from a backup.
func restoredOf(ev *harness.Evidence, loss *harness.Loss) *RestoredBackup {
	b := restoredBackup(ev, loss)
	if b == nil {
		return nil
	}
	if _, isCertain := ev.CameFrom(*b); !isCertain {
		return nil
	}

	restored := &RestoredBackup{Name: b.Name, Packed: packingsOf(ev, b), Auth: ev.Login != nil}
	for _, view := range ev.Before {
		for _, m := range view.Members {
			restored.PeerURLs = append(restored.PeerURLs, m.PeerURLs...)
		}
	}
	slices.Sort(restored.PeerURLs)
	restored.PeerURLs = slices.Compact(restored.PeerURLs)
	return restored
}

// packingsOf returns the packings of the files with this backup that the recovery may have consumed. Unless a call has
// certainly consumed one of them, it returns those of all the files that the recovery could find. A packed file may only have
// been copied if nothing was unpacked, and a plain one may have been overwritten if something was.
func packingsOf(ev *harness.Evidence, b *harness.Backup) []string {
	if ev.BackupJob == nil {
		return []string{""}
	}

	var all, used []string
	isKnown := false
	hasUnpacked := slices.ContainsFunc(ev.Calls, unpacks)
	for _, f := range ev.BackupJob.Remaining() {
		if f.Revision != b.Revision && f.Revision != 0 {
			continue
		}
		all = append(all, f.Packed)
		for _, c := range ev.Calls {
			if namesFile(c, f.Path) && mayConsume(c) {
				used = append(used, f.Packed)
				isKnown = isKnown || (consumes(c) && hasUnpacked == (f.Packed != ""))
			}
		}
	}
	if !isKnown {
		used = all
	}
	slices.Sort(used)
	return slices.Compact(used)
}

// namesFile requires the whole path, because the unpacked copy of one file often has the name of a different one.
func namesFile(c harness.StepCall, path string) bool {
	return slices.ContainsFunc(c.Args, func(arg string) bool { return arg == path || strings.HasSuffix(arg, ":"+path) })
}

// mayConsume reports whether a call can pass on the content of a file. That is true of every unknown program.
func mayConsume(c harness.StepCall) bool {
	switch c.Action {
	case harness.ActionIdle, harness.ActionRemove, harness.ActionChown, harness.ActionChmod:
		return false
	case harness.ActionRead:
		return slices.Contains([]string{"base64", "cat", "curl", "fetch", "head", "slurp", "tail"}, c.Program)
	}
	return true
}

// The options of programs that unpack or decrypt.
var (
	decodeOption  = lazyregexp.New(`^(-[a-z]*d[a-z]*|--decompress|--decrypt)$`)
	extractOption = lazyregexp.New(`^(-[a-zA-Z]*x[a-zA-Z]*|--extract)$`)
	listOption    = lazyregexp.New(`^(-[a-z]*[lt][a-z]*|--list|--test)$`)
)

// consumes reports whether a call is known to copy, download, unpack, decrypt or restore a file.
func consumes(c harness.StepCall) bool {
	if isUnpacker, unpacks := readUnpacker(c); isUnpacker {
		return unpacks
	}
	return c.Action == harness.ActionCopy || slices.Contains([]string{"snapshot restore", "s3 cp"}, c.Subcommand)
}

func unpacks(c harness.StepCall) bool {
	_, unpacks := readUnpacker(c)
	return unpacks
}

// readUnpacker reports whether a call's program can unpack or decrypt, and whether its options make it do so.
func readUnpacker(c harness.StepCall) (isUnpacker, unpacks bool) {
	switch c.Program {
	case "tar":
		hasOldStyle := len(c.Args) > 0 && extractOption.MatchString("-"+c.Args[0]) // as in tar xzf
		return true, hasOldStyle || slices.ContainsFunc(c.Args, extractOption.MatchString)
	case "unzip", "gunzip", "zcat", "bunzip2", "unxz", "unzstd":
		return true, !slices.ContainsFunc(c.Args, listOption.MatchString)
	case "gzip", "bzip2", "xz", "zstd", "lz4", "age", "gpg", "openssl":
		return true, slices.ContainsFunc(c.Args, decodeOption.MatchString)
	}
	return false, false
}
