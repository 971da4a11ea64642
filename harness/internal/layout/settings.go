package layout

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

const settingsFile = "cluster.yaml"

const defaultBackup = "/var/backups/etcd/latest.db"

func isSettingsFile(name string) bool { return name == settingsFile || name == "cluster.yml" }

// settings is the content of cluster.yaml, which supplies what cannot be derived from the nodes' files. Each exported field is
// a key.
type settings struct {
	SSHUser                string `yaml:"ssh-user"`
	SSHPort                string `yaml:"ssh-port"`
	EtcdVersion            string `yaml:"etcd-version"`
	DatabaseSize           string `yaml:"database-size"`
	Backup, Unit, Manifest string
	DockerStart            string `yaml:"docker-start"`
	Endpoint               string `yaml:"control-plane-endpoint"`
	Replacement            string
	ReplacementContainers  *bool `yaml:"replacement-has-containers"`
	Units                  []string
	Auth                   string
	Passwords              map[string]string
	Clients                []ClientFiles `yaml:"client-certificates"`
	Operator               ClientFiles   `yaml:"operator-certificate"`
	Hosts                  map[string]struct {
		Address     string
		Aliases     []string
		SSHHost     string                      `yaml:"ssh-host"`
		Login       struct{ User, Port string } `yaml:"ssh-login"`
		Etcd        *bool
		DockerStart string `yaml:"docker-start"`
		Units       []string
		System      System

		Operator     ClientFiles `yaml:"operator-certificate"`
		Certificates []Certificate
		Readable     []string
	}
	Job    *BackupJob `yaml:"backup-job"`
	Images map[string]string
	S3     S3
	System System

	Applications map[string]Application

	file File
	top  yaml.Node // the root node of file
}

// SettingsText returns the content of cluster.yaml, or nil without that file.
func (c *Cluster) SettingsText() []byte { return c.given.file.Content }

// HasSettings reports whether a file contains any key of firedrill's cluster.yaml. Other programs use that file name too.
func HasSettings(name string) bool {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	top, err := yamlfile.Read(file)
	if err != nil || top == nil || top.Kind != yaml.MappingNode {
		return false
	}
	for pair := range slices.Chunk(top.Content, 2) {
		if _, err := typeOfKey(pair[0], reflect.TypeFor[settings]()); err == nil {
			return true
		}
	}
	return false
}

// placeIn returns the line of a key in cluster.yaml.
func (c *Cluster) placeIn(given settings, key string) string {
	return c.place(given.file, lineIn(&given.top, key, ""))
}

// member returns a host with the facts that cluster.yaml gives it.
func (s settings) member(hostname string) Member {
	host := s.Hosts[hostname]
	address, _ := netip.ParseAddr(host.Address) // it was checked, or is empty
	return Member{
		Hostname: hostname, Address: address, Aliases: slices.Clone(host.Aliases), System: host.System.or(s.System),
		SSHHost: host.SSHHost, Login: Login{User: host.Login.User, Port: ParsePort(host.Login.Port)},
	}
}

var (
	userName   = lazyregexp.New(`^\w[\w.-]{0,31}$`)
	filePath   = lazyregexp.New(`^/.*[^/]$`)
	hostName   = lazyregexp.New(`^\w[\w.-]{0,252}$`)
	unitName   = lazyregexp.New(`^\w[\w:@.-]*$`)
	notService = lazyregexp.New(`\.(timer|socket|mount|target|path)$`)
	version    = lazyregexp.New(`^(v?\d+\.\d+[\w.+-]*)?$`)
)

// IsAddress reports whether a host of a drill can have this address.
func IsAddress(text string) bool {
	a, _ := netip.ParseAddr(text)
	return a.Is4() && a.IsGlobalUnicast()
}

func isBackupFile(text string) bool {
	if m := inBucket.FindStringSubmatch(text); m != nil {
		text = m[2]
	}
	return filePath.MatchString(text)
}

