package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	awscredentials "github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/logging"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	sessionName = "firedrill"
	hintExport  = "set the variables that `aws configure export-credentials --format env` prints"
)

// choose returns the source of the credentials for the S3 server s3, and sends no request.
func (k *known) choose(ctx context.Context, given Credentials, s3 string, transport *http.Transport) (aws.CredentialsProvider, error) {
	p := k.profile
	hasID := os.Getenv("AWS_ACCESS_KEY_ID")+os.Getenv("AWS_ACCESS_KEY") != ""
	hasSecret := os.Getenv("AWS_SECRET_ACCESS_KEY")+os.Getenv("AWS_SECRET_KEY") != ""
	switch {
	case given.AccessKey != "" && given.SecretKey != "":
		return awscredentials.NewStaticCredentialsProvider(given.AccessKey, given.SecretKey, ""), nil
	case given != Credentials{}:
		return nil, errors.New("the credentials lack the access key ID or the secret access key")
	case hasID && !hasSecret:
		return nil, hint.Add(errors.New("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not"), hintCredentials)
	case hasSecret && !hasID:
		return nil, hint.Add(errors.New("AWS_SECRET_ACCESS_KEY is set, but AWS_ACCESS_KEY_ID is not"), hintCredentials)
	case hasID && p.shared.CredentialSource != "Environment": // these work whatever is wrong with the profile
		return awscredentials.StaticCredentialsProvider{Value: p.env.Credentials}, nil
	case p.invalid != nil:
		return nil, p.invalid
	case p.shared.RoleARN != "" && (hasID || p.env.WebIdentityTokenFilePath == "") && p.sendsOtherKeyToAmazon(ctx, s3):
		return nil, hint.Add(fmt.Errorf("the profile %q has a role, but no STS endpoint, and the S3 server is not Amazon's", p.name),
			"set AWS_ENDPOINT_URL_STS, or endpoint_url in the profile %q", p.name)
	}

	c, err := config.LoadDefaultConfig(ctx, func(o *config.LoadOptions) error {
		k.configure(ctx, o, transport)
		if hasID { // the SDK prefers a profile to the variables' key only if the program names it
			o.SharedConfigProfile = p.name
		}
		return nil
	})
	if errors.As(err, new(config.AssumeRoleTokenProviderNotSetError)) {
		return nil, hint.Add(fmt.Errorf("the profile %q needs mfa_serial, which is not supported", p.name), hintExport)
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("read the AWS profile %q: %w", p.name, err), hintProfile)
	}
	return c.Credentials, nil
}

var amazon = lazyregexp.New(`^$|\.amazonaws\.com(\.cn)?(:443)?/?$`)

// sendsOtherKeyToAmazon reports whether the profile would ask Amazon for its role with a key that is meant for another server.
func (p profile) sendsOtherKeyToAmazon(ctx context.Context, s3 string) bool {
	isAmazons := amazon.MatchString(s3)
	for source := p.shared.Source; source != nil; source = source.Source {
		isAmazons = isAmazons && amazon.MatchString(p.named(ctx, source.Profile).server(ctx, "S3"))
	}
	return !isAmazons && p.server(ctx, "STS") == ""
}

// configure makes the SDK connect as transport does, stay silent, and leave the instance metadata service alone.
func (k *known) configure(ctx context.Context, o *config.LoadOptions, transport *http.Transport) {
	configFile, credentialsFile := k.profile.files()
	o.SharedConfigFiles = []string{configFile}
	o.SharedCredentialsFiles = []string{credentialsFile}
	o.DefaultRegion = "us-east-1"
	o.Logger = logging.Nop{}
	o.CredentialsCacheOptions = func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = time.Minute } // a request must arrive in time

	client := awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) {
		t.Proxy = transport.Proxy
		t.DialContext = transport.DialContext
		t.TLSClientConfig = transport.TLSClientConfig.Clone()
		t.ResponseHeaderTimeout = transport.ResponseHeaderTimeout
		t.DisableKeepAlives = true // the SDK cannot close its idle connections
	})
	o.HTTPClient = client
	o.EndpointCredentialOptions = func(o *endpointcreds.Options) { o.HTTPClient = client }

	o.DefaultsModeOptions.Mode = aws.DefaultsModeLegacy // "auto" asks the metadata service for the region
	o.EC2IMDSClientEnableState = imds.ClientDisabled
	o.EC2RoleCredentialOptions = func(o *ec2rolecreds.Options) { o.Client = noMetadata{} }

	// The SDK makes its STS clients before it resolves endpoint_url and AWS_ENDPOINT_URL (config.defaultAWSConfigResolvers), so
	// they would ask Amazon. It calls each of these functions twice, and the first time without a client.
	direct := func(o *sts.Options) {
		o.BaseEndpoint = nil
		if server := k.profile.server(ctx, "STS"); server != "" {
			o.BaseEndpoint = &server
		}
	}
	o.WebIdentityRoleCredentialOptions = func(o *stscreds.WebIdentityRoleOptions) {
		o.RoleSessionName = cmp.Or(o.RoleSessionName, sessionName)
		if client, ok := o.Client.(*sts.Client); ok {
			o.Client = sts.New(client.Options(), direct)
		}
	}
	o.AssumeRoleCredentialOptions = func(o *stscreds.AssumeRoleOptions) {
		o.RoleSessionName = cmp.Or(o.RoleSessionName, sessionName)
		if client, ok := o.Client.(*sts.Client); ok {
			o.Client = sts.New(client.Options(), direct, func(o *sts.Options) { o.Credentials = k.remembering(o.Credentials) })
		}
	}
}

// errNoMetadata means that the SDK has come to its last source of credentials, the instance metadata service.
var errNoMetadata = errors.New("the instance metadata service is never queried")

type noMetadata struct{}

func (noMetadata) GetMetadata(context.Context, *imds.GetMetadataInput, ...func(*imds.Options)) (*imds.GetMetadataOutput, error) {
	return nil, errNoMetadata
}
