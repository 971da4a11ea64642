// Package unwrap finds the snapshot in a compressed, archived or encrypted file, as a stream in constant memory.
//
// # Backups as text
//
// A text file counts as an encrypted backup if SOPS created it from a binary file, or if one block of encoded data has 4 KiB or
// more and fills half of its first 128 KiB. The block may be base64, base32, base85, hex or uuencode, in any envelope, such as
// JSON, YAML, PEM or S/MIME. If it is the newest backup, the rehearsal fails unless --decrypt-command opens it.
//
// Logs, checksum lists, certificates, Kubernetes objects and settings with many encrypted values do not count. A backup that is
// split into many fields or words is not recognized; a note lists it as skipped.
//
// # Limits
//
// Exceeding a limit gives exit code 3, which says nothing about the backup.
//
//   - unpacked size of a compressed backup, with the other files of an archive: --max-unpacked, 32 GiB by default; refused at
//     once if the archive or the database declares more
//   - nested formats: 8
//   - zstd window, xz dictionary: 128 MiB, as for `zstd --long`
//   - disk: unpacking leaves 16 MiB of `TMPDIR` free
package unwrap
