// Package password recognises a secret by its context: a flag, the name of a variable or a key, a URL, or the input of a program
// that asks for one. It removes such secrets from imported files, and masks them in a runbook and in commands. It does not search
// the output of programs, because no rule can find every secret there: see package withhold.
//
// The rules are in rules.go and arguments.go, and file.secrets applies them for both Redact and Masker. Most are
// patterns, because the text may be a fragment of any language, with nested quoting.
//
// The two differ only when in doubt. A Masker also masks a password that may be a name or a path. Redact keeps such a value
// and reports the line as suspect, because the file must still work.
//
// # What Redact does
//
//   - replaced for its flag, its header, or the name of its variable or file: `zip -P …`, `-H "X-Vault-Token: …"`,
//     `DB_PASSWORD=…`, `.pgpass`
//   - replaced in a URL: a password, `&sig=…`, and the random part of a webhook's address
//   - replaced only if it is long and random: `S3_KEY=…`, `key = …`. A path, an object's name and a mail address stay.
//   - listed, because it may be a name: `SECRET=etcd-certs`, `TOKEN=/token`, `-u etcd:etcd`, a long ID in another URL. If the
//     script uses the variable as a password, a name such as `etcd-certs` is replaced.
//   - listed, because the program is uncertain: `retry mysqldump -p…`, `DUMP="mysqldump -p…"`, `curl -u WORD:`
//   - listed: another random word, `Winter2024`, `-p …` of an unknown program, `# the password is …`, a string in a call such as
//     `connect(…)`, and another use of a replaced password
//
// `firedrill init --cluster` lists suspect lines too, and changes none. A file is replaced as a whole only if its name says that
// it contains a secret, and it has no blanks. Otherwise its lines are listed.
//
// A replacement never changes the commands of a shell script, or code in Python. If it would, the line is listed instead. A key
// for `openssl enc -K` becomes zeros, and an obscured password in `rclone.conf` becomes `REDACTED` repeated three times.
//
// # What a Masker masks
//
// In a command, it masks every value that Redact would replace. It also masks the values that it has learned from the user's
// inputs, wherever they appear verbatim. A drill is evaluated from the masked evidence, so that excludes a value that may be a
// part of a command: a short or ordinary word, a plain path, a unit, or a part of a host's name.
package password
