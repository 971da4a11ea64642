package download

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	stallTimeout     = 30 * time.Second
	progressInterval = 5 * time.Second
	maxChecksumBytes = 64 << 10
)

// source is a downloadable file that contains a program.
type source struct {
	url        *url.URL
	flag       string // the flag that selects a mirror, for hints
	archiveDir string // the directory of the programs in a tar.gz archive; "": the file is the program
	checksums  string // name of the release's checksum list; if empty, FILE.sha256 is used
}

// at returns the source with the URL of a file below a server's base URL.
func (s source) at(server, file string) (source, error) {
	base, err := url.Parse(server)
	if err != nil || base.Host == "" || (base.Scheme != "https" && base.Scheme != "http") {
		// The error omits the value, because a password in a malformed URL cannot be masked.
		return s, hint.Add(fmt.Errorf("%s must be an https:// or http:// URL", s.flag), "pass the URL of the directory that contains %s", file)
	}
	s.url = base.JoinPath(file)
	return s, nil
}

// checksumLine matches a SHA-256 checksum alone, or before a file's name as sha256sum prints it.
var checksumLine = lazyregexp.New(`(?m)^([0-9a-f]{64})\b[ *]*(\S*)`)

// checksum returns the published SHA-256 checksum of the source.
func (s source) checksum(ctx context.Context) (sum string, err error) {
	name := path.Base(s.url.Path)
	s.url = s.url.JoinPath("..", cmp.Or(s.checksums, name+".sha256"))
	err = s.get(ctx, func(string) {}, func(body io.Reader) error {
		text, err := io.ReadAll(io.LimitReader(body, maxChecksumBytes))
		if err != nil {
			return err
		}
		lines := checksumLine.FindAllStringSubmatch(strings.ToLower(string(text)), -1)
		if len(lines) == 0 {
			return fmt.Errorf("invalid SHA-256 checksum: %q", words.Clip(string(text), 40))
		}
		for _, line := range lines {
			if s.checksums == "" || path.Base(line[2]) == name {
				sum = line[1]
				return nil
			}
		}
		return hint.Add(fmt.Errorf("no checksum is listed for %s", name), "check that this version is released for your architecture, "+
			"or use another server with %s", s.flag)
	})
	return sum, err
}

// copyVerified copies the source to w, and fails unless it has the wanted checksum.
func (s source) copyVerified(ctx context.Context, w io.Writer, want string, progress func(string)) error {
	return s.get(ctx, progress, func(body io.Reader) error {
		hash := sha256.New()
		size, err := io.Copy(io.MultiWriter(w, hash), body)
		if err != nil {
			return err
		}
		if got := hex.EncodeToString(hash.Sum(nil)); got != want {
			return hint.Add(fmt.Errorf("the file's SHA-256 checksum is %s, but the published checksum is %s", got, want),
				"the file was discarded; try again, or use another server with %s", s.flag)
		}
		progress(words.Bytes(size) + ", checksum verified")
		return nil
	})
}

// get passes the content of the source to read. An error of the transfer has the URL and a hint.
func (s source) get(ctx context.Context, progress func(string), read func(io.Reader) error) error {
	err := s.request(ctx, progress, read)
	if _, isLocal := errors.AsType[*os.PathError](err); err == nil || isLocal {
		return err
	}
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // avoid printing the URL twice
	}
	return hint.Default(fmt.Errorf("%s: %w", s.url.Redacted(), err), "check the network and HTTPS_PROXY, or use another server with "+s.flag)
}

func (s source) request(ctx context.Context, progress func(string), read func(io.Reader) error) (err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(stallTimeout, func() { cancel(fmt.Errorf("the server sent nothing for %s", stallTimeout)) })
	defer func() {
		stall.Stop()
		if err != nil && ctx.Err() != nil {
			err = context.Cause(ctx) // HTTP/2 reports only "context canceled"
		}
	}()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url.String(), nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept-Encoding", "identity") // or Go unzips an archive that a mirror labels as gzip
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	switch response.StatusCode {
	case http.StatusOK:
		return read(&watchedBody{response: response, stall: stall, progress: progress, reported: time.Now()})
	case http.StatusNotFound:
		return hint.Add(errors.New(response.Status), "check that this version is released, or use another server with %s", s.flag)
	case http.StatusUnauthorized:
		return hint.Add(errors.New(response.Status), "pass %s as https://USER:PASSWORD@HOST/PATH", s.flag)
	}
	return errors.New(response.Status)
}

// watchedBody reads a response, restarts the stall timer after each read, and reports the progress.
type watchedBody struct {
	response *http.Response
	stall    *time.Timer
	progress func(string)
	reported time.Time
	received int64
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.response.Body.Read(p)
	b.stall.Reset(stallTimeout)
	b.received += int64(n)
	if err == nil && time.Since(b.reported) >= progressInterval {
		amount := words.Bytes(b.received)
		if b.response.ContentLength > 0 {
			amount += " of " + words.Bytes(b.response.ContentLength)
		}
		b.progress(amount)
		b.reported = time.Now()
	}
	return n, err
}
