package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	users  = check.UsersBind{}
	tokens = check.OldTokensWork{}
)

// login is what a client is told whose user and role bind.
func login(at time.Duration, index uint64) harness.LoginView {
	no := harness.Answer{Within: time.Second, Error: "permission denied", Refused: true}
	yes := harness.Answer{Took: 4 * time.Millisecond, Within: time.Second}
	return harness.LoginView{At: at, Index: index, Login: yes, Below: yes, Elsewhere: no, Mistyped: no, Write: yes}
}

// fresh alters what a fresh client is told at the end, older what one was told
// before the strike, and keeper what that one is told at the end.
func fresh(alter func(*harness.LoginView)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(ev.Login.After) }
}

func older(alter func(*harness.LoginView)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Login.Before) }
}

func keeper(a harness.Answer) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { a.Within = time.Second; ev.Login.Held = &a }
}

var (
	failed    = harness.Answer{Within: time.Second, Error: "no leader"}
	granted   = harness.Answer{Within: time.Second}
	hung      = harness.Answer{Error: "context deadline exceeded", Hung: true}
	nobody    = func(ev *harness.Evidence, _ *book) { ev.Login = nil }
	unprobed  = func(ev *harness.Evidence, _ *book) { ev.Login.After, ev.Login.Held = nil, nil }
	noWrite   = func(v *harness.LoginView) { v.Write = harness.Answer{} }
	overtaken = fresh(func(v *harness.LoginView) { v.Index = 6000 })
)

var loginCases = []judged{
	{users, "honest", nothing, harness.Held},
	{users, "is not let in", fresh(func(v *harness.LoginView) { v.Login = v.Mistyped }), harness.Violated},
	{users, "is served everywhere", fresh(func(v *harness.LoginView) { v.Elsewhere = granted }), harness.Violated},
	{users, "may only read", fresh(func(v *harness.LoginView) { v.Write = v.Elsewhere }), harness.Violated},
	{users, "did not write at the end", fresh(func(v *harness.LoginView) { v.Write = harness.Answer{} }), harness.Inconclusive},
	{users, "an older version tried no write", all(older(noWrite), fresh(noWrite)), harness.Held},
	{users, "any password does", fresh(func(v *harness.LoginView) { v.Mistyped = granted }), harness.Violated},
	{users, "authentication is off", fresh(func(v *harness.LoginView) {
		v.Login, v.Elsewhere = harness.Answer{Error: "etcdserver: authentication is not enabled"}, granted
	}), harness.Violated},
	{users, "the same, and nobody is served", fresh(func(v *harness.LoginView) { v.Mistyped, v.Below = granted, failed }), harness.Violated},
	{users, "failed elsewhere, and was not refused", fresh(func(v *harness.LoginView) { v.Elsewhere = failed }), harness.Inconclusive},
	{users, "was asked for one thing less", fresh(func(v *harness.LoginView) { v.Below = harness.Answer{} }), harness.Inconclusive},
	{users, "was never bound", older(func(v *harness.LoginView) { v.Elsewhere = granted }), harness.Inconclusive},
	{users, "was not answered before", older(func(v *harness.LoginView) { v.Elsewhere = failed }), harness.Inconclusive},
	{users, "nobody asked at the end", unprobed, harness.Inconclusive},
	{users, "nobody logged in", nobody, harness.Inconclusive},
	{users, "an older version tried no write, and any password does", all(older(noWrite), fresh(func(v *harness.LoginView) { v.Mistyped = granted })), harness.Violated},

	{tokens, "honest", nothing, harness.Held},
	{tokens, "hangs", keeper(hung), harness.Violated},
	{tokens, "is refused", keeper(harness.Answer{Error: "invalid auth token", Refused: true}), harness.Violated},
	{tokens, "is served by a log that has overtaken it", overtaken, harness.Inconclusive},
	{tokens, "the same, of the same log", all(inPlace, overtaken), harness.Held},
	{tokens, "is neither answered nor refused", keeper(failed), harness.Inconclusive},
	{tokens, "nobody is served", fresh(func(v *harness.LoginView) { v.Below = failed }), harness.Inconclusive},
	{tokens, "everybody is slow", fresh(func(v *harness.LoginView) { v.Below.Took = 600 * time.Millisecond }), harness.Inconclusive},
	{tokens, "was not served before", older(func(v *harness.LoginView) { v.Below = failed }), harness.Inconclusive},
	{tokens, "nobody asked at the end", unprobed, harness.Inconclusive},
	{tokens, "was not logged in before", older(func(v *harness.LoginView) { v.Login = failed }), harness.Inconclusive},
	{tokens, "only a fresh client was tried", func(ev *harness.Evidence, _ *book) { ev.Login.Held = nil }, harness.Inconclusive},
	{tokens, "no fresh client was tried", func(ev *harness.Evidence, _ *book) { ev.Login.After = nil }, harness.Inconclusive},
}