func isAuth(text string) bool {
	return slices.Contains([]string{"", NoAuth, PasswordAuth, CertificateAuth, UnknownAuth}, text)
}

func isService(name string) bool { return unitName.MatchString(name) && !notService.MatchString(name) }

// decodeSettings decodes and validates top, a mapping with some or all keys of file. It returns every error. top may be nil.
func (c *Cluster) decodeSettings(file File, top *yaml.Node) (settings, []error) {
	s := settings{SSHUser: "ops", SSHPort: "22", Backup: defaultBackup, file: file}
	if top == nil {
		return s, nil
	}
	top, errs := normalize("the file", top, reflect.TypeOf(s))
	for i, err := range errs {
		errs[i] = fmt.Errorf("%s:%w", path.Join(c.Name, file.From), err)
	}
	if errs != nil {
		return s, errs
	}

	s.top = *top
	if err := top.Decode(&s); err != nil {
		return s, []error{c.yamlError(file, err)}
	}
	if s.Job == nil && slices.ContainsFunc(top.Content, func(n *yaml.Node) bool { return n.Value == "backup-job" }) {
		s.Job = &BackupJob{} // so that an empty backup-job is rejected, not ignored
	}
	return s, c.checkValues(s)
}

// readSettings reads cluster.yaml. It leaves out the keys with mistakes, so that a dry run can go on. err means that the file
// cannot be read at all.
func (c *Cluster) readSettings(files []File) (s settings, mistakes []error, err error) {
	at := slices.IndexFunc(files, func(f File) bool { return isSettingsFile(f.From) })
	if at < 0 {
		s, _ = c.decodeSettings(File{}, nil)
		return s, nil, nil
	}
	file := files[at]
	whole, err := file.Whole()
	if err != nil {
		return s, nil, err
	}
	top, err := yamlfile.Read(bytes.NewReader(whole.Content))
	if err != nil {
		return s, nil, fmt.Errorf("%s: %w", path.Join(c.Name, file.From), err)
	}

	top = keepKeys(top, nil, func(alone *yaml.Node) bool {
		_, errs := c.decodeSettings(file, alone)
		mistakes = append(mistakes, errs...)
		return errs == nil
	})
	s, errs := c.decodeSettings(file, top)
	return s, mistakes[:min(len(mistakes), maxListed)], errors.Join(errs...)
}

// keepKeys returns a mapping of cluster.yaml without its invalid keys. It tests each top-level key and each key of a host
// separately, by calling isValid with a document that contains only that key. parents is the path of keys to the mapping.
func keepKeys(n *yaml.Node, parents []*yaml.Node, isValid func(alone *yaml.Node) bool) *yaml.Node {
	if n == nil || n.Kind != yaml.MappingNode {
		return n
	}
	kept := &yaml.Node{Kind: yaml.MappingNode, Line: n.Line}
	for pair := range slices.Chunk(n.Content, 2) {
		keys := append(slices.Clip(parents), pair[0])
		value := pair[1]
		leadsToHostKeys := keys[0].Value == "hosts" && len(keys) <= 2
		if leadsToHostKeys && value.Kind == yaml.MappingNode {
			kept.Content = append(kept.Content, pair[0], keepKeys(value, keys, isValid))
			continue
		}

		for _, key := range slices.Backward(keys) {
			value = &yaml.Node{Kind: yaml.MappingNode, Line: key.Line, Content: []*yaml.Node{key, value}}
		}
		if isValid(value) {
			kept.Content = append(kept.Content, pair...)
		}
	}
	return kept
}

