package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/aws/aws-sdk-go-v2/aws"
	awscredentials "github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Credentials are for an S3 server. They never print or encode their secret.
type Credentials struct{ AccessKey, SecretKey string }

const redacted = "(S3 credentials)"

// Format prints a fixed placeholder for every verb.
func (Credentials) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, redacted) }

// MarshalText returns a fixed placeholder, which JSON encoding uses too.
func (Credentials) MarshalText() ([]byte, error) { return []byte(redacted), nil }

const hintCredentials = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE to a profile in ~/.aws/credentials"
const hintAuthority = "set AWS_CA_BUNDLE, or the profile's ca_bundle, to a PEM file with the server's CA"

// known gives minio-go the credentials of the AWS SDK. It remembers every value, so that all can be redacted even after they
// were renewed.
type known struct {
	profile profile
	source  aws.CredentialsProvider

	mu  sync.Mutex
	got []string
}

// IsExpired is always true, because the source has its own cache.
func (*known) IsExpired() bool { return true }

func (k *known) Retrieve() (credentials.Value, error) { return k.retrieve(context.Background()) }

func (k *known) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	return k.retrieve(cmp.Or(c.Context, context.Background()))
}

// retrieve returns the current credentials. It does not wrap the SDK's errors, which may quote secrets.
func (k *known) retrieve(ctx context.Context) (credentials.Value, error) {
	got, err := k.remembering(k.source).Retrieve(ctx)
	switch name := k.profile.name; {
	case err == nil:
		return credentials.Value{
			AccessKeyID: got.AccessKeyID, SecretAccessKey: got.SecretAccessKey, SessionToken: got.SessionToken, SignerType: credentials.SignatureV4,
		}, nil
	case ctx.Err() != nil:
		err = ctx.Err()
	case errors.As(err, new(*processcreds.ProviderError)):
		err = hint.Add(fmt.Errorf("the credential_process of the profile %q failed, or printed no JSON with Version 1, AccessKeyId and SecretAccessKey", name),
			"run the command yourself to see its output, or "+hintProfile)
	case errors.Is(err, errNoMetadata) && k.profile.shared.CredentialSource != "":
		err = hint.Add(fmt.Errorf("the profile %q needs Ec2InstanceMetadata, but %w", name, errNoMetadata), hintExport)
	case errors.Is(err, errNoMetadata), errors.As(err, new(*awscredentials.StaticCredentialsEmptyError)):
		err = hint.Add(fmt.Errorf("found no credentials in the environment, and no usable credentials in the AWS profile %q", name),
			hintCredentials+"; for an instance's role, "+hintExport)
	case k.profile.shared.SSORoleName != "":
		err = hint.Add(fmt.Errorf("the SSO session of the profile %q returned no credentials", name), "run `aws sso login`, or "+hintProfile)
	default:
		err = hint.Add(fmt.Errorf("get the credentials of the IAM role or task: %s", scrub(err.Error(), k.parts())),
			"check the role's permissions, and that its endpoint is reachable. For a private CA, set AWS_CA_BUNDLE")
	}
	return credentials.Value{}, err
}

// remembering returns source, with its values added to those that are redacted.
func (k *known) remembering(source aws.CredentialsProvider) aws.CredentialsProvider {
	return aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		value, err := source.Retrieve(ctx)
		k.mu.Lock()
		defer k.mu.Unlock()
		for _, part := range []string{value.SecretAccessKey, value.SessionToken, value.AccessKeyID} {
			if part != "" && !slices.Contains(k.got, part) {
				k.got = append(k.got, part)
			}
		}
		return value, err
	})
}

func (k *known) parts() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.got)
}

var signatures = lazyregexp.New(`Signature=[0-9a-f]+`)

// scrub removes credentials and signatures from a text, because servers may quote requests.
func scrub(text string, parts []string) string {
	text = signatures.ReplaceAllString(text, "Signature="+redacted)
	for _, part := range parts {
		text = strings.ReplaceAll(text, part, redacted)
	}
	return text
}
