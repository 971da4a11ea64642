// Package store keeps backups in a directory or in a bucket of an S3 server. Put
// keeps a whole object or nothing, and Get verifies the SHA-256 with which it was put.
// This package is for firedrill's own use.
//
// A Bucket belongs to somebody else: it shows every object, and is never written to.
//
// This is the only package that speaks S3 (minio-go) and sees the credentials for it.
// They appear in no error and in no store's name, and so in no step, transcript or
// manifest. The package knows no snapshots, hosts, drills or clocks: whoever fetches a
// backup verifies it (fixtures/dataset.Verify), and the caller's ctx limits the time.
package store
