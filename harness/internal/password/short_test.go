package password

import "testing"

func TestAShortSecretIsMaskedAsAWordOfItsOwn(t *testing.T) {
	sources := map[string]func(m *Masker, value string){
		"a file":    func(m *Masker, value string) { m.LearnFile(".env", "PASSWORD="+value) },
		"a command": func(m *Masker, value string) { m.Learn("etcdctl --user root:" + value + " get k") },
		"--env":     func(m *Masker, value string) { m.LearnVariables([]string{"DB_PASSWORD=" + value}) },
		"--env X":   func(m *Masker, value string) { m.LearnSecret("X", value) },
		"a prompt":  func(m *Masker, value string) { m.Input("etcdctl user add ann", value+"\n") },
	}
	for value, marked := range map[string]string{
		"tiger": "«tiger» is \"«tiger»\", ann:«tiger»@db x=«tiger». a\\n«tiger» \x1b[1m«tiger»",
		"admin": "«admin», /etc/kubernetes/admin.conf --admin $admin administrator",
		"4711":  "pin «4711» root:«4711» 47110 1.4711 restore.sh:4711 10.0.0.1:4711",
		"pass":  "«pass» password",
		"q7z":   "«q7z» ${X:-«q7z»}",
		"/x!q":  "«/x!q»",
		"xy":    "«xy» proxy",
		"stop":  "systemctl stop etcd",
		"m1":    "ssh m1",
		"127":   "exit 127",
		"kv":    "ssh kv",
	} {
		for source, learn := range sources {
			var m Masker
			m.KeepVisible("kv.example")
			learn(&m, value)
			if got, want := m.Known(unmark.Replace(marked)), markedSecret.ReplaceAllString(marked, mask); got != want {
				t.Errorf("%s from %s: got %q, want %q", value, source, got, want)
			}
		}
	}
}
