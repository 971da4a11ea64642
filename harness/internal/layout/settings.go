package layout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const settingsFile = "cluster.yaml"

// settings is cluster.yaml. It has the facts that the nodes' files do not tell.
type settings struct {
	SSHUser                string `yaml:"ssh-user"`
	SSHPort                string `yaml:"ssh-port"`
	EtcdVersion            string `yaml:"etcd-version"`
	Backup, Unit, Manifest string
	Units                  []string
	Auth                   string
	Passwords              map[string]string
	Clients                []struct{ CA, Cert, Key string } `yaml:"client-certificates"`
	Hosts                  map[string]struct {
		Address string
		Aliases []string
		Etcd    *bool
		Units   []string
	}
	Job *BackupJob `yaml:"backup-job"`
	S3  S3

	file File
}

// placeIn returns the line of a key in cluster.yaml.
func (c *Cluster) placeIn(given settings, key string) string {
	return c.place(given.file, given.file.lineOf(key))
}

const settingsKeys = "its keys are ssh-user, ssh-port, backup, etcd-version, unit, manifest, units, auth, passwords (by user), " +
	"backup-job (with script, user, cron, timer, path and decrypt, and the lists files, hosts and lines), " +
	"s3 (with region, and the lists buckets, endpoints and profiles), " +
	"client-certificates (a list, with ca, cert and key) and hosts (by name, with address, aliases, etcd and units)"

// port returns the port of ssh, or 0 if it is invalid.
func (s settings) port() uint16 {
	port, err := strconv.ParseUint(s.SSHPort, 10, 16)
	if err != nil {
		return 0
	}
	return uint16(port)
}

// member returns a host with the address and the aliases that cluster.yaml gives it.
func (s settings) member(hostname string) Member {
	address, _ := netip.ParseAddr(s.Hosts[hostname].Address) // it was checked, or is empty
	return Member{Hostname: hostname, Address: address, Aliases: slices.Clone(s.Hosts[hostname].Aliases)}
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

func isAuth(text string) bool { return text == "" || text == byPassword || text == byCertificate }

func isService(name string) bool { return unitName.MatchString(name) && !notService.MatchString(name) }

func (c *Cluster) readSettings(files []File) (s settings, err error) {
	s = settings{SSHUser: "ops", SSHPort: "22", Backup: "/var/backups/etcd/latest.db"}
	at := slices.IndexFunc(files, func(f File) bool { return f.From == settingsFile || f.From == "cluster.yml" })
	if at < 0 {
		return s, nil
	}
	f := files[at]
	s.file = f
	d := yaml.NewDecoder(strings.NewReader(f.text()))
	d.KnownFields(true)
	if err := d.Decode(&s); err != nil && !errors.Is(err, io.EOF) {
		return s, hint.Add(c.yamlError(f, err), settingsKeys)
	}
	check := func(valid func(string) bool, noun string, values ...string) {
		for _, value := range values {
			if err == nil && !valid(value) {
				err = fmt.Errorf("%s: %q is not %s", c.place(f, f.lineOf(cmp.Or(value, "client-certificates"))), value, noun)
			}
		}
	}
	check(userName.MatchString, "a valid user name", s.SSHUser)
	check(isBackupFile, "the absolute path of a file", s.Backup)
	check(bucketName.MatchString, "a valid name of a bucket", s.S3.Buckets...)
	check(regionName.MatchString, "a region, such as eu-central-1", s.S3.Region)
	check(endpointURL.MatchString, "a URL with a host name, such as https://minio.example.org:9000", s.S3.Endpoints...)
	check(hostName.MatchString, "a valid name of a profile", s.S3.Profiles...)
	if s.Job != nil {
		check(isLocation, "the absolute path of a directory, or s3://BUCKET/PREFIX", s.Job.Files...)
		check(userName.MatchString, "a valid user name", cmp.Or(s.Job.User, "root"))
	} else if strings.Contains("\n"+f.text(), "\nbackup-job:") {
		s.Job = &BackupJob{} // an empty key must not pass for no job
	}
	check(func(string) bool { return s.port() != 0 }, "a port", s.SSHPort)
	check(version.MatchString, "a version, such as 3.6.5", s.EtcdVersion)
	check(isAuth, "a way to log in: write "+byPassword+" or "+byCertificate, s.Auth)
	check(isService, "the name of a service", s.Units...)
	for user := range s.Passwords {
		check(func(string) bool { return user != "" && s.Passwords[user] != "" }, "a user with a password", user)
	}
	for _, client := range s.Clients {
		check(filePath.MatchString, "the absolute path of a certificate or a key", client.Cert, client.Key, cmp.Or(client.CA, client.Cert))
	}
	for _, host := range s.Hosts {
		check(hostName.MatchString, "a valid host name", host.Aliases...)
		check(isService, "the name of a service", host.Units...)
		check(IsAddress, "an IPv4 address that a host can have", strings.Fields(host.Address)...)
	}
	return s, err
}

var (
	yamlLine    = lazyregexp.New(`line (\d+): (.*)`)
	yamlUnknown = lazyregexp.New(`field (.*) not found in type .*`)
	yamlType    = lazyregexp.New(`cannot unmarshal !!(.*) into .*`)
)

// yamlError puts the line of a YAML library's error behind the name of the file.
func (c *Cluster) yamlError(f File, err error) error {
	found := yamlLine.FindStringSubmatch(err.Error())
	if found == nil {
		return fmt.Errorf("%s: %w", c.place(f, 1), err)
	}
	problem := yamlType.ReplaceAllString(yamlUnknown.ReplaceAllString(found[2], "unknown key $1"), "unexpected $1")
	return fmt.Errorf("%s:%s: %s", path.Join(c.Name, f.From), found[1], problem)
}