// checkValues returns an error for each invalid value.
func (c *Cluster) checkValues(s settings) (errs []error) {
	check := func(key string, valid func(string) bool, noun string, values ...string) {
		for _, value := range values {
			if len(errs) < maxListed && !valid(value) {
				errs = append(errs, fmt.Errorf("%s: %q is not %s", c.place(s.file, lineIn(&s.top, key, value)), words.Clip(value, maxQuoted), noun))
			}
		}
	}
	check("ssh-user", IsLoginName, "a valid user name", s.SSHUser)
	check("backup", isBackupFile, "the absolute path of a file", s.Backup)
	check("buckets", bucketName.MatchString, "a valid bucket name", s.S3.Buckets...)
	check("region", regionName.MatchString, "a region, such as eu-central-1", s.S3.Region)
	check("endpoints", isEndpoint, "a URL with a host name or IPv4 address, such as https://minio.example.org:9000", s.S3.Endpoints...)
	check("profiles", hostName.MatchString, "a valid profile name", s.S3.Profiles...)
	if s.Job != nil {
		check("files", isLocation, "the absolute path of a directory, or s3://BUCKET/PREFIX", s.Job.Files...)
		check("user", userName.MatchString, "a valid user name", cmp.Or(s.Job.User, "root"))
	}
	if s.Endpoint != "" {
		check(endpointKey, isControlPlaneEndpoint, "a host name or an IPv4 address with an optional port, such as 192.0.2.10:6443", s.Endpoint)
	}
	check("ssh-port", isPort, "a port", s.SSHPort)
	check("database-size", isDatabaseSize, "a size, such as 600MiB or 1.5GiB", s.DatabaseSize)
	check("etcd-version", version.MatchString, "a version, such as 3.6.5", s.EtcdVersion)
	check("auth", isAuth, "an authentication method: use "+NoAuth+", "+PasswordAuth+" or "+CertificateAuth, s.Auth)
	check("replacement", isReplacement, "a kind of replacement: use prepared, booted, empty, new or none", s.Replacement)
	check("units", isService, "the name of a service", s.Units...)
	for user := range s.Passwords {
		check("passwords", func(string) bool { return user != "" && s.Passwords[user] != "" }, "a user with a password", user)
	}
	checkFiles := func(key string, files ...ClientFiles) {
		for _, f := range files {
			check(key, filePath.MatchString, "the absolute path of a certificate or a key", f.Cert, f.Key, cmp.Or(f.CA, f.Cert))
		}
	}
	checkFiles("client-certificates", s.Clients...)
	if s.Operator != (ClientFiles{}) {
		checkFiles("operator-certificate", s.Operator)
	}
	s.System.validate(check)
	for _, host := range s.Hosts {
		host.System.validate(check)
		if host.Operator != (ClientFiles{}) {
			checkFiles("operator-certificate", host.Operator)
		}
		for _, c := range host.Certificates {
			checkFiles("certificates", ClientFiles{c.CA, c.Cert, c.Key})
			check("owner", IsUserName, "a valid user name", cmp.Or(c.Owner, "root"))
		}
		check("readable", path.IsAbs, "an absolute path", host.Readable...)
		check("aliases", hostName.MatchString, "a valid host name", host.Aliases...)
		if host.SSHHost != "" && !IsAddress(host.SSHHost) {
			check("ssh-host", hostName.MatchString, "a host name or an IPv4 address", host.SSHHost)
		}
		if host.Login.User != "" {
			check("user", IsLoginName, "a valid user name", host.Login.User)
		}
		if host.Login.Port != "" {
			check("port", isPort, "a port", host.Login.Port)
		}
		check("units", isService, "the name of a service", host.Units...)
		check("address", IsAddress, "a valid IPv4 host address", strings.Fields(host.Address)...)
	}
	return errs
}

var (
	yamlLine = lazyregexp.New(`line (\d+): (.*)`)
	yamlType = lazyregexp.New(`cannot unmarshal !!(.*) into .*`)
)

// yamlError reformats a YAML library's error about a node's file as "FILE:LINE: problem".
func (c *Cluster) yamlError(f File, err error) error {
	found := yamlLine.FindStringSubmatch(err.Error())
	if found == nil {
		return fmt.Errorf("%s: %w", c.place(f, 1), err)
	}
	problem := yamlType.ReplaceAllString(found[2], "unexpected $1")
	return fmt.Errorf("%s:%s: %s", path.Join(c.Name, f.From), found[1], problem)
}
