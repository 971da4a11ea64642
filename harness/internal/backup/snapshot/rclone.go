package snapshot

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/program"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// remote is a remote of the user's rclone. Its parameters, such as ",host=a,pass=b", may hold passwords.
type remote struct{ name, parameters string }

var (
	// remotePath matches rclone:REMOTE:PATH; see "Connection strings" in rclone's manual. It rejects a path that starts with
	// two slashes, which indicates an unquoted URL in a parameter.
	remotePath = lazyregexp.New(`(?s)^rclone:(:?[^,:/=]+)((?:,\w+(?:=(?:(?:'[^']*')+|(?:"[^"]*")+|[^'",:][^,:]*)?)?)*):(/?|/?[^/].*)$`)
	longValue  = lazyregexp.New(`=['"]?([^,'"]{8,})`)
	quoted     = lazyregexp.New(`\B"(?:\\.|[^"\\])*[=@](?:\\.|[^"\\])*"`) // a connection string or a signed URL in an error
)

// urlCredentials matches the start of a URL with a user and a password. The password may have a slash.
var urlCredentials = lazyregexp.New(`^(\w+://)[^/:]*:.*@`)

// Redacted returns a location without credentials or the parameters of rclone's connection string, so that it can be shown.
func Redacted(location string) string {
	location = urlCredentials.ReplaceAllString(location, "${1}…@")
	if strings.HasPrefix(location, "rclone:") && !remotePath.MatchString(location) {
		return "rclone:…"
	}
	return remotePath.ReplaceAllString(location, "rclone:$1:$3")
}

// remoteFile is an item that `rclone lsjson` prints.
type remoteFile struct {
	Path, Tier string
	Size       int64 // -1: not known
	ModTime    time.Time
	IsDir      bool
}

// locateRemote finds the snapshot at rclone:REMOTE:PATH.
func locateRemote(ctx context.Context, location string, q Query) (*Source, error) {
	part := remotePath.FindStringSubmatch(location)
	if part == nil {
		return nil, hint.Add(errors.New("find the snapshot: the location is not rclone:REMOTE:PATH"), "in a connection string, put quotes around values that have a colon or a comma")
	}

	r := remote{part[1], part[2]}
	folder := part[3]
	prefix := ""
	if pattern, is := strings.CutSuffix(folder, "*"); is {
		at := strings.LastIndex(pattern, "/") + 1
		folder = pattern[:at]
		prefix = pattern[at:]
	} else if folder != "" && !strings.HasSuffix(folder, "/") {
		var f remoteFile
		var stat bytes.Buffer
		if err := r.run(ctx, "lsjson", folder, func(out io.Reader) error { return copyAll(ctx, &stat, out) }, "--stat"); err != nil {
			return nil, err
		}
		if err := json.Unmarshal(stat.Bytes(), &f); err == nil && !f.IsDir {
			return r.source(folder, f), nil
		}
		folder += "/"
	}

	all, err := r.list(ctx, folder, prefix)
	if err != nil {
		return nil, err
	}
	return chooseFrom(ctx, Redacted(location), all, q)
}

// list returns the files under a folder whose paths have the prefix. rclone prints one file on each line.
func (r remote) list(ctx context.Context, folder, prefix string) (all []candidate, err error) {
	glob := "--filter=+ /" + regexp.QuoteMeta(prefix) + "*"
	err = r.run(ctx, "lsjson", folder, func(out io.Reader) error {
		lines := bufio.NewScanner(out)
		for lines.Scan() {
			line := bytes.Trim(lines.Bytes(), "[],")
			if len(line) == 0 {
				continue
			}
			var f remoteFile
			if err := json.Unmarshal(line, &f); err != nil {
				return fmt.Errorf("read the output of rclone lsjson: %w", err)
			}

			if len(all) == maxFiles {
				return hint.Add(fmt.Errorf("rclone lists more than %d files", maxFiles), "pass the directory that contains the backups")
			}
			all = append(all, candidateOf(f.Path, f.Tier, r.source(folder+f.Path, f)))
		}
		return lines.Err()
	}, "--recursive", "--files-only", "--no-mimetype", "--filter=- lost+found/**", glob, glob+"/**", "--filter=- **")
	return all, err
}

// source returns a remote file as a Source. Its transfer checks the size, because `rclone cat` prints nothing and succeeds if
// the object was removed from its bucket.
func (r remote) source(path string, f remoteFile) *Source {
	return &Source{Taken: f.ModTime, Bytes: f.Size, close: func() error { return nil }, send: func(ctx context.Context, w io.Writer) (time.Time, error) {
		var n int64
		err := r.run(ctx, "cat", path, func(out io.Reader) (err error) {
			n, err = io.Copy(w, out)
			return err
		})
		if err == nil && f.Size >= 0 && n != f.Size {
			err = hint.Add(fmt.Errorf("rclone cat %q returned %d of %d bytes: %w", r.name+":"+path, n, f.Size, ErrChanged),
				"try again when the backup is complete")
		}
		return f.ModTime, err
	}}
}

// run runs a command of rclone on a path, and ends it if read fails. It has no terminal on which it could ask for a password.
func (r remote) run(ctx context.Context, verb, path string, read func(io.Reader) error, flags ...string) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	args := append([]string{verb, "--ask-password=false", "--progress=false", "--log-file=", "--no-traverse"}, flags...)
	cmd, log := program.Command(ctx, "rclone", append(args, "--", r.name+r.parameters+":"+path)...)

	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err == nil {
		if err := read(out); err != nil {
			stop(err)
		}
		err = cmd.Wait()
	}
	succeeded := cmd.ProcessState != nil && cmd.ProcessState.Success()
	if ctx.Err() != nil || succeeded {
		return context.Cause(ctx)
	}

	reason := quoted.ReplaceAllString(log.Tail[max(0, strings.LastIndex(log.Tail, "Failed to ")):], "…")
	for _, value := range longValue.FindAllStringSubmatch(r.parameters, -1) {
		reason = strings.ReplaceAll(reason, value[1], "…")
	}
	err = fmt.Errorf("rclone %s %q: %w. %s", verb, r.name+":"+path, err, words.Clip(strings.Join(strings.Fields(reason), " "), 500))
	return hint.Add(err, "check that rclone is installed, that `rclone listremotes` shows the remote, and that this user can read the path")
}
