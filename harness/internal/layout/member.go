package layout

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// read fills in the member from the node's files.
func (n *node) read(given settings) error {
	for again := true; again; again = n.learnDomain() {
		if err := n.findEtcd(given); err != nil {
			return err
		}
		if err := n.readConfig(); err != nil {
			return err
		}
	}

	n.isRead = true
	n.noteIgnoredSettings()
	ofNetwork := n.readNetwork()
	ofFlags := n.readFlags()
	n.findMountPoints(given)
	return errors.Join(ofFlags, ofNetwork, n.readCertificates(given), n.runner.finish())
}

// noteIgnoredSettings notes the settings that have no effect because etcd reads a configuration file.
func (n *node) noteIgnoredSettings() {
	n.ConfigKeys = n.config.Keys()
	misplaced := n.config.Misplaced()
	for _, key := range slices.Sorted(maps.Keys(misplaced)) {
		n.notes = append(n.notes, fmt.Sprintf("%s: etcd ignores %s here, and reads it only as %s", n.placeOf(key), key, misplaced[key]))
	}
}

// refusal returns why a drill does not support a setting, or "" if it does.
func (n *node) refusal(name, value string) string {
	switch {
	case slices.Contains([]string{"discovery", "discovery-srv", "discovery-endpoints"}, name) && value != "":
		return "is not supported in a drill: the members must be listed in initial-cluster"
	case name == "force-new-cluster" && n.config.Bool(name):
		return "is not supported in a drill: every start of etcd would begin a new cluster"
	case name == "auto-tls" && n.config.Bool(name) && n.config.Get("cert-file") == "" && strings.HasPrefix(n.ClientURL, "https:"):
		return "is not supported in a drill: clients cannot verify its certificates"
	case name == "auth-token" && strings.Contains(value, "priv-key="):
		return "is not supported in a drill: its private key is not copied"
	}
	return ""
}

// readFlags records etcd's settings, translating their paths into host paths.
func (n *node) readFlags() error {
	var errs []error
	n.Name = n.config.Get("name")
	n.DataDir = n.onHost(n.config.Path("data-dir"))
	for _, flag := range harness.ChangeFlags(n.config.Flags(), "name="+n.Name, "data-dir="+n.DataDir) {
		name, value, _ := strings.Cut(flag, "=")
		if why := n.refusal(name, value); why != "" {
			errs = append(errs, n.errorf(name, "%s %s", name, why))
		}
		if inside := n.config.Path(name); inside != "" && (strings.HasSuffix(name, "-file") || strings.HasSuffix(name, "-dir")) {
			var err error
			if value, err = n.runner.onHost(inside); err != nil {
				errs = append(errs, n.errorf(name, "%s is %s, %w", name, inside, err))
			}
		}
		n.Flags = append(n.Flags, name+"="+value)
		if word := n.config.Lookup(name).Word; word != "" {
			n.Settings = append(n.Settings, Setting{Name: name, Word: word, Place: strings.TrimPrefix(n.placeOf(word), path.Clean(n.cluster.Name)+"/")})
		}
	}
	if slices.Contains([]string{"/", "/etc", "/usr", "/var", "/run", "/tmp"}, n.DataDir) {
		errs = append(errs, n.errorf("data-dir", "the data directory %s is a system directory", n.DataDir))
	}
	return errors.Join(errs...)
}

// readNetwork finds the host's address and names in etcd's URLs.
func (n *node) readNetwork() error {
	var errs []error
	read := func(setting string) string {
		first, err := n.readURLs(setting, n.config.List(setting))
		errs = append(errs, err)
		return first
	}

	var err error
	n.PeerURL, err = n.readURLs(advertisedPeerURLs, n.peerURLs())
	errs = append(errs, err)
	n.ClientURL = read("advertise-client-urls")
	for _, setting := range []string{"listen-peer-urls", "listen-client-urls", "listen-client-http-urls", "listen-metrics-urls"} {
		read(setting)
	}
	return errors.Join(errs...)
}

