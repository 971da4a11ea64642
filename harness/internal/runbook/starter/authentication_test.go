package starter_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
	"golang.org/x/crypto/bcrypt"
)

// addUser writes a user as etcd does. One without a password logs in by its certificate.
func (s store) addUser(name, password string, roles ...string) {
	user := &authpb.User{Name: []byte(name), Roles: roles, Options: &authpb.UserAddOptions{NoPassword: password == ""}}
	if password != "" {
		var err error
		if user.Password, err = bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost); err != nil {
			s.t.Fatal(err)
		}
	}
	tx := schema.NewAuthBackend(zap.NewNop(), s.backend).BatchTx()
	tx.Lock()
	defer tx.Unlock()
	tx.UnsafePutUser(user)
}

func (s store) setAuthentication(isOn bool) {
	tx := schema.NewAuthBackend(zap.NewNop(), s.backend).BatchTx()
	tx.Lock()
	defer tx.Unlock()
	tx.UnsafeSaveAuthEnabled(isOn)
}

// backupsWithUsers returns commands that copy these snapshots, in the order of their times: never.db, first.db, second.db with
// new passwords and users, and off.db.
func backupsWithUsers(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	s := newStore(t)
	schema.NewAuthBackend(zap.NewNop(), s.backend).CreateAuthBuckets()
	s.put("/a")
	s.save(filepath.Join(dir, "never.db"), 1)

	s.addUser("root", "first", "root")
	s.addUser("zoë b", `it's: $a "b" \é`, "other", "root")
	s.addUser("app", "app", "rooted")
	s.addUser("node", "", "root")
	s.setAuthentication(true)
	s.save(filepath.Join(dir, "first.db"), 2)

	s.addUser("root", "second", "root")
	s.addUser("app", "new", "rooted")
	s.addUser("ann", "third", "root")
	s.save(filepath.Join(dir, "second.db"), 3)

	for i := range 100 { // they need several pages
		s.addUser(fmt.Sprint("client-", i), "x")
	}
	s.setAuthentication(false)
	s.save(filepath.Join(dir, "off.db"), 4)
	return "cp " + dir + "/*.db .\n"
}

func TestALoginIsTriedAgainstASnapshot(t *testing.T) {
	t.Parallel()
	expectCalls(t, generate(t, "systemd", "data-lost"), backupsWithUsers(t), map[string]string{
		"judge_login first.db root first":                    "^valid\n$",
		"judge_login first.db root second":                   "^wrong-password\n$",
		"judge_login first.db root ''":                       "^wrong-password\n$",
		`judge_login first.db 'zoë b' "it's: "'$a "b" \é'`:   "^valid\n$",
		"judge_login first.db ann third":                     "^no-user\n$",
		"judge_login first.db app app":                       "^not-root\n$",
		"judge_login first.db node; judge_login off.db no x": "^valid\nno-user\n$",
		"judge_login first.db node x":                        "^wrong-password\n$",
		"judge_login off.db root second":                     "^valid\n$",
		"judge_login absent root first":                      "^untested\n$",
		"perl() { false; }; judge_login first.db root first": "^untested\n$",
	})
}

// The function step runs the host's code here. `present FILE` gives m1 its data, and `staged` builds the new data.
const reviewOfLogins = source + `
	eval "$(eval "$(host_library)"; declare -f report_logins judge_certificate list_changed_users)"
	job_setting() { echo "${job:-}"; }
	step() { (data_dir=$PWD db=member/snap/db etcd_user=${ETCDCTL_USER:-}; "${@:2}") >m1.out; read_report m1; }
	present() { install -D "$1" member/snap/db; read_authentication "$1"; has m1 stopped revision=500 "authentication=$authentication"; }
	staged() { install -D "$snapshot" .staging/member/snap/db; restored_revision=2; }
	has m1 stopped; auth=password snapshot=first.db
	review() { require_usable_source m1; }`

