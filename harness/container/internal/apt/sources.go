//go:build linux

package apt

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// source is a repository in this machine's sources.list(5).
type source struct {
	uri   string // may have a login
	trust string // the fields Signed-By and Trusted, in the deb822 format
}

// url returns the address of the source without its login.
func (s source) url() string { return strings.TrimSuffix(withoutLogin(s.uri), "/") }

// entry returns the source for another suite, in the deb822 format.
func (s source) entry(suite string) string {
	uri := s.uri
	if path, ok := strings.CutPrefix(uri, "file:"); ok { // with that method, apt leaves the packages where they are
		uri = "copy:" + path
	}
	return fmt.Sprintf("Types: deb\nURIs: %s\nSuites: %s\nComponents: main\nTargets: Packages\n%s", uri, suite, s.trust)
}

// mirrors returns the sources that may be mirrors of Debian, in apt's order. It does not need apt's package lists.
func mirrors(ctx context.Context) (found []source, err error) {
	out, err := run(ctx, nil, "apt-get", "indextargets", "--no-release-info", "-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache=",
		"--format", "$(RELEASE) $(REPO_URI) $(SOURCESENTRY)", "Created-By: Packages", "Component: main")
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(out) {
		fields := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if len(fields) < 3 || strings.ContainsAny(fields[0], "-/") { // suites such as bookworm-security have only some packages
			continue
		}
		for _, uri := range expandList(fields[1]) {
			if !slices.ContainsFunc(found, func(s source) bool { return s.uri == uri }) {
				found = append(found, source{uri: uri, trust: trustAt(fields[2])})
			}
		}
	}
	return found, nil
}

var listedURI = lazyregexp.New(`(?m)^[^#\s]\S*`)

// expandList returns the URIs in a local list of mirrors, which Debian's cloud images use: see apt-transport-mirror(1).
func expandList(uri string) []string {
	if path, ok := strings.CutPrefix(uri, "mirror+file:"); ok {
		if list, err := os.ReadFile(strings.TrimSuffix(path, "/")); err == nil {
			return listedURI.FindAllString(string(list), -1)
		}
	}
	return []string{uri}
}

var (
	comment     = lazyregexp.New(`(?m)^#.*\n?`)
	stanza      = lazyregexp.New(`(?m)(^.*\S.*\n?)+`)
	trustField  = lazyregexp.New(`(?mi)^(Signed-By|Trusted):.*(\n[ \t].*)*`)
	trustOption = lazyregexp.New(`[\[\s](signed-by|trusted)=([^\s\]]+)`)
)

// trustAt returns how apt verifies the source at FILE:N. N counts the lines of a .list file, and the stanzas of a .sources file.
func trustAt(place string) (fields string) {
	file, number, _ := strings.CutLast(place, ":")
	n, _ := strconv.Atoi(number)
	content, _ := os.ReadFile(file) // without the fields, apt uses the keys that the machine trusts for all sources
	nth := func(entries []string) string {
		if n < 1 || n > len(entries) {
			return ""
		}
		return entries[n-1]
	}

	if strings.HasSuffix(file, ".sources") {
		for _, field := range trustField.FindAllString(nth(stanza.FindAllString(comment.ReplaceAllString(string(content), ""), -1)), -1) {
			fields += field + "\n"
		}
		return fields
	}
	line, _, _ := strings.Cut(nth(strings.Split(string(content), "\n")), "#")
	for _, option := range trustOption.FindAllStringSubmatch(line, -1) {
		fields += option[1] + ": " + strings.ReplaceAll(option[2], ",", " ") + "\n"
	}
	return fields
}
