// Package store keeps backups in a directory or an S3 bucket. Put stores an object atomically together with its SHA-256, and
// Get verifies that checksum. This package is for firedrill's own use.
//
// Bucket gives read-only access to every object in a bucket that other tools write to.
//
// This is the only package that uses S3 (minio-go) and sees its credentials. They never appear in errors or store names, and so
// cannot reach a step, transcript or manifest. The package does not depend on snapshots, hosts, drills or clocks: the caller
// verifies a fetched backup (fixtures/dataset.Verify) and sets time limits through ctx.
package store