func TestALoginThatTheBackupLacksNeedsItsOwnWord(t *testing.T) {
	t.Parallel()
	const asked = ".*asked for anyway\n$"
	expectCalls(t, generate(t, "systemd", "data-lost"), backupsWithUsers(t)+reviewOfLogins, map[string]string{
		"review":                           "^$",
		"ETCDCTL_USER=root:first; review":  "^$",
		"ETCDCTL_USER=root:second; review": "different password there.*password at the time.*backup job needs that login too" + asked,
		"ETCDCTL_USER=ann:third; review":   "lacks the user in ETCDCTL_USER" + asked,
		"ETCDCTL_USER=app:app; review":     "lacks the role root" + asked,
		"ETCDCTL_USER=root; review":        "is not NAME:PASSWORD" + asked,

		"patroni_nodes=(n) ETCDCTL_USER=root:second; review": "PostgreSQL then stay stopped" + asked,

		"snapshot=never.db; review":                           "Authentication is OFF" + asked,
		"auth='' snapshot=off.db; present second.db; review":  "Authentication is OFF" + asked,
		"auth='' snapshot=off.db; review":                     "^$",
		"auth_is_assumed=yes snapshot=never.db; review":       "^$",
		"present off.db; review":                              "Authentication is ON" + asked,
		"auth='' ETCDCTL_USER=root:first; review; echo $auth": "Authentication is ON.*asked for anyway\npassword\n$",
		"auth=''; present first.db; staged; review":           "requires a login" + asked,

		"ETCDCTL_USER=root:first; present second.db; staged; review":                "different password there: ann, app, root\\." + asked,
		"ETCDCTL_USER=root:first job=root:second; present first.db; staged; review": "^WARNING: The backup job on m1 [^\n]*\n$",

		"snapshot='' survivor=m1 ETCDCTL_USER=root:second; present first.db; review":  "different password there" + asked,
		"snapshot='' survivor=m1 ETCDCTL_USER=root:second; present second.db; review": "^$",
	})
}

func TestAHostTriesThePasswordIfThisMachineCannot(t *testing.T) {
	t.Parallel()
	const withoutBcrypt = "perl() { false; }; review; echo copied; staged; "
	expectCalls(t, generate(t, "systemd", "data-lost"), backupsWithUsers(t)+reviewOfLogins, map[string]string{
		"ETCDCTL_USER=root:first; " + withoutBcrypt + "unset -f perl; review":  "^copied\n$",
		"ETCDCTL_USER=root:second; " + withoutBcrypt + "unset -f perl; review": "^copied\n.*different password.*asked for anyway\n$",
		"ETCDCTL_USER=root:first; " + withoutBcrypt + "review":                 "^copied\n.*was not tried.*asked for anyway\n$",
		"ETCDCTL_USER=root:first; review; perl() { false; }; staged; review":   "^$",
	})
}

func TestTheUserOfACertificateMustBeInTheBackup(t *testing.T) {
	t.Parallel()
	const prepare = `
		auth=certificate cert_file=client.crt
		openssl() { printf 'subject=\n    O=ours\n    CN=%s\n' "$common_name"; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), backupsWithUsers(t)+reviewOfLogins+prepare, map[string]string{
		"common_name=node; staged; review": "^$",
		"common_name=ann; staged; review":  "lacks the user of the hosts' client certificate.*asked for anyway\n$",
	})
}

func TestOtherObstaclesAreNamedBeforeAnythingStops(t *testing.T) {
	dir := t.TempDir()
	patterns := map[string]string{
		"patroni_nodes=(n); has m1 stopped lacks_etcdctl=yes; ask": "m1 lacks etcdctl.*asked for anyway",
		"has m1 stopped lacks_etcdctl=yes; ask":                    "^Check",
	}
	for _, alarm := range []etcdserverpb.AlarmType{etcdserverpb.AlarmType_NOSPACE, etcdserverpb.AlarmType_CORRUPT} {
		s := newStore(t)
		alarms := schema.NewAlarmBackend(zap.NewNop(), s.backend)
		alarms.CreateAlarmBucket()
		alarms.MustPutAlarm(&etcdserverpb.AlarmMember{MemberID: 1 << 60, Alarm: alarm})
		file := filepath.Join(dir, strings.ToLower(alarm.String()))
		s.save(file, 1)
		patterns["has m1 stopped; snapshot="+file+"; ask"] = "^WARNING: snap has the alarm " + alarm.String()
	}
	expectCalls(t, generate(t, "systemd", "data-lost"), source, patterns)
}
