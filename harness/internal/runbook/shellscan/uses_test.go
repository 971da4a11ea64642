package shellscan

import "testing"

func TestUseOfAVariable(t *testing.T) {
	for script, want := range map[string]Use{
		"# $V\nrestore # $V":                   Unused,
		`echo "set $V" '$V' >&2; : "${V:=no}"`: Unused,
		"# $V\n[ $V = 1 ] || echo \"$V\"":      Tested,
		`ssh m1 "test $V = 1"`:                 Tested,
		`[ $V ] && echo $V | fetch`:            Passed,
		`[ $V ] && echo $V >config`:            Passed,
		`[ $V ] && printf -v url %s $V`:        Passed,
		`[ $V ] && restore <$V`:                Passed,
		`[ $V ] && ssh $V 'restore a'`:         Passed,
		`[ $V ] && trap 'fetch $V' EXIT`:       Passed,
		`: "${SRC:=$V}"`:                       Passed,
		`: ${SRC=s3://$V/a}`:                   Passed,
		`: "${V:=$A}" "${B:=b}"`:               Unused,
		`[ $V ] && url=$V`:                     Passed,
	} {
		if got := UseOf("V", script); got != want {
			t.Errorf("%q: got %d, want %d", script, got, want)
		}
	}
}

func TestParametersOfACommand(t *testing.T) {
	for command, want := range map[string]Parameters{
		`ssh "$1" "${@:2}"`:                  {All: true},
		`"${1}" m1`:                          {Program: 1},
		`ssh $1 $2 2> /dev/null`:             {Last: 2},
		`ssh m1 bash <<< "$1"`:               {Last: 1},
		`ssh m1 'a < b' "$(name "$1")"`:      {},
		"ssh m1 bash -s \"$@\" <<E\nls\nE\n": {},
		`for host in "$@"`:                   {},
	} {
		if got := ParametersOf(command); got != want {
			t.Errorf("%q: got %+v, want %+v", command, got, want)
		}
	}
}

func TestOnlyCommentsAreRemoved(t *testing.T) {
	const want = "   \necho ' # b' $#    \nif x; then    \ny; fi"
	if got := WithoutComments("# a\necho ' # b' $# # c\nif x; then # d\ny; fi"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
