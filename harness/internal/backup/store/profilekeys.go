package store

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// ownKeys returns the credentials that a profile has without a role. The order is that of botocore's ProfileProviderBuilder,
// except that stored keys precede SSO, because login tools store the keys of a session. The parts of a key are never taken
// from two files.
func (p profile) ownKeys() credentials.Provider {
	from := p.credentials[p.name]
	switch command := p.get("credential_process"); {
	case from["aws_access_key_id"] != "":
	case p.get("sso_role_name") != "":
		return &credentials.FileAWSCredentials{Profile: p.name}
	case command != "":
		return &credentialProcess{profile: p.name, command: command}
	default:
		from = p.config[p.name]
	}
	return &credentials.Static{
		AccessKeyID: from["aws_access_key_id"], SecretAccessKey: from["aws_secret_access_key"],
		SessionToken: cmp.Or(from["aws_security_token"], from["aws_session_token"]), SignerType: credentials.SignatureV4}
}

// errProcess is the prefix of a credentialProcess's errors. These never quote the command's arguments or output, which may
// contain secrets.
var errProcess = errors.New("the credential_process")

// credentialProcess runs a profile's command, without a shell, as botocore's ProcessProvider does. It runs it again only
// when the credentials expire.
type credentialProcess struct {
	profile, command string
	value            credentials.Value
}

// IsExpired is true a minute early, so that a request still arrives in time.
func (p *credentialProcess) IsExpired() bool {
	return p.value.AccessKeyID == "" || (!p.value.Expiration.IsZero() && time.Until(p.value.Expiration) < time.Minute)
}

func (p *credentialProcess) Retrieve() (credentials.Value, error) {
	return p.RetrieveWithCredContext(nil)
}

func (p *credentialProcess) RetrieveWithCredContext(c *credentials.CredContext) (_ credentials.Value, err error) {
	ctx := context.Background()
	if c != nil && c.Context != nil {
		ctx = c.Context
	}
	if p.IsExpired() {
		if p.value, err = p.run(ctx); err != nil {
			err = fmt.Errorf("%w of the profile %q returned no credentials: %w", errProcess, p.profile, err)
		}
	}
	return p.value, err
}

func (p *credentialProcess) run(ctx context.Context) (value credentials.Value, err error) {
	args, ok := splitWords(p.command)
	if !ok || len(args) == 0 {
		return value, errors.New("its command has an unclosed quote")
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.WaitDelay = time.Second // it may leave an agent running that keeps its output open
	out, err := cmd.Output()
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return value, err
	}
	var answer struct {
		Version                                   int
		AccessKeyID                               string `json:"AccessKeyId"`
		SecretAccessKey, SessionToken, Expiration string
	}
	if json.Unmarshal(out, &answer) != nil || answer.Version != 1 || answer.AccessKeyID == "" || answer.SecretAccessKey == "" {
		return value, errors.New("its output is not JSON with Version 1, AccessKeyId and SecretAccessKey")
	}
	value = credentials.Value{AccessKeyID: answer.AccessKeyID, SecretAccessKey: answer.SecretAccessKey, SessionToken: answer.SessionToken, SignerType: credentials.SignatureV4}
	if value.Expiration, err = time.Parse(time.RFC3339, answer.Expiration); err != nil && answer.Expiration != "" {
		value.Expiration = time.Now() // botocore accepts more date formats; treating the credentials as expired is always safe
	}
	return value, nil
}
