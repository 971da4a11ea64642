package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// Credentials are for an S3 server. They never print or encode their secret.
type Credentials struct{ AccessKey, SecretKey string }

const redacted = "(S3 credentials)"

// Format prints that these are credentials, whatever the verb.
func (Credentials) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, redacted) }

// MarshalText encodes that these are credentials, in JSON too.
func (Credentials) MarshalText() ([]byte, error) { return []byte(redacted), nil }

const hintCredentials = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE to a profile in ~/.aws/credentials"

// known provides credentials and remembers all that it ever returned, because minio-go
// may read them again later.
type known struct {
	credentials.Provider
	mu  sync.Mutex
	got []string
}

func (k *known) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	value, err := k.Provider.RetrieveWithCredContext(c)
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

// find finds credentials and reads them once, so that missing ones show before the first
// request. It hides the errors of the libraries that read the files, because they quote
// lines.
func (c Credentials) find(ctx context.Context, client *http.Client) (*known, error) {
	if c != (Credentials{}) {
		if c.AccessKey == "" || c.SecretKey == "" {
			return nil, errors.New("the credentials lack one of their two parts")
		}
		return &known{Provider: &credentials.Static{Value: credentials.Value{
			AccessKeyID: c.AccessKey, SecretAccessKey: c.SecretKey, SignerType: credentials.SignatureV4,
		}}}, nil
	}
	id := os.Getenv("AWS_ACCESS_KEY_ID") + os.Getenv("AWS_ACCESS_KEY")
	secret := os.Getenv("AWS_SECRET_ACCESS_KEY") + os.Getenv("AWS_SECRET_KEY")
	switch {
	case id != "" && secret != "":
		return &known{Provider: &credentials.EnvAWS{}}, nil
	case id != "":
		return nil, hint.Add(errors.New("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not"), hintCredentials)
	case secret != "":
		return nil, hint.Add(errors.New("AWS_SECRET_ACCESS_KEY is set, but AWS_ACCESS_KEY_ID is not"), hintCredentials)
	}
	if ofTheTask() {
		role := &credentials.IAM{}
		if os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "" { // see "Service-specific endpoints" in the AWS SDKs and Tools Reference Guide
			role.Endpoint = cmp.Or(os.Getenv("AWS_ENDPOINT_URL_STS"), os.Getenv("AWS_ENDPOINT_URL"))
		}
		task := &known{Provider: role}
		if _, err := task.RetrieveWithCredContext(&credentials.CredContext{Client: client, Context: ctx}); err != nil {
			return nil, hint.Add(errors.New("the environment names a web identity or a task's credentials, and they could not be had"), "check that the role allows it, and that its endpoint is reachable")
		}
		return task, nil
	}
	profile := os.Getenv("AWS_PROFILE")
	if profile == "" {
		profile = "default"
	}
	files := &known{Provider: &credentials.FileAWSCredentials{Profile: profile}}
	value, err := files.RetrieveWithCredContext(&credentials.CredContext{Client: client})
	if end := ctx.Err(); end != nil {
		return nil, end
	}
	if err != nil || value.AccessKeyID == "" || value.SecretAccessKey == "" {
		return nil, hint.Add(fmt.Errorf("there are no credentials: none in the environment, and none that can be used in the profile %q of the AWS files", profile), hintCredentials)
	}
	return files, nil
}

// ofTheTask reports whether the environment leads to credentials of a pod or a task. The address of a machine's own
// metadata is never asked.
func ofTheTask() bool {
	return slices.ContainsFunc([]string{"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI"},
		func(name string) bool { return os.Getenv(name) != "" })
}

var signatures = regexp.MustCompile(`Signature=[0-9a-f]+`)

// scrub removes credentials and signatures from a text, because servers may quote requests.
func scrub(text string, parts []string) string {
	text = signatures.ReplaceAllString(text, "Signature="+redacted)
	for _, part := range parts {
		text = strings.ReplaceAll(text, part, redacted)
	}
	return text
}
