package password

import (
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

const sh, python = "#!/bin/sh\n", "#!/usr/bin/python3\n"

var (
	// madeUp fills in random words. No provider has issued them.
	madeUp = strings.NewReplacer(
		"RANDOM", "q7Xk2Lp9"+"Vd4mZr8T"+"b3NwYc6H", "HEX", "9f3a61c0"+"7be2d845"+"a1c93e70"+"5d28fb46", "UUID", "3c9d1e7a-52b4"+"-4f08-9a6e-"+"d17b80c24f35",
	)
	markedSecret = regexp.MustCompile(`«([^»]*)»`)
)

// checkRedaction compares the redaction of a file with its marks. A secret between « and » is replaced, and a line that
// ends with ¿ is listed.
func checkRedaction(t *testing.T, path, marked string) {
	t.Helper()
	marked = madeUp.Replace(marked)
	checkMasking(t, path, marked)
	want := markedSecret.ReplaceAllString(marked, Redacted)
	var suspect []int
	for i, line := range strings.Split(want, "\n") {
		if strings.HasSuffix(line, "¿") {
			suspect = append(suspect, i+1)
		}
	}
	want = strings.ReplaceAll(want, "¿", "")
	got := Redact(path, strings.ReplaceAll(markedSecret.ReplaceAllString(marked, "$1"), "¿", ""))
	if got.Text != want || !slices.Equal(got.Suspect, suspect) {
		t.Errorf("%s\n got %q with the suspect lines %v\nwant %q with %v", path, got.Text, got.Suspect, want, suspect)
	}
}

func TestRedactReplacesOnlySecrets(t *testing.T) {
	for _, marked := range []string{
		"ETCDCTL_USER=root:«two words;&»\nA=b",
		"ETCD_ROOT_PASSWORD=«a b»\r\nA=b",
		"# OLD_PASSWORD='«$ecret»'",
		"PASSWORD='«a$(b»'",
		"export CONSUL_HTTP_TOKEN=\"«one\ntwo»\"\nA=b",
		"#!/bin/sh\nKEY=«9f3a»\nopenssl enc -d -k «s3cret» -in a\nopenssl enc -K \"$KEY\"",
		"AWS_SECRET_ACCESS_KEY=«/aB3/x+Yz»\nAZURE_STORAGE_KEY=«abc==»\nSLACK_WEBHOOK_URL=«https://hooks.example/a»",
		"HTTPS_PROXY=http://me:«pw»@proxy.example:3128",
		`Environment="A=b" "DB_PASSWORD=«a b»" "API_KEY=«c d»" "C=d"`,
		"Environment=VAULT_TOKEN=«s.abc» A=b",
		"ExecStartPost=/usr/bin/etcdctl --user root:«pw» endpoint health",
		"env:\n- name: BGP_PASSWORD\n  value: «a b»\n- name: A\n  value: b",
		`{"name": "ETCDCTL_USER", "value": "root:«pw»"}`,
		"token: «K10::server:abc»\npassword: |\n  «abc»\nname: a",
		"#!/bin/sh\nX=«hunter22»\nPASSWORD=«pw» etcdctl --password \"$X\" get a",
		"#!/bin/sh\nPASSWORD=$(cat /etc/pw)\nTOKEN=\"${TOKEN:-«aBc»}\"\netcdctl --user \"root:$PASSWORD\" --key \"$dir/a\" get a",
		"ETCD_INITIAL_CLUSTER_TOKEN=shop\nETCD_AUTH_TOKEN=simple\nETCD_AUTH_TOKEN_TTL=30\nETCD_CLIENT_CERT_AUTH=true\nUser=etcd",
		"ETCDCTL_KEY=/etc/ssl/a\nPEER_KEY=$DIR/peer\nETCD_KEY_FILE=k\nPASSWORD_FILE=pw\nPASSWORD=\nA=b",
		"auth-token: simple\ninitial-cluster-token: a\nautomountServiceAccountToken: false\ntolerations:\n- key: a",
		"- --kubelet-client-key=/etc/kubernetes/pki/a.key\n- --enable-bootstrap-token-auth=true\n- --authorization-mode=Node,Webhook",
		"[store]\ntype = azureblob\nkey = «RANDOM==»\npassword = «two words»",
		"vrrp_instance a {\n  authentication {\n    auth_type PASS\n    auth_pass «1111»\n  }\n}",
		"machine ftp.example login ops password «sesame»\nstats auth admin:«pw»\nA=b",
		"- name: bgp_peers\n  value: 192.0.2.1:65000:«sesame»:false,192.0.2.2:65000::false",
		"superuser: {username: ops, password: «pw»}",
		"etcd3:\n  password: «$ecret»\nrestapi:\n  authentication: {password: '«a$(b»'}\nctl:\n  keyfile_password: \"«${ab»\"",
		"a:\n  password : «two words»\nb:\n  password : '«pw»'",
		"services:\n  postgresql:\n    password: $DB_PASSWORD",
		`a: {username: ops, password: '«a b, c»'}` + "\n" + `b: {password: "«a} b»", name: b}` + "\nc: { password: «a b» }",
		"0 * * * * root /opt/backup && curl -fsS https://ping.example/«UUID»",
		sh + `mc alias set s https://s3.example ops «sesame»; mc config host add s "$URL" "$ID" '«pw»'`,
		sh + `azcopy copy a "https://a.blob.example/b?sv=2022-11-02&sig=«ab%2Bc%3D»&sp=rw"`,
		sh + "SLACK_URL=https://chat.example/services/«T01AB2CD3»/«B04EF5GH6»/«RANDOM»\ncurl https://bot.example/«bot1234:RANDOM»/send",
		sh + "git push https://«RANDOM»@git.example/ops/backups",
		sh + `curl -H "X-Vault-Token: «sesame»" -H 'X-Auth-Key: «HEX»' -H "Authorization: token «pw»" -H "Accept: text/plain" vault`,
		sh + "zip -r -P «pw» a.zip a\n7z a -p'«p w»' a.7z a\nlftp -u ops,«pw» nas\nmysqldump -u ops -p«pw» a\nsmbclient //nas/a -U 'ops%«pw»'",
		sh + "redis-cli -a «pw» save\ndocker login -u ops -p «pw» registry\nipmitool -H bmc -P «pw» power off",
		sh + "X=«pw»\nzip -P \"$X\" a.zip a\nGPG_KEY=«sesame»\ngpg --passphrase \"$GPG_KEY\" -c a",
		sh + "S3_KEY=«RANDOM»\nB2_APP_KEY=«HEX»\nVAULT_SECRET_ID=«UUID»\nENCRYPTION_KEY='«two words»'",
		python + "password = \"«pw»\"\nrun([\"etcdctl\", \"--user\", \"root:«pw»\"])",
	} {
		checkRedaction(t, "/etc/a", marked)
	}
}

func TestRedactBreaksNoScript(t *testing.T) {
	for _, marked := range []string{
		sh + `S3_KEY="prod/etcd-$(date +%F).db"`,
		sh + "S3_KEY=etcd/latest\nOBJECT_KEY=snapshot.db\nKEY=${PREFIX}/$NAME\nHEALTH_KEY=/health\nETCDCTL_KEY=pki/client",
		sh + "SSH_KEY=~/.ssh/backup\nGPG_KEY=ops@example.org\nENCRYPTION_KEY=./recipient\nKMS_KEY=alias/etcd",
		sh + "GPG_KEY=HEX¿\nS3_KEY=backups/UUID/latest¿\nLOCK_KEY=backup-lock¿",
		sh + "aws s3api put-object --key \"etcd/$NAME\" --body a\nTOKEN_URL=https://login.example/token\nSECRET_ID=prod/etcd",
		sh + "RESTIC_PASSWORD_COMMAND='pass show etcd'\nPASSWORD_LENGTH=128\nPASS=0\nPASS=$((PASS + 1))",
		sh + "TOKEN=$A$B\nTOKEN=\"$1:$2\"\nTOKEN=\"Bearer $A\"¿\nPASSWORD=sesame'!'¿",
		sh + `curl -H "Authorization: AWS ${ID}:${SIGNATURE}" "https://s3.example/etcd-backups-8/$NAME"`,
		sh + "case $1 in --password=*) PASSWORD=${1#--password=} ;; esac¿",
		sh + "sed -n 's/^PASSWORD=//p' a\nsed -i \"s/^TOKEN=.*/TOKEN=$NEW/\" a¿",
		sh + "grep '^PASSWORD=' a | cut -d= -f2",
		sh + "docker run --rm -u etcd:etcd image etcdctl --user root:«pw» version\nrsync -a -u nas:etcd/ a",
		sh + "mysql --password --host db\nmkdir -p backups\nssh -p 2222 nas\nunzip -p a.zip\nread -r -p 'Which host? ' HOST",
		sh + "mount -t cifs -o username=ops,password=«pw»,vers=3.0 //nas/a /mnt\n: \"${API_KEY:?is missing}\"",
		"PGPASSWORD=«pw» pg_dump -h db a",
		python + "password = os.environ[\"PW\"]\ntoken = read_token()\nclient(secret_key=secret_key)\nrun(f\"a --password={password}\")",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactListsTheLinesThatStillLookSecret(t *testing.T) {
	for _, marked := range []string{
		sh + "upload nas RANDOM¿\nX=HEX¿\nID=UUID¿\nupload nas Winter2024¿\nupload nas hunter22¿\nupload nas 'blue-sky7!'¿",
		sh + "# The old password was sesame¿\n# passphrase for the archive: open sesame¿\n# Read the password from a file.",
		sh + "echo sesame | kinit ops¿\nX=sesame¿\nldapsearch -w \"$X\"\nstore -p sesame¿\nstore set password sesame¿",
		sh + "ftp -n nas <<EOF\nuser ops sesame¿\nEOF\nexpect -c 'send \"sesame\\r\"'¿\ncurl -d done ntfy.example/our-topic¿",
		sh + "echo 'open sesame' | cryptsetup open a b¿\necho ops:sesame >/etc/passwd-s3fs¿\nsshpass -f <(echo sesame) ssh nas¿\nage -p <<<'open sesame'¿",
		sh + "rclone config create a s3 secret_access_key sesame region eu¿\n# login: ops / sesame¿\necho 'It is done' | mail ops",
		sh + "PASSWORD=«sesame»\nupload nas sesame¿",
		"image: etcd@sha256:HEXHEX\nhost: ssh-ed25519 AAAARANDOM\nca: |\n  -----BEGIN CERTIFICATE-----\n  RANDOM\n  -----END CERTIFICATE-----\nx: RANDOM¿",
		sh + "etcdctl snapshot save \"/srv/etcd-$(date +%Y%m%dT%H%M%SZ).db\"\nsha256sum a | base64\nssh master01 \"$S3_BUCKET2\"",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactFindsPasswordsByTheirPosition(t *testing.T) {
	for _, marked := range []string{
		python + `smtp.login("ops@example.org", "«open sesame»")`,
		python + "ftp.login(\n    USER,\n    '«open sesame»',\n)",
		python + `put(url, auth=(user, "«one»"), headers={"X-Token": token}); get(url, auth=HTTPBasicAuth(user, "«two»"))`,
		python + `run(["openssl", "enc", "-k", "«one»"])` + "\n" + `run(["zip", "-P", "«two»", name])` + "\n" + `run(["mysql", "-p«pw»"])`,
		python + "run([\n    \"store\", \"-p\",\n    \"sesame\",¿\n])",
		python + "FTP_TLS(host, user, \"sesame\")¿\nchild.sendline('sesame')¿\narchive.setpassword(b\"sesame\")¿\nprint(\"It is done\")",
		python + "PASSWORD: str = \"sesame\"¿\nPASSWORD = b'sesame'¿\nPASSWORD = (\n    \"sesame\"¿\n)\nname = \"backup\"",
		python + "pw = os.getenv(\"BACKUP_PW\") or \"sesame\"¿\nword = settings.get(\"password\", \"sesame\")¿\npw = os.getenv(\"BACKUP_PW\")",
		python + "run([\"gpg\", \"-c\"], input=b\"open sesame\")¿",
		"#!/usr/bin/perl\n$ftp->login($user, \"«pw»\");\nDBI->connect($source, $user, \"sesame\");¿",
		sh + "python3 - <<EOF\nsmtp.login(user, \"«open sesame»\")\nEOF",
		sh + "snmptrap -v 2c -c «one» nms\nsnmpget -v 3 -A «two» -X «three» nms\nsqlplus ops/sesame@db¿",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactLeavesCodeAndNames(t *testing.T) {
	for _, marked := range []string{
		python + `log("it's done"); password = read()`,
		python + `command = "a --password=%(pw)s" % settings`,
		python + `parser.add_argument("--token", "-t", help="for the store")`,
		python + `run(["mysql", "-p"+word, "db"])`,
		sh + "python3 - <<EOF\npassword = os.environ[\"PW\"]¿\ntoken = read_token()¿\nsecret = args.secret\nconnect(host, password=pw)\nEOF",
		sh + "awk '{ token = substr($0, 2) }' a¿\njq '{token: .auth.client_token}' a¿",
		sh + "cat >a.conf <<EOF\npassword = «sesame»\nEOF",
		sh + "PASSWORD_SOURCE=vault\nPASSWORD_RETRIES=100\nPASSWORD_ENV=BACKUP_PW",
		sh + "TLS_SECRET=etcd-certs¿\nAPP_SECRET=«Sesame»\nkubectl get secret \"$TLS_SECRET\"",
		sh + "scp a.zip -P 2222 nas:\nrsync a.7z -prt nas:\nssh mysql01 -p2222",
		"DB_PASSWORD=«sesame»; export DB_PASSWORD",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactListsAValueThatMayBeAName(t *testing.T) {
	for _, marked := range []string{
		sh + "TOKEN=/token¿\nPASSWORD=/k8s/pw¿\nPASSWORD=pw.txt¿",
		sh + "SECRET=etcd-certs¿\nTLS_SECRET=${TLS_SECRET:-etcd}¿\nTOKEN=token-01¿",
		sh + "NAME=etcd-certs¿\nSECRET=$NAME\nhelm upgrade a --set tls.secret=\"$SECRET\" --secret certs¿",
		"SECRET=etcd-certs-%H¿\ntls-secret: etcd-certs¿",
		sh + "sudo -u etcd:etcd ls¿\nsort -u a:b2¿\nctr run --user etcd:etcd a¿\nkubectl --user system:admin get pods¿",
		sh + "ETCD_USER=etcd:etcd¿\nOWNER=backup:root¿\ndocker run --user \"$OWNER\" a",
		// The use, the program or the value leaves no doubt.
		sh + "SECRET=«open-sesame»\nTOKEN=«sesame»\netcdctl --password \"$SECRET\"\nzip -P \"$TOKEN\" a.zip a",
		sh + "SECRET=«hunter22»\nTOKEN=«HEX»\n$CURL -u ops:«Sesame» nas",
		sh + "etcdctl \\\n  --user root:«root» get a\netcdctl -u ops:«ops» ls\ncurl -u etcd:«etcd» ftp://nas:«nas»@store",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactReplacesInAURLOnlyTheTokenOfANotification(t *testing.T) {
	for _, marked := range []string{
		sh + "curl -O https://git.example/ops/hooks/raw/HEX/restore.sh¿\ncurl https://s3.example/shipping/UUID/latest.db¿",
		sh + "URL=https://vault.example/v1/a?id=UUID¿\ngit push https://git.example/HEX¿",
		sh + "curl https://status.example/api/push/«RANDOM»?status=up\nPING_URL='https://status.example/«UUID»'",
		sh + "curl \"https://store.example/HEX?token=«RANDOM»\"¿",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactReadsAFlagByItsProgram(t *testing.T) {
	for _, marked := range []string{
		sh + "mkdir /backup/mysql -pv && mysqldump -u root -p«root» -v a¿\nscp /srv/zip -P 2222 nas:¿\ncp -r /etc/openssl -k a¿",
		sh + "docker run --name mysql -p3306:3306 a¿\nssh mongo -p 2222 ls¿",
		sh + "if ! sudo -u ops /usr/bin/mysqldump -h \"$(hostname)\" \\\n  -p«pw» a; then exit 1; fi",
		sh + "ssh db 'mysqldump -p«pw» a'\n# zip -P «old» a.zip a\n$ZIP -P «zip» zip.zip a\nssh db sh <<EOF\nredis-cli -a «pw» save\nEOF",
		sh + "retry() { until \"$@\"; do :; done; }\nretry 3 sudo mysqldump -p«pw» a\nsave() { ls \"$@\"; }\nsave mysql -pv¿",
		sh + "retry mysqldump -pabc a¿\nDUMP=\"mysqldump -pabc\"¿\nX=sesame¿\nretry zip -P \"$X\" a.zip a",
		sh + `mysql -p'«a'\''b»' a; zip -P "«a\$b»" a.zip a` + "\nssh db \\\n  'mysqldump -p«pw» a'",
		sh + "fi\nzip -P «pw» a.zip a",
		"ExecStartPre=/bin/mkdir /backup/mysql -pv¿\nExecStart=-/usr/bin/mysqldump -p«pw» a",
		"0 * * * * root mkdir /backup/mysql -pv; zip -P «pw» a.zip a¿\n@daily mysqldump -p«pw» a",
		python + `run(["mkdir", "/backup/mysql", "-pv"]); run(["zip", "-P", word, "a.zip"]); system("zip -P «pw» a.zip a")¿`,
		python + "run([\n    \"sudo\", \"openssl\", \"enc\", \"-in\", name,\n    \"-k\", \"«open sesame»\",\n])",
		sh + "smbclient //nas/a «sesame» -U ops -c 'put a b'\nsmbclient //nas/a -U ops -c 'put latest other'\nsmbclient //nas/a -Uops%«pw»",
		sh + "smbclient //nas/a -U ops sesame¿\nsmbclient \"$SHARE\" sesame¿\nX=sesame¿\nsmbclient //nas/a \"$X\"",
		sh + "curl -u \"sesame:\" a¿\ncurl -fsu sesame: a¿\ncurl --user=sesame: a¿\nX=sesame¿\ncurl -u \"$X:\" a\ncurl -u : a",
	} {
		checkRedaction(t, "/opt/backup", marked)
	}
}

func TestRedactReadsAFileByItsPath(t *testing.T) {
	for path, marked := range map[string]string{
		"/root/.pgpass":            "«db:5432:*:ops:pw»\n",
		"/etc/restic/password":     "«sesame»\n",
		"/etc/backup/token":        "«RANDOM»\n",
		"/etc/backup/passphrase":   "open sesame¿\n",
		"/etc/backup/secret-names": "etcd-certs¿\netcd-peer¿\n",
		"/opt/secrets/backup":      "set -e¿\netcdctl snapshot save a.db¿\n",
		"/etc/password-hosts":      "master10¿\nmaster11¿\n",
		"/opt/bypass/hosts":        "m1¿\nm2¿\n",
		"/etc/restic/word":         "open sesame¿\n",
		"/etc/backup/credentials":  "# of the NAS\nname=ops¿\nword=sesame¿\n",
		"/etc/secrets/rclone.conf": "[store]\ntype = s3\nsecret_access_key = «pw»\n",
		"/etc/cron.d/renew-token":  "0 * * * * root /opt/renew\n",
		"/opt/secrets/backup.sh":   "PASSWORD=«pw» backup now\n",
	} {
		checkRedaction(t, path, marked)
	}
}

func TestStandInsHaveTheFormThatTheirProgramNeeds(t *testing.T) {
	for text, want := range map[string]string{
		sh + "KEY=HEX\nopenssl enc -K \"$KEY\"": sh + "KEY=" + strings.Repeat("0", 32) + "\nopenssl enc -K \"$KEY\"",
		"[a]\ntype = crypt\npassword = RANDOM":  "[a]\ntype = crypt\npassword = REDACTEDREDACTEDREDACTED",
	} {
		if got := Redact("/opt/a", madeUp.Replace(text)); got.Text != want || got.Suspect != nil {
			t.Errorf("got %+v, want %q and no suspect line", got, want)
		}
	}
}

func TestGeneratedSecretsAreListedWithoutAnyContext(t *testing.T) {
	const tries, maxMissed = 500, 5
	source := rand.NewChaCha8([32]byte{})
	for name, encode := range map[string]func([]byte) string{
		"hex": hex.EncodeToString, "base32": base32.StdEncoding.EncodeToString,
		"base64": base64.StdEncoding.EncodeToString, "base64url": base64.RawURLEncoding.EncodeToString,
	} {
		missed, secret := 0, make([]byte, 18)
		for range tries {
			_, _ = source.Read(secret) // it never fails
			if !hasSecretWord("upload " + encode(secret)) {
				missed++
			}
		}
		if missed > maxMissed {
			t.Errorf("%s: %d of %d secrets are not listed, want at most %d", name, missed, tries, maxMissed)
		}
	}
}

func TestRedactNamesTheChangedLines(t *testing.T) {
	if got := Redact("/etc/a", "A=b\nTOKEN='a\nb'\nPASSWORD=c\n").Replaced; !slices.Equal(got, []int{2, 3}) {
		t.Errorf("got the lines %v, want 2 and 3", got)
	}
}

func FuzzRedactKeepsAScriptValid(f *testing.F) {
	for _, text := range marked {
		f.Add(unmark.Replace(text))
	}
	f.Add("ssh db \\\n 'mysql -ppw'; run([\"zip\", \"-P\", 'pw']) # smbclient //a/b pw")
	f.Fuzz(func(t *testing.T, script string) {
		for _, start := range []string{"", python} {
			if got := Redact("/opt/a", start+script); (got.Text != start+script) != (got.Replaced != nil) && !strings.Contains(script, Redacted) {
				t.Errorf("got %q with the changed lines %v for %q", got.Text, got.Replaced, start+script)
			}
		}
		if got := Redact("/opt/a", sh+script).Text; shapeOf(sh+script) != "" && shapeOf(got) != shapeOf(sh+script) {
			t.Errorf("got %q, which has other commands than %q", got, script)
		}
	})
}

// listItems are elements of a Python list: a string, a call and a password.
var listItems = []string{`"a", `, `login("user", "word"), `, `password="word", `}

// longLine returns a line of Python with a list of about size bytes.
func longLine(item string, size int) string {
	return "items = [" + strings.Repeat(item, size/len(item)) + "]\n"
}

func TestRedactReadsPastALongLine(t *testing.T) {
	for _, item := range listItems {
		r := Redact("a.py", longLine(item, 16<<10)+`db.connect("ops", "sesame")`)
		if !slices.Contains(r.Suspect, 2) {
			t.Errorf("after a line of %s: got the suspect lines %v, want line 2", item, r.Suspect)
		}
	}
}

// BenchmarkRedactLongLine reports how much longer a line takes if it is twice as long. A ratio of 2 means linear growth.
func BenchmarkRedactLongLine(b *testing.B) {
	measure := func(line string) time.Duration {
		began := time.Now()
		Redact("a.py", line)
		return time.Since(began)
	}

	for _, item := range listItems {
		b.Run(item, func(b *testing.B) {
			Redact("a.py", item) // compiles the regular expressions
			var short, long time.Duration
			for b.Loop() {
				short += measure(longLine(item, 8<<10))
				long += measure(longLine(item, 16<<10))
			}
			b.ReportMetric(long.Seconds()/short.Seconds(), "ratio")
		})
	}
}

func TestRedactFindsAValueBelowItsKey(t *testing.T) {
	for _, marked := range []string{
		"a:\n  password:\n    «sesame»\n  name: b",
		"a:\r\n  password:\r\n    «sesame»\r\n  name: b",
		"password:\n\n  # of root\n  '«a: b»'\nname: b",
		"password: |\n  «sesame\n  street»\nname: b",
		"password: >-\r\n  «sesame -x /a»\r\nname: b",
		"password: |-\n\n  «#sesame»\n\nname: b",
		"users:\n- \"password\": >\n    «sesame»\n  name: b",
		"env:\n- name: DB_PASSWORD\n  value:\n    «sesame»\n- name: A\n  value:\n    b",
		"restapi:\n  auth:\n    admin:«sesame»",
		"etcd3:\n  password:\n    «$ecret»",
		"password:\n  \"file\": a\npass:\n  {file: a}\npasswd:\n  file:\n    a",
		"password:\n  file: /etc/a\nsecret:\n  - a\ntoken:\nname: b",
	} {
		checkRedaction(t, "/etc/a.yml", marked)
	}

	for _, header := range []string{"|2", "> # of root", "# of root", "!!str", "&root |"} {
		got := Redact("/etc/a.yml", "password: "+header+"\n  sesame\nname: b\n").Text
		var settings map[string]string
		if err := yaml.Unmarshal([]byte(got), &settings); err != nil || settings["name"] != "b" || strings.Contains(got, "sesame") {
			t.Errorf("got %q and %v, want valid YAML without the password", got, err)
		}
	}
}
