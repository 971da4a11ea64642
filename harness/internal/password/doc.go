// Package password masks passwords in commands, scripts and output, before they are recorded or shown. It also removes
// the secrets of imported files.
//
// It recognises a secret by its context: a flag, the name of a variable or a key, a URL, or the input of a program that asks
// for one. The rules are in rules.go, names.go, arguments.go and url.go, and file.secrets applies them for both Redact and
// Masker. Most are patterns, because the text may be a fragment of any language, with nested quoting.
//
// The two differ only when in doubt. A Masker also masks a password that may be a variable or a path. Redact keeps such a value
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
// # What a drill masks
//
// A drill masks every value that the import would replace. It recognises them in commands, in their input and in output, also
// inside `sh -c` and ssh:
//
//   - a flag: `--user root:PW`, `--password PW`, `user add ann:PW`, `sshpass -p PW`
//   - a variable or a key named like a secret: `ETCDCTL_USER=root:PW`, `--env API_TOKEN=PW`, `etcd_password: PW`
//   - a variable or an argument that the runbook uses in such a place: `X=PW` or `--arg PW`, with `--user root:$X` or
//     `--user root:$1`
//   - the input of a command that asks for one: `echo PW | etcdctl user passwd ann`, a here-document, `sudo -S`
//   - a URL, or a header: `https://root:PW@db-1`, `https://hooks.example/TOKEN`, `?sig=PW`, `Authorization: Basic PW`
//
// Before it starts, a drill also searches its options, and the text files in the cluster's and the runbook's directories. That
// covers `.env` files, inventories, `group_vars`, profiles, cron files and units. It skips libraries such as `site-packages`.
// After the first 256 KiB of a log or a dump, such as `*.log` or `*.sql`, it searches only the [LikelyLines]. Without --cluster,
// it searches the runbook, the files that it sources, and the environment.
//
// An assignment in a sourced file is stored without its value, whatever its name is: see [WithoutValues] and [FileWithoutValues].
// In output, echo.go and printedvalue.go find where a value begins, and restrict.go masks the lines after it. missingwords.go masks
// the part of an unquoted value that a shell names in an error.
//
// The value of `--env NAME` always counts as a password. In a sweep, every value of --env and --input does.
//
// A recognised password is also masked everywhere else, even if it is quoted, clipped or in base64. If it is printed before
// it is recognised, the progress shows it, and the files are masked when the drill ends, etcd's logs too. A word or a
// number of fewer than six bytes is masked only where it stands alone, and not as a part of a path or a name.
//
// Some values are masked only in the places above and in `NAME=VALUE`, because a drill is evaluated from the masked evidence: a
// single character, an exit status, a short word of commands such as `stop` or `root`, a plain path such
// as /var/lib/etcd, a part of the name of a host or of the ssh user, and a word that firedrill looks for such as `restore`. For
// files, --env and --input this includes a unit such as `etcd.service`, and for files and --env a lower-case phrase of such
// commands, such as `sudo systemctl` or `etcd-1`. Commands show these values in place of their variables, unless a variable is
// named like a secret. A dry run warns of the secrets among them: see [Masker.Unmaskable].
//
// S3 credentials are removed wherever they appear: both the values of the `AWS_*` variables, and the credentials of the backup
// store.
package password
