//go:build linux

package apt

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Access is what the apt of a container needs to use one of this machine's mirrors.
type Access struct {
	Proxy     string   // a URL, which may have a login; "" for none
	Logins    string   // those of the mirror and the proxy, in the format of apt_auth.conf(5) and on one line
	Passwords []string // those in Proxy and Logins
}

// AccessTo returns the access to a mirror, as Packages names it. It is empty unless this machine's apt has that mirror.
func AccessTo(ctx context.Context, mirror string) (a Access) {
	sources, _ := mirrors(ctx) // the image may have been built on another machine
	at := slices.IndexFunc(sources, func(s source) bool { return s.url() == mirror })
	address, err := url.Parse(mirror)
	if at < 0 || err != nil || address.Host == "" {
		return a
	}

	var logins []login
	if found := urlLogin.FindStringSubmatch(sources[at].uri); found != nil {
		logins = append(logins, login{machine: mirror, user: unescape(found[1]), password: unescape(found[2])})
	}
	hosts := []string{address.Hostname()}
	proxy := proxyFor(ctx, address)
	if via, err := url.Parse(withoutLogin(proxy)); err == nil && via.Host != "" && !isLoopback(via.Hostname()) { // a container has its own
		a.Proxy = proxy
		hosts = append(hosts, via.Hostname())
	}
	if found := urlLogin.FindStringSubmatch(a.Proxy); found != nil {
		a.Passwords = append(a.Passwords, cmp.Or(found[2], found[1]))
	}
	logins = append(logins, slices.DeleteFunc(storedLogins(ctx), func(l login) bool { return !slices.Contains(hosts, l.host()) })...)

	var entries []string
	for _, l := range logins {
		entries = append(entries, l.String())
		a.Passwords = append(a.Passwords, cmp.Or(l.password, l.user)) // a token may take the place of the user
	}
	a.Logins = strings.Join(entries, " ")
	return a
}

func unescape(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

func isLoopback(host string) bool {
	address, _ := netip.ParseAddr(host) // a name gives the zero address
	return host == "localhost" || address.IsLoopback()
}

// proxyFor returns apt's proxy for a mirror, which may be "DIRECT": see apt-transport-http(1) and apt-transport-https(1).
func proxyFor(ctx context.Context, mirror *url.URL) string {
	for domain := range strings.SplitSeq(os.Getenv("no_proxy"), ",") {
		if domain != "" && strings.HasSuffix(mirror.Hostname(), domain) {
			return ""
		}
	}
	for _, suffix := range []string{"::" + mirror.Hostname(), ""} {
		for _, scheme := range slices.Compact([]string{mirror.Scheme, "http"}) {
			if proxy := setting(ctx, "Acquire::"+scheme+"::Proxy"+suffix); proxy != "" {
				return proxy
			}
		}
	}
	return cmp.Or(os.Getenv(mirror.Scheme+"_proxy"), os.Getenv("http_proxy"))
}

// login is an entry of apt_auth.conf(5).
type login struct{ machine, user, password string }

func (l login) String() string {
	return strings.TrimSuffix(fmt.Sprintf("machine %s login %s password %s", l.machine, l.user, l.password), " password ")
}

func (l login) host() string {
	_, rest, hasScheme := strings.Cut(l.machine, "://")
	if !hasScheme {
		rest = l.machine
	}
	rest, _, _ = strings.Cut(rest, "/")
	return (&url.URL{Host: rest}).Hostname()
}

// storedLogins returns the logins in apt's files that this user can read.
func storedLogins(ctx context.Context) (logins []login) {
	parts, _ := filepath.Glob(filepath.Join(setting(ctx, "Dir::Etc::netrcparts/d"), "*.conf")) // the pattern is valid
	for _, file := range append([]string{setting(ctx, "Dir::Etc::netrc/f")}, parts...) {
		content, _ := os.ReadFile(file)
		for tokens := strings.Fields(string(content)); len(tokens) > 1; tokens = tokens[1:] {
			switch {
			case tokens[0] == "machine":
				logins = append(logins, login{machine: tokens[1]})
			case tokens[0] == "login" && len(logins) > 0:
				logins[len(logins)-1].user = tokens[1]
			case tokens[0] == "password" && len(logins) > 0:
				logins[len(logins)-1].password = tokens[1]
			default:
				continue
			}
			tokens = tokens[1:]
		}
	}
	return logins
}
