package store

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"

	"github.com/minio/minio-go/v7"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// failure is an error with a redacted message. The original message from the library or the server may contain credentials.
type failure struct {
	text  string
	kinds []error
}

func (f *failure) Error() string   { return f.text }
func (f *failure) Unwrap() []error { return f.kinds }

// failed translates an error of the S3 library for callers. It does not wrap that error,
// whose text is not scrubbed.
func (b *bucket) failed(ctx context.Context, a attempt, err error) error {
	if done := (*failure)(nil); errors.As(err, &done) {
		return err
	}
	text := err.Error()
	advice := ""
	var kinds []error
	var told minio.ErrorResponse
	var address *url.Error
	switch end := ctx.Err(); {
	case errors.Is(end, context.DeadlineExceeded):
		kinds = []error{ErrUnavailable, end}
		advice = "the server did not respond in time: check that it is reachable and not overloaded"
	case end != nil:
		kinds = []error{end}
	case errors.As(err, &told):
		text = told.Code + ": " + told.Error()
		kinds, advice = meaning(told)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		advice = hintAuthority
	case errors.As(err, new(x509.HostnameError)):
		advice = "use a host name in the S3 endpoint that matches the server's certificate"
	case errors.As(err, new(tls.RecordHeaderError)), errors.As(err, &address) && address.Err.Error() == "http: server gave HTTP response to HTTPS client":
		advice = "the server does not use TLS: specify the S3 endpoint as http://HOST:PORT"
	case errors.As(err, new(net.Error)), address != nil, errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		kinds = []error{ErrUnavailable}
		advice = "check that the server is running and reachable, then try again"
	}
	for _, kind := range kinds {
		text += " (" + kind.Error() + ")"
	}
	return hint.Default(&failure{a.doing + " " + a.on + ": " + scrub(text, b.known.parts()), kinds}, advice)
}

var (
	// refusesPathStyle matches the codes of Alibaba OSS, Tencent COS and Volcengine TOS, and the messages of other vendors.
	refusesPathStyle = lazyregexp.New(`(?i)SecondLevelDomainForbidden|InvalidPathAccess|PathStyleDomainForbidden|\b(path|virtual[- ]host(ed|ing)?)[- ]style\b`)
	// needsCustomerKey matches the messages of Amazon S3, and those that name the missing header.
	needsCustomerKey = lazyregexp.New(`(?i)stored using a form of server.side.encryption|server.side.encryption.(with.)?customer`)
)

const hintCustomerKey = "firedrill cannot send that key, so download the object with `aws s3 cp --sse-c --sse-c-key KEY`, and pass the file"

// meaning maps an S3 error response to sentinel errors and a hint.
func meaning(told minio.ErrorResponse) (kinds []error, advice string) {
	// These come first, because a server may give them a general code such as AccessDenied.
	if refusesPathStyle.MatchString(told.Code + " " + told.Message) {
		return nil, "the server requires the bucket in the host name: run `aws configure set s3.addressing_style virtual`, and use a DNS name as the endpoint"
	}
	if needsCustomerKey.MatchString(told.Message) {
		return nil, "the object is encrypted with a customer-provided key (SSE-C): " + hintCustomerKey
	}

	switch told.Code {
	case minio.NoSuchBucket:
		return []error{ErrNotFound}, "create the bucket or specify an existing bucket, and check that this is an S3 endpoint"
	case minio.NoSuchKey:
		return []error{ErrNotFound}, "list the store to see which backups it has"
	case "BadDigest", "XAmzContentSHA256Mismatch", "InvalidDigest", "IncompleteBody":
		return []error{ErrDamaged}, "the object was corrupted in transit and was not stored: upload it again"
	case "SignatureDoesNotMatch", "InvalidAccessKeyId", "InvalidTokenId", "ExpiredToken", "XAdminUserNotFound": // the last is versitygw's
		return nil, "the server rejected the credentials: check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or AWS_PROFILE"
	case "AccessDenied":
		return []error{fs.ErrPermission}, "the credentials need list and get permissions under the prefix, put to take backups, " +
			"and delete to remove old backups. To rehearse, get is enough if you specify the full key of an existing object"
	case "InvalidObjectState":
		return nil, "the object is archived: restore it with `aws s3api restore-object`, or specify another object"
	case "RequestTimeTooSkewed":
		return nil, "correct this machine's clock"
	case "AuthorizationHeaderMalformed", "InvalidRegion", "PermanentRedirect", "IllegalLocationConstraintException":
		return nil, "set AWS_REGION to the bucket's region"
	}
	switch {
	case told.StatusCode == http.StatusBadRequest && told.Message == told.Code: // the response to HEAD has no body
		return nil, "the server gave no reason. If the object is encrypted with a customer-provided key (SSE-C), " + hintCustomerKey
	case told.StatusCode >= http.StatusInternalServerError, told.StatusCode == http.StatusTooManyRequests, told.StatusCode == http.StatusRequestTimeout:
		return []error{ErrUnavailable}, "the server is unavailable: try again later"
	}
	return nil, "check that this is an S3 endpoint, and read the server's log"
}
