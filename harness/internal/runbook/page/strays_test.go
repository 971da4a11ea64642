package page

import (
	"slices"
	"strings"
	"testing"
)

// listedIn returns the lines that do not run, of a page with one more block at its end.
func listedIn(t *testing.T, source string, o Options) (p Page, lines []int) {
	t.Helper()
	p, err := parseWith(source+"\n\n"+bash("true"), o)
	if err != nil {
		t.Fatalf("%q: %v", source, err)
	}
	for _, e := range p.Omitted {
		lines = append(lines, e.Line)
	}
	return p, lines
}

func TestAChangeThatDoesNotRunIsListed(t *testing.T) {
	for source, want := range map[string]int{
		"{{< tab lang=\"bash\" >}}\netcdutl snapshot restore a.db \\\n  --name m1\n{{< /tab >}}": 2,
		"{% highlight bash %}\nsudo systemctl stop etcd\n{% endhighlight %}":                     2,
		"{{< highlight bash >}}chown -R etcd: /var/lib/etcd{{< /highlight >}}":                   1,
		"{code:bash}\nETCDCTL_API=3 etcdctl member remove <ID>\n{code}":                          2,
		"<pre>\nls\ncd /var/lib && mv etcd etcd.old\n</pre>":                                     3,
		"<p><code>rm -rf /var/lib/etcd</code></p>":                                               1,
		"Then:\nid=$(etcdctl member add m3)":                                                     2,
		"Then:\ncat >/etc/default/etcd <<EOF":                                                    2,
		"Then:\nssh m1 'systemctl stop etcd":                                                     2,
		"Then:\n$ cp a.db /tmp":                                                                  2,
		"Then:\nroot@m1:~# systemctl daemon-reload":                                              2,
		"> 1. ssh m1 reboot":                                                                     1,
		"- ´systemctl start etcd´.":                                                              1,
		"- [ ] ´systemctl stop etcd´":                                                            1,
		"1. **´systemctl stop etcd´**":                                                           1,
		"1. ´systemctl stop etcd´ on each node":                                                  1,
		"´´´systemctl stop etcd´´´":                                                              1,
		"Then:\ntar xzf a.tgz":                                                                   2,
		"Then:\ncp backup $DIR":                                                                  2,
		"Then:\npkill etcd":                                                                      2,
		"Then:\ncp /root/a .":                                                                    2,
		"Then:\netcd --name a":                                                                   2,
		"Then:\nmv etcd etcd.´date +%s´":                                                         2,
		"!!! note\n    kubectl delete pod etcd-m1":                                               2,
		"´´´text\nNow:\netcd --force-new-cluster\n´´´":                                           3,
		"´´´\nls\nmkdir data\n´´´":                                                               3,
		bash("$ ls\na.db\ntar xf a.tar"):                                                         4,
	} {
		p, listed := listedIn(t, source, Options{})
		if !slices.Contains(listed, want) || len(slices.Compact(slices.Clone(listed))) != len(listed) || len(p.Proposals) == 0 {
			t.Errorf("%q: got %v and %v, want line %d once, and a warning", source, p.Omitted, p.Proposals, want)
		}
		if len(p.Strays) != 1 || p.Strays[0].Line != want {
			t.Errorf("%q: got the strays %v, want line %d", source, p.Strays, want)
		}
	}
}

func TestProseIsNotListed(t *testing.T) {
	const prose = `etcd stores its data in /var/lib/etcd
etcd cluster members
etcd data: /var/lib/etcd
etcd v3.5/v3.6
etcd - key-value store
etcd --force-new-cluster is dangerous and rarely needed
etcdctl snapshot restore creates new member IDs.
systemctl stop etcd takes about 10 seconds.
tar - unpacks archives
rsync / scp
chown needs root
install etcd 3.5
kubectl and kubeadm come with Kubernetes
kubectl talks to an API server
firedrill runs drills
install etcd first
mv is atomic
kill the process
reboot.
service accounts expire
touch nothing else
docker restarts containers
´etcdutl snapshot restore a.db´ creates a directory
Never run ´rm -rf /var/lib/etcd´
etcdctl member list
| 1 | systemctl stop etcd |

<!--
rm -rf /var/lib/etcd
-->

# systemctl stop etcd`
	if p, listed := listedIn(t, prose, Options{}); listed != nil {
		t.Errorf("got %v, want nothing", p.Omitted)
	}
	if p, _ := listedIn(t, bash("$ docker ps\netcd  quay.io/coreos/etcd  Up"), Options{}); p.Strays != nil {
		t.Errorf("got %v, want none in a command's output", p.Strays)
	}
}

func TestAChangeThatTheUserExcludedIsNoStray(t *testing.T) {
	const change = "systemctl stop etcd"
	source := strings.Join([]string{
		"# Other", change, bash(change), "# Chosen", "<!-- firedrill: skip -->", "´´´text\n" + change + "\n´´´",
		"<!-- firedrill: line=1 skip -->", bash(change), "<!-- firedrill: line=1 run: true -->", bash(change),
		"<!-- firedrill: run:\n" + change + " -->", "<!-- firedrill: inline -->\n´" + change + "´", bash("$ " + change),
	}, "\n\n")
	if p, _ := listedIn(t, source, Options{Sections: []string{"Chosen"}}); p.Strays != nil {
		t.Errorf("got %v, want none", p.Strays)
	}
}
