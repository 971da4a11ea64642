package words_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

func TestForms(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{words.Number(-123), "-123"},
		{words.Number(-1234567), "-1,234,567"},
		{words.Count(1, "key"), "1 key"},
		{words.Count(int64(0), "key"), "0 keys"},
		{words.Count(2000, "key"), "2,000 keys"},
		{words.Seconds(1500 * time.Millisecond), "1.50 s"},
		{words.Roughly(300 * time.Millisecond), "1 s"},
		{words.Roughly(1070 * time.Second), "18 min"},
		{words.Roughly(50*time.Hour + 30*time.Minute), "50.5 h"},
		{words.Roughly(180 * time.Hour), "7.5 days"},
		{words.And(nil), ""},
		{words.And([]string{"m1", "m4", "m5"}), "m1, m4 and m5"},
		{words.Few([]string{"m1", "m2", "m3"}, 2, 5), "m1, m2 and 3 more"},
		{words.Few([]string{"m1", "m2"}, 2, 2), "m1, m2"},
		{words.Bytes(3 << 19), "1.5 MiB"},
		{words.Capital("held"), "Held"},
		{words.Capital(""), ""},
		{words.Clip("größer", 6), "größer"},
		{words.Clip("größer", 4), "grö…"},
		{words.ClipMiddle("größer", 6), "größer"},
		{words.ClipMiddle("größer", 4), "gr…r"},
		{words.FirstLine("one\ntwo"), "one"},
		{words.LastLine("one\ntwo\n\n"), "two"},
		{words.LastLine(""), ""},
		{words.SingleQuote("m1"), "'m1'"},
		{words.SingleQuote("it's\n$HOME"), `'it'\''s` + "\n$HOME'"},
		{words.ScriptWord("root@m_1.test:/a-b"), "root@m_1.test:/a-b"},
		{words.ScriptWord("a=b"), "'a=b'"},
		{words.ScriptWord("a\n"), "'a\n'"},
		{words.ScriptWord(""), "''"},
		{words.Quote("m1"), "m1"},
		{words.Quote("my snapshot"), "'my snapshot'"},
		{words.Quote("a\x01b"), `"a\x01b"`},
	} {
		if c.got != c.want {
			t.Errorf("%q, want %q", c.got, c.want)
		}
	}
}
