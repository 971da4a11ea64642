package password

import (
	"slices"
	"strings"
)

// ordinaryWords are the words of at least minLearned bytes that firedrill looks for in commands and in messages when it
// judges a drill. If "restore" were masked everywhere, no step would restore a snapshot, and the verdict could change. The
// mask would not hide such a password either, because everybody can tell the word from its place.
var ordinaryWords = strings.Fields(`
	ansible containerd crictl docker etcdctl etcdutl firedrill iptables journalctl kubeadm kubectl kubelet kubernetes
	python rclone systemctl systemd

	assert backup cluster compose container defrag delete disable enable endpoint export members promote reboot
	remove restart restore return service snapshot status timeout update version

	action authentication cannot command compacted connection couldn't deadline defined denied directory disaster exceeded
	execute failed installed invalid loaded module package password permission permitted profile prompt provided quorum
	recovered refused request required resolve response terminal unable unbound unhealthy unknown variable waiting
`)

// isOrdinary reports whether a password also occurs in ordinary words, so that it can be masked only where its context
// shows that it is a password.
func isOrdinary(value string) bool {
	lower := strings.ToLower(value)
	return len(value) < minLearned || slices.ContainsFunc(ordinaryWords, func(word string) bool { return strings.Contains(word, lower) })
}
