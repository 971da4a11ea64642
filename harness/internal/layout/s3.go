package layout

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// S3 describes the buckets that exist inside a drill. The workstation serves them.
type S3 struct {
	Buckets   []string
	Region    string
	Endpoints []string // URLs of the user's own servers, in addition to Amazon's
	Profiles  []string // the names of aws's profiles, and of rclone's remotes
}

// DefaultRegion is the region of S3's global endpoint.
const DefaultRegion = "us-east-1"

// ServerNames returns the host names and addresses of the server ("Virtual hosting of general purpose buckets" in Amazon S3's user guide).
func (s S3) ServerNames() []string {
	names := []string{"s3.amazonaws.com"}
	for _, region := range []string{DefaultRegion, s.Region} {
		names = append(names, "s3."+region+".amazonaws.com", "s3-"+region+".amazonaws.com")
	}
	for _, endpoint := range s.Endpoints {
		names = append(names, endpointURL.FindStringSubmatch(endpoint)[2])
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Addresses returns the addresses among ServerNames.
func (s S3) Addresses() (addresses []netip.Addr) {
	for _, server := range s.ServerNames() {
		if address, err := netip.ParseAddr(server); err == nil {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// Names returns the host names among ServerNames, and BUCKET.HOST for each bucket and host name.
func (s S3) Names() (names []string) {
	for _, server := range slices.DeleteFunc(s.ServerNames(), IsAddress) {
		names = append(names, server)
		for _, bucket := range s.Buckets {
			names = append(names, bucket+"."+server)
		}
	}
	return names
}

// Ports returns the scheme of each port of the server.
func (s S3) Ports() map[string]string {
	ports := map[string]string{"80": "http", "443": "https"}
	for _, endpoint := range s.Endpoints {
		if m := endpointURL.FindStringSubmatch(endpoint); m[3] != "" {
			ports[m[3]] = m[1]
		}
	}
	return ports
}

const bucketPattern = `[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]`

var (
	bucketName  = lazyregexp.New(`^` + bucketPattern + `$`)
	inBucket    = lazyregexp.New(`^s3://(` + bucketPattern + `)(/.*)?$`)
	regionName  = lazyregexp.New(`^[a-z0-9-]*$`)
	endpointURL = lazyregexp.New(`^(https?)://([\w.-]*[A-Za-z][\w-]*|[\d.]+)(?::([1-9]\d{0,4}))?/?$`)
)

// isEndpoint reports whether a URL has a host name, or an address that a machine of a drill can have.
func isEndpoint(text string) bool {
	m := endpointURL.FindStringSubmatch(text)
	return m != nil && (IsAddress(m[2]) || strings.ContainsFunc(m[2], unicode.IsLetter))
}

// readS3 sets c.S3 from the buckets in the "s3" setting and the buckets that hold backups.
func (c *Cluster) readS3(given settings) error {
	s3 := given.S3
	locations := []string{given.Backup}
	if given.Job != nil {
		locations = given.Job.Files
	}
	for _, location := range locations {
		if m := inBucket.FindStringSubmatch(location); m != nil && !slices.Contains(s3.Buckets, m[1]) {
			s3.Buckets = append(s3.Buckets, m[1])
		}
	}
	if len(s3.Buckets) == 0 {
		return nil
	}
	s3.Region = cmp.Or(s3.Region, DefaultRegion)
	for _, name := range s3.ServerNames() {
		isNode := func(m Member) bool { return slices.Contains(m.Names(), name) || m.Address.String() == name }
		if name == "localhost" || slices.ContainsFunc(c.Hosts(), isNode) {
			return fmt.Errorf("%s: the S3 server cannot use %s, because a node has that name or address", c.placeIn(given, "endpoints"), name)
		}
	}
	c.S3 = &s3
	return nil
}
