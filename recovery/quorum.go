package recovery

import "github.com/etcd-firedrill/firedrill/harness"

// hasQuorum is a linearizable read, which requires only a quorum. `endpoint health` is unsuitable, because it also fails on an
// alarm such as NOSPACE. etcdctl's default timeout of 5 s is longer than a leader election.
const hasQuorum = "get quorum --keys-only"

// refuseQuorum returns a script that prints refusal and fails if there is a quorum, or prints lost and succeeds if there is none.
// It prints any other response and fails. etcdctl is a template for the command without arguments.
func refuseQuorum(etcdctl, refusal, lost string) harness.Script {
	return harness.Script(`if answer=$(` + etcdctl + ` ` + hasQuorum + ` 2>&1)
then echo "` + refusal + `"; exit 1
fi
case "$answer" in
*"deadline exceeded"*|*"request timed out"*|*"no leader"*) echo "` + lost + `" ;;
*) echo "$answer"; echo "this is not the answer of an etcd without a quorum: find out what it means first"; exit 1 ;;
esac`)
}

// wantQuorum returns a script that fails if there is no quorum.
func wantQuorum(etcdctl string) harness.Script { return harness.Script(etcdctl + " " + hasQuorum) }
