package password

import (
	"strings"
	"testing"
)

func TestSetXShowsNoAssignedValue(t *testing.T) {
	for output, want := range map[string]string{
		"+ . ./.env\n++ BACKUP_ID=one\n++ export B=two\n+ ls /srv": "+ . ./.env\n++ BACKUP_ID=***\n++ export B=***\n+ ls ***",
		"++ A='one\ntwo\nthree'\nError: no leader":                 "++ A=***\n***\n***\nError: no leader",
		"++ export 'A=one\ntwo'\n+ ls":                             "++ export A=***\n***\n+ ls",
		"++ A='it'\\''s'\nError: no leader":                        "++ A=***\nError: no leader",
		"+ A=it's\ntwo\n+ ls\nError: no leader":                    "+ A=***\n***\n+ ls\nError: no leader",
		`+ A={"id":"one", "n":1}`:                                  "+ A=***",
		"+ export 'A=\none'\n+ ls":                                 "+ export A=***\n***\n+ ls",
		"+ A=two words":                                            "+ A=***",
		"+ : one":                                                  "+ : ***",
		"+ [[ -n one ]]\n+ '[' one = two ']'\n+ test -z one":       "+ [[ ***\n+ [ ***\n+ test ***",
		"+ [ -f /srv/a.db ]\n+ [[ ! -d /srv ]]":                    "+ [ -f /srv/a.db ]\n+ [[ ! -d /srv ]]",
		"+ echo '[ ERROR ] no backup'":                             "+ echo '[ ERROR ] no backup'",
		"+ [ -f a -a -n one ]":                                     "+ [ ***",
		"+ export A B=one":                                         "+ export A B=***",
		"+ export A=one 'B=two\nthree'\n+ ls":                      "+ export A=***\n***\n+ ls",
		"+[3]A=one":                                                "+[3]A=***",
		"+(.env:3): A=one":                                         "+(.env:3): A=***",
		"+ 12:00:01 main(): A='one\ntwo'":                          "+ 12:00:01 main(): A=***\n***",
		"++ C[prod]=one":                                           "++ C[prod]=***",
		"++ L[${N[0]}]+=two":                                       "++ L[${N[0]}]+=***",
		"++ A='one\n+ marble\nthree'\n+ ls":                        "++ A=***\n+ ***\n***\n+ ls",
		"+ A=can't open 'a'\n+ ls":                                 "+ A=***\n+ ls",
		"+ A=":                                                     "+ A=",
		"+ local a=one\ntwo\n+ ls":                                 "+ local a=***\n***\n+ ls",
		"+ dd if=a.db of=b.db":                                     "+ dd if=a.db of=b.db",
		"+ upload --to=/srv":                                       "+ upload --to=/srv",
		"+ TOKEN=one two":                                          "+ TOKEN=***",
		"+ A=one cat marble":                                       "+ A=*** cat ***",
	} {
		if got := new(Masker).Output(output); got != want || new(Masker).Output(got) != got {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}

		stream := Stream{Masker: new(Masker)}
		var lines []string
		for line := range strings.SplitSeq(output, "\n") {
			lines = append(lines, stream.Line(line))
		}
		if got := strings.Join(lines, "\n"); got != want {
			t.Errorf("%q, line by line: got %q, want %q", output, got, want)
		}
	}
}

func TestAValueWithEscapesDoesNotHideTheNextCommand(t *testing.T) {
	m := new(Masker)
	m.KeepVisible("node1")
	got := m.Output(`+ msg=$'\E[31mCan\'t connect '` + "\n+ ssh node1\nerror: no route to host\n")
	if want := "+ msg=" + mask + "\n+ ssh node1\nerror: no route to host\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
