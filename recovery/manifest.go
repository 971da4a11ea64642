package recovery

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// etcdIsStopped succeeds on a host where no etcd process runs.
const etcdIsStopped = harness.Script("! pidof etcd")

// writeManifest returns a script that writes a host's static Pod manifest to path. If host is "", it uses the host on which the
// step runs. Each change overrides a flag, as "name=value", and may contain template calls.
func writeManifest(path, host string, changes ...string) harness.Script {
	var call strings.Builder
	call.WriteString("{{manifest ")
	if host == "" {
		call.WriteString("name")
	} else {
		call.WriteString(`"` + host + `"`)
	}
	for _, c := range changes {
		call.WriteString(" " + argument(c))
	}
	return harness.Script("cat > " + path + " <<'EOF'\n" + call.String() + "}}EOF")
}

// startWith writes a host's manifest to a temporary file and renames it, so that the kubelet never reads a partial file.
func startWith(host string, changes ...string) harness.Script {
	return writeManifest(parkedManifest, host, changes...) + "\n" + startEtcd
}

// argument turns text with template calls in it into one template argument:
// `a={{f "x"}}b` becomes (print "a=" (f "x") "b").
func argument(text string) string {
	var out strings.Builder
	out.WriteString("(print")
	for text != "" {
		literal, rest, call := strings.Cut(text, "{{")
		if literal != "" {
			out.WriteString(" `" + literal + "`")
		}
		if !call {
			break
		}
		var inner string
		inner, text, _ = strings.Cut(rest, "}}")
		out.WriteString(" (" + inner + ")")
	}
	return out.String() + ")"
}
