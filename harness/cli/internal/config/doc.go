// Package config sets the flags that were not typed, from FIREDRILL_ variables and from the configuration file. It also
// turns the flags that are set back into a command line.
//
// # Empty values
//
// These settings reject empty values with exit code 3:
//
//   - a check or a limit: --max-age, --encryption-config, --expect-loss, --within, --strict, --user and its password, the targets
//     in a policy file
//   - the runbook, or the drill: --runbook, --on, --section, --complication, --interrupt, --label
//   - the system under test: --etcd-version, --etcd-bin, --image, --cluster, --kubernetes-version, --preload-from, --store
//
// White space, a key without a value and `[]` count as empty. An empty variable, or a key without a value, is allowed if the
// command line or the file supplies a value.
//
// The other flags may be empty: those for output files, names, pods, sizes and counts, --runtime, --s3-endpoint, decryption,
// --arg and --input. `FIREDRILL_CONFIG` must not be empty either, because the file may have checks.
package config