// readURLs returns a setting's first URL that is not local, or else its first. A later one may name a load balancer.
func (n *node) readURLs(setting string, urls []string) (string, error) {
	var local, remote, ipv6 string
	for _, text := range urls {
		u, err := url.Parse(text)
		if err == nil && strings.HasPrefix(u.Scheme, "unix") {
			continue
		}
		if err != nil || u.Port() == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return "", n.errorf(setting, "%s contains %q, but each URL must have an http or https scheme and a port", setting, text)
		}
		if port := ParsePort(u.Port()); port != 0 && (port == n.cluster.SSHPort || port == n.Login.Port) {
			return "", n.errorf(setting, "%s uses port %s, which is the ssh port", setting, u.Port())
		}
		host := u.Hostname()
		switch ip, err := netip.ParseAddr(host); {
		case host == "localhost" || ip.IsLoopback() || ip.IsUnspecified():
			local = cmp.Or(local, text)
			continue
		case err != nil && hostName.MatchString(host):
			if remote == "" && !n.isNamed(host) {
				n.Aliases = append(n.Aliases, host)
			}
		case ip.Is6() && ip.IsGlobalUnicast() && setting != advertisedPeerURLs:
			ipv6 = host
			if !slices.Contains(n.IPv6, ip) {
				n.IPv6 = append(n.IPv6, ip)
			}
			continue
		case !IsAddress(host):
			return "", n.errorf(setting, "%q is not a valid IPv4 host address", host)
		case n.Address.IsValid() && ip != n.Address:
			return "", n.errorf(setting, "%s has the addresses %s and %s, but a drill supports only one address per host", n.Hostname, n.Address, ip)
		default:
			n.Address = ip
		}
		remote = cmp.Or(remote, text)
	}
	if ipv6 != "" && remote == "" && setting == "advertise-client-urls" {
		return "", n.errorf(setting, "%q is not an IPv4 address; a drill's clients also require an IPv4 URL", ipv6)
	}
	if remote == "" && local == "" && len(urls) > 0 && !strings.HasPrefix(setting, "listen-") {
		return "", n.errorf(setting, "%s has no http or https URL, which a drill requires", setting)
	}
	return cmp.Or(remote, local), nil
}

func (n *node) isNamed(name string) bool {
	return name == n.Hostname || slices.Contains(n.Aliases, name)
}

// howToNest returns a hint on where to move the misplaced keys of etcd's configuration file. It covers all of them, because
// moving only the certificate would leave clients unauthenticated.
func howToNest(misplaced map[string]string) string {
	bySection := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(misplaced)) {
		section, name, _ := strings.Cut(misplaced[key], ".")
		if name != key {
			key += " (as " + name + ")"
		}
		bySection[section] = append(bySection[section], key)
	}
	var steps []string
	for _, section := range slices.Sorted(maps.Keys(bySection)) {
		steps = append(steps, "put "+strings.Join(bySection[section], ", ")+" under the key "+section)
	}
	return strings.Join(steps, "; ")
}

// readCertificates finds the paths of etcd's certificates, and of its clients'.
func (n *node) readCertificates(given settings) error {
	file := func(name string) string { return n.onHost(n.config.Path(name)) }
	n.TLS = harness.TLSFiles{
		CA:   cmp.Or(file("trusted-ca-file"), file("peer-trusted-ca-file")),
		Cert: file("cert-file"), Key: file("key-file"), PeerCert: file("peer-cert-file"), PeerKey: file("peer-key-file"),
	}
	if strings.HasPrefix(n.ClientURL, "https:") && (n.TLS.Cert == "" || n.TLS.Key == "") {
		for _, key := range []string{"cert-file", "key-file"} {
			if n.config.Misplaced()[key] != "" {
				err := fmt.Errorf("%s: clients use %s, but etcd ignores %s at the top level of its configuration file", n.placeOf(key), n.ClientURL, key)
				return hint.Add(err, "%s", howToNest(n.config.Misplaced()))
			}
		}
		return n.errorf("advertise-client-urls", "clients use %s, but etcd lacks cert-file or key-file", n.ClientURL)
	}
	n.addGivenClients(given, n.TLS)
	env := map[string]string{}
	for _, variable := range n.process.Env {
		name, value, _ := strings.Cut(variable, "=")
		env[name] = n.onHost(value)
	}
	n.addClient(n.TLS, env["ETCDCTL_CACERT"], env["ETCDCTL_CERT"], env["ETCDCTL_KEY"])
	// kubeadm has two more client certificates: kubernetes.io/docs/setup/best-practices/certificates, "Certificate paths".
	if pki, ok := strings.CutSuffix(n.TLS.Cert, "/etcd/server.crt"); ok && strings.HasSuffix(pki, "/pki") {
		for _, name := range []string{"/etcd/healthcheck-client", "/apiserver-etcd-client"} {
			n.addClient(n.TLS, "", pki+name+".crt", pki+name+".key")
		}
	}
	if c := given.operatorOn(n.Member); !n.IsEtcdKey(c.ClientKey) || c.CA != n.TLS.CA {
		n.addClient(n.TLS, c.CA, c.ClientCert, c.ClientKey)
	}
	return nil
}
