// Package store keeps backups in a directory or an S3 bucket. Put stores an object atomically together with its SHA-256, and
// Get verifies that checksum.
//
// Bucket gives read-only access to every object in a bucket that other tools write to.
//
// This is the only package that uses S3 (minio-go) and sees its credentials. They never appear in errors or store names, and so
// cannot reach a step, transcript or manifest. The package does not depend on snapshots, hosts, drills or clocks: the caller
// verifies a fetched backup (harness/internal/etcd/dataset.Verify) and sets time limits through ctx.
//
// # Settings for S3
//
// firedrill reads the usual variables, and a profile of `~/.aws/config` and `~/.aws/credentials`, with the AWS SDK for Go. The
// profile is `AWS_PROFILE`, `AWS_DEFAULT_PROFILE` or `default`. `AWS_CONFIG_FILE` and `AWS_SHARED_CREDENTIALS_FILE` name other
// files.
//
// Each setting has these sources, in order of precedence:
//
//   - server: --s3-endpoint, `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL`, the profile's `services`, its `endpoint_url`, Amazon
//   - region: `AWS_REGION`, `AWS_DEFAULT_REGION`, the profile's `region` if the profile names the server, the server's answer
//   - CAs, besides the system's: `AWS_CA_BUNDLE`, the profile's `ca_bundle`
//   - credentials: `AWS_ACCESS_KEY_ID` with `AWS_SECRET_ACCESS_KEY`, `AWS_WEB_IDENTITY_TOKEN_FILE`, the profile's role, its keys,
//     its SSO, its `login_session`, its `credential_process`, `AWS_CONTAINER_CREDENTIALS_*`
//
// The bucket's name goes into the URL's path if the server is an IP address. Otherwise the profile's `addressing_style` decides:
// `virtual` or `path`. Without that setting, only well-known servers get the bucket in the host name.
//
// Without a server, the profile's region counts only for China and GovCloud. With `ignore_configured_endpoint_urls = true` or
// `AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true`, only --s3-endpoint names a server. A broken profile is an error unless the flag or
// the variables give both the server and the credentials. The instance metadata service is never queried.
//
// # Roles
//
// A profile with `role_arn` assumes that role, with `external_id` and `role_session_name` if it has them.
//
//   - With `source_profile`, it uses the credentials of that profile, which may have a role too.
//   - With `web_identity_token_file`, it uses that token.
//   - With `credential_source = Environment` or `EcsContainer`, it uses the credentials that the variables name.
//   - With `mfa_serial`, or `credential_source = Ec2InstanceMetadata`, it uses nothing: the profile is refused.
//
// The STS server comes from `AWS_ENDPOINT_URL_STS`, `AWS_ENDPOINT_URL`, the profile's `services` or its `endpoint_url`. Without
// these it is Amazon's. But if the S3 server is not Amazon's, the profile is refused, so that its key does not go to Amazon.
package store
