package store

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// bucket keeps objects under a prefix in a bucket of an S3 server.
type bucket struct {
	client    minio.Core
	transport *http.Transport
	known     *known
	name      string
	prefix    string // empty, or ends in a slash
	onePut    int64  // objects up to this many bytes are sent in one request
	part      int64  // the part size for larger objects, in bytes
}

const (
	// A single-request upload carries a checksum that the server verifies before it creates the object. In a multipart upload,
	// each part has its own checksum.
	onePut   = 1 << 30
	partSize = 64 << 20
	attempts = 3 // for a request that gets no response, or a 503
	// Metadata that Get verifies.
	metaSum   = "Firedrill-Sha256"
	metaBytes = "Firedrill-Bytes"
)

func openBucket(ctx context.Context, where string, o Options) (Store, error) {
	name, prefix, _ := strings.Cut(where, "/")
	prefix = strings.Trim(prefix, "/")
	if name == "" || strings.ContainsAny(where, "@?#") || strings.Contains(name, ":") || (prefix != "" && checkName(prefix) != nil) {
		return nil, errNoLocation
	}
	b := &bucket{name: name, onePut: onePut, part: partSize}
	if prefix != "" {
		b.prefix = prefix + "/"
	}
	open := attempt{"open store", b.String()}
	if err := b.connect(ctx, o); err != nil {
		return nil, open.failed(err)
	}
	for found := range b.client.ListObjectsIter(ctx, name, minio.ListObjectsOptions{Prefix: b.prefix, Recursive: true, MaxKeys: 1}) {
		if found.Err != nil {
			return nil, errors.Join(b.failed(ctx, open, found.Err), b.Close())
		}
		break
	}
	if err := ctx.Err(); err != nil {
		return nil, errors.Join(b.failed(ctx, open, err), b.Close())
	}
	return b, nil
}

// errNoLocation reports an invalid S3 location. It does not quote the location, which may contain a password before an @.
var errNoLocation = hint.Add(errors.New("open store: an S3 location must be s3://BUCKET or s3://BUCKET/PREFIX"),
	"put credentials in the environment or the AWS configuration files, and the server's address in the S3 endpoint")

// connect finds the server's address and the credentials, and sends no request to S3.
func (b *bucket) connect(ctx context.Context, o Options) error {
	p, err := readVariables()
	if err != nil && (o.Endpoint == "" || o.Credentials == Credentials{}) { // a drill's own server needs no variable
		return err
	}
	outsideProfile := cmp.Or(o.Endpoint, p.server(ctx, "S3")) != ""
	if o.Credentials == (Credentials{}) { // explicit credentials, as for a drill's own server, ignore the profile
		p = p.named(ctx, p.env.SharedConfigProfile)
	}
	server := cmp.Or(o.Endpoint, p.server(ctx, "S3"))
	// An unreadable profile may name another server, so do not fall back to Amazon.
	if p.invalid != nil && !outsideProfile {
		return p.invalid
	}
	if p.unread != nil && server == "" {
		return p.unread
	}
	host, secure, err := endpoint(cmp.Or(server, "s3.amazonaws.com"))
	if err != nil {
		return err
	}
	if b.transport, err = minio.DefaultTransport(true); err != nil { // STS may need TLS where S3 does not
		return err
	}
	if path := cmp.Or(p.env.CustomCABundle, p.shared.CustomCABundle); path != "" {
		tls := b.transport.TLSClientConfig
		system, _ := x509.SystemCertPool() // keep trusting the system CAs, because the bundle may be meant for another server
		tls.RootCAs = cmp.Or(tls.RootCAs, system, x509.NewCertPool())
		if bundle, err := wholefile.Read(path); !tls.RootCAs.AppendCertsFromPEM(bundle) && secure {
			if err == nil {
				err = errors.New("it has no PEM certificate")
			}
			return hint.Add(fmt.Errorf("read the CA bundle %s: %w", path, err), hintAuthority)
		}
	}
	b.known = &known{profile: p}
	if b.known.source, err = b.known.choose(ctx, o.Credentials, server, b.transport); err != nil {
		return err
	}
	options := minio.Options{Creds: credentials.New(b.known), Secure: secure, Transport: b.transport, MaxRetries: attempts}
	options.Region = p.env.Region
	// Use the profile's region only for the profile's own endpoint, or to select an AWS partition. Other servers are asked for
	// the bucket's region.
	region := p.shared.Region
	otherPartition := strings.HasPrefix(region, "cn-") || strings.HasPrefix(region, "us-gov-")
	if !outsideProfile && (server != "" || otherPartition) {
		options.Region = cmp.Or(options.Region, region)
	}
	if net.ParseIP((&url.URL{Host: host}).Hostname()) == nil { // virtual-hosted addressing does not work with an IP address
		options.BucketLookup = map[string]minio.BucketLookupType{"virtual": minio.BucketLookupDNS, "path": minio.BucketLookupPath}[p.s3.Key("addressing_style").String()]
	}
	if b.client.Client, err = minio.New(host, &options); err != nil {
		return err
	}
	_, err = b.known.retrieve(ctx) // so that missing credentials show before the first request
	return err
}

