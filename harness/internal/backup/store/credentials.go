package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"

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

// known wraps a credentials provider and remembers every value that it returned, so that all can be redacted even after
// minio-go has refreshed them.
type known struct {
	credentials.Provider
	mu  sync.Mutex
	got []string
}

func (k *known) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	return k.remember(k.Provider.RetrieveWithCredContext(c))
}

func (k *known) remember(value credentials.Value, err error) (credentials.Value, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, part := range []string{value.SecretAccessKey, value.SessionToken, value.AccessKeyID} {
		if part != "" && !slices.Contains(k.got, part) {
			k.got = append(k.got, part)
		}
	}
	return value, err
}

func (k *known) parts() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.got)
}

// find chooses the credentials for the S3 server s3, and sends no request. It never chooses a machine's metadata service.
func (k *known) find(given Credentials, p profile, s3 string) (err error) {
	id := os.Getenv("AWS_ACCESS_KEY_ID") + os.Getenv("AWS_ACCESS_KEY")
	secret := os.Getenv("AWS_SECRET_ACCESS_KEY") + os.Getenv("AWS_SECRET_KEY")
	task := os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") + os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI")
	profileHasSource := p.get("aws_access_key_id")+p.get("source_profile")+p.get("web_identity_token_file")+p.get("sso_role_name")+p.get("credential_process") != ""
	var source string // the chosen provider, as a value of credential_source
	switch {
	case given.AccessKey != "" && given.SecretKey != "":
		k.Provider = &credentials.Static{AccessKeyID: given.AccessKey, SecretAccessKey: given.SecretKey, SignerType: credentials.SignatureV4}
		return nil
	case given != Credentials{}:
		return errors.New("the credentials lack the access key ID or the secret access key")
	case id != "" && secret != "":
		k.Provider = &credentials.EnvAWS{}
		source = "Environment"
	case id != "":
		return hint.Add(errors.New("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not"), hintCredentials)
	case secret != "":
		return hint.Add(errors.New("AWS_SECRET_ACCESS_KEY is set, but AWS_ACCESS_KEY_ID is not"), hintCredentials)
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		k.Provider = &credentials.IAM{Endpoint: p.server("sts")}
	case task != "" && !profileHasSource:
		k.Provider = &credentials.IAM{}
		source = "EcsContainer"
	}
	if isRoleSource := source != "" && p.get("credential_source") == source && p.get("role_arn") != ""; k.Provider == nil || isRoleSource {
		k.Provider, err = k.ofProfile(p, s3, nil)
	}
	if err != nil && p.get("aws_access_key_id") != "" {
		k.Provider = p.ownKeys() // a login tool has assumed the role, and stored its keys
		err = nil
	}
	return err
}

// read reads the credentials once, so that missing ones show before the first request. It hides the errors of the
// libraries that read the files, because they quote lines.
func (k *known) read(ctx context.Context, client *http.Client, p profile) error {
	value, err := k.RetrieveWithCredContext(&credentials.CredContext{Client: client, Context: ctx})
	_, ofTask := k.Provider.(*credentials.IAM)
	missing := err != nil || value.AccessKeyID == "" || value.SecretAccessKey == ""
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, new(credentials.ErrorResponse)), errors.As(err, new(*url.Error)), err != nil && ofTask:
		return hint.Add(fmt.Errorf("get the credentials of the IAM role or task: %s", scrub(err.Error(), k.parts())),
			"check the role's permissions, and that its endpoint is reachable. For a private CA, set AWS_CA_BUNDLE")
	case errors.Is(err, errProcess):
		return hint.Add(err, "run the command yourself to see its output, or check the profile with `aws configure list`")
	case missing && p.get("sso_role_name") != "":
		return hint.Add(fmt.Errorf("the SSO session of the profile %q returned no credentials", p.name),
			"run `aws sso login`, or check the profile with `aws configure list`")
	case missing && p.invalid != nil:
		return p.invalid
	case missing:
		return hint.Add(fmt.Errorf("found no credentials in the environment, and no usable credentials in the AWS profile %q", p.name), hintCredentials)
	}
	return nil
}

// ofProfile returns a profile's credentials, as in AWS's "Assume role credential provider". chain lists the profiles that led
// to p through source_profile.
func (k *known) ofProfile(p profile, s3 string, chain []profile) (_ credentials.Provider, err error) {
	if p.get("role_arn") == "" || (len(chain) > 0 && p.get("aws_access_key_id") != "") {
		return p.ownKeys(), nil
	}
	chain = append(chain, p)
	amazon := lazyregexp.New(`^$|\.amazonaws\.com(\.cn)?(:443)?/?$`)
	source := p.other(p.get("source_profile"))
	sts := chain[0].server("sts")
	keyIsAmazons := amazon.MatchString(s3) && amazon.MatchString(source.server("s3"))
	region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), chain[0].get("region"), "us-east-1")
	r := &role{known: k, source: k.Provider}
	r.Options = credentials.STSAssumeRoleOptions{RoleARN: p.get("role_arn"), RoleSessionName: cmp.Or(p.get("role_session_name"), "firedrill"), ExternalID: p.get("external_id"), Location: region}
	r.STSEndpoint = cmp.Or(sts, "https://sts."+region+".amazonaws.com")
	if sts == "" && strings.HasPrefix(region, "cn-") {
		r.STSEndpoint += ".cn"
	}
	switch token := p.get("web_identity_token_file"); {
	case sts == "" && !keyIsAmazons:
		return nil, hint.Add(fmt.Errorf("the profile %q has a role, but no STS endpoint, and the S3 server is not Amazon's", p.name), "set AWS_ENDPOINT_URL_STS, or endpoint_url in the profile %q", chain[0].name)
	case p.get("mfa_serial") != "", p.get("credential_source") == "Ec2InstanceMetadata":
		return nil, hint.Add(fmt.Errorf("the profile %q needs mfa_serial or Ec2InstanceMetadata, which are not supported", p.name), "set the variables that `aws configure export-credentials --format env` prints")
	case token != "":
		web := &credentials.IAM{Endpoint: r.STSEndpoint}
		web.EKSIdentity.TokenFile = token
		web.EKSIdentity.RoleARN = r.Options.RoleARN
		web.EKSIdentity.RoleSessionName = r.Options.RoleSessionName
		return web, nil
	case source.name != "" && len(chain) < 10:
		r.source, err = k.ofProfile(source, s3, chain)
	case r.source == nil:
		return nil, hint.Add(fmt.Errorf("the profile %q has a role, but its source_profile or credential_source provides no credentials", p.name),
			hintCredentials)
	}
	return r, err
}

// role assumes a role with the credentials of its source, which may have to be renewed too.
type role struct {
	credentials.STSAssumeRole
	source credentials.Provider
	known  *known
}

func (r *role) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	source, err := r.known.remember(r.source.RetrieveWithCredContext(c))
	if err != nil || source.AccessKeyID == "" {
		return credentials.Value{}, err
	}
	r.Options.AccessKey = source.AccessKeyID
	r.Options.SecretKey = source.SecretAccessKey
	r.Options.SessionToken = source.SessionToken
	return r.STSAssumeRole.RetrieveWithCredContext(c)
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