// endpoint splits the URL of a server.
func endpoint(given string) (host string, secure bool, err error) {
	if !strings.Contains(given, "://") {
		given = "https://" + given
	}
	u, err := url.Parse(given)
	if err != nil || u.Host == "" || u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" || (u.Scheme != "http" && u.Scheme != "https") {
		return "", false, hint.Add(errors.New("the S3 endpoint must be a URL with only a host and an optional port"),
			"use http://HOST:PORT or https://HOST:PORT, without credentials or path")
	}
	return u.Host, u.Scheme == "https", nil
}

func (b *bucket) String() string {
	return strings.TrimSuffix("s3://"+b.name+"/"+b.prefix, "/")
}

func (b *bucket) Close() error {
	b.transport.CloseIdleConnections()
	return nil
}

func (b *bucket) on(doing, name string) (attempt, error) { return on(doing, b.String(), name) }

func (b *bucket) Get(ctx context.Context, name string, w io.Writer) (Object, error) {
	a, err := b.on("get", name)
	if err != nil {
		return Object{}, err
	}
	o, err := b.get(ctx, a, b.prefix+name, false, w)
	if err != nil {
		return Object{}, err
	}
	o.Name = name
	return o, nil
}

// get writes the object with this key to w. If take is true, it accepts an object without firedrill's SHA-256 metadata.
func (b *bucket) get(ctx context.Context, a attempt, key string, take bool, w io.Writer) (Object, error) {
	body, info, _, err := b.client.GetObject(ctx, b.name, key, minio.GetObjectOptions{})
	if err != nil {
		return Object{}, b.failed(ctx, a, err)
	}
	defer body.Close()
	recorded := info.UserMetadata[metaSum]
	bytes := int64(-1)
	switch {
	case recorded == "" && !take:
		return Object{}, a.unchecked()
	case recorded != "" && !isSum(recorded):
		return Object{}, hint.Add(a.damaged("the SHA-256 that was stored with it is invalid"), hintDamaged)
	}
	if n, err := strconv.ParseInt(info.UserMetadata[metaBytes], 10, 64); err == nil && recorded != "" {
		bytes = n
	}
	sum := sha256.New()
	n, err := pump(ctx, io.MultiWriter(w, sum), body)
	if from := (readError{}); errors.As(err, &from) || (ctx.Err() != nil && err != nil) {
		return Object{}, b.failed(ctx, a, fmt.Errorf("the connection ended after %d of %d bytes: %w", n, info.Size, err))
	}
	if err != nil {
		return Object{}, a.failed(err)
	}
	o := Object{Name: key, Bytes: n, SHA256: hex.EncodeToString(sum.Sum(nil)), Modified: info.LastModified, Checked: recorded != ""}
	if err := a.whole(o, bytes, recorded); err != nil {
		return Object{}, err
	}
	return o, nil
}

func (b *bucket) Look(ctx context.Context, name string) (Object, error) {
	a, err := b.on("stat", name)
	if err != nil {
		return Object{}, err
	}
	return b.look(ctx, a, name)
}

func (b *bucket) look(ctx context.Context, a attempt, name string) (Object, error) {
	info, err := b.client.StatObject(ctx, b.name, b.prefix+name, minio.StatObjectOptions{})
	if err != nil {
		return Object{}, b.failed(ctx, a, err)
	}
	sum := info.UserMetadata[metaSum]
	return Object{Name: name, Bytes: info.Size, SHA256: sum, Modified: info.LastModified, Checked: sum != ""}, nil
}

func (b *bucket) List(ctx context.Context) ([]Object, error) {
	all, err := b.below(ctx, attempt{"list", b.String()}, b.prefix)
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i].Name = strings.TrimPrefix(all[i].Name, b.prefix)
	}
	return slices.DeleteFunc(all, func(o Object) bool { return checkName(o.Name) != nil }), nil
}

// below lists the objects whose keys begin with prefix, sorted by key.
func (b *bucket) below(ctx context.Context, a attempt, prefix string) ([]Object, error) {
	var all []Object
	for found := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: prefix, Recursive: true, WithRestoreStatus: true}) {
		if found.Err != nil {
			return nil, b.failed(ctx, a, found.Err)
		}
		if !strings.HasPrefix(found.Key, prefix) { // only a faulty server lists it, and it may be another cluster's backup
			continue
		}
		if found.Restore != nil && !found.Restore.OngoingRestore {
			found.StorageClass = ""
		}
		all = append(all, Object{Name: found.Key, Bytes: found.Size, Modified: found.LastModified, Tier: found.StorageClass})
	}
	if err := ctx.Err(); err != nil {
		return nil, b.failed(ctx, a, err)
	}
	slices.SortFunc(all, byName)
	return all, nil
}

// Remove first checks that the object exists and that firedrill stored it, because S3's delete succeeds regardless.
func (b *bucket) Remove(ctx context.Context, name string) error {
	a, err := b.on("remove", name)
	if err != nil {
		return err
	}
	if o, err := b.look(ctx, a, name); err != nil {
		return err
	} else if !o.Checked {
		return a.foreign()
	}
	if err := b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{}); err != nil {
		return b.failed(ctx, a, err)
	}
	return nil
}
