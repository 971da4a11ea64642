package site

import "github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"

// OwnUser is the etcd user for the drill's own clients, if they cannot authenticate as root with a certificate. In that case it
// is listed in Cluster.Admins.
const OwnUser = "firedrill-drill"

// LogIn makes the drill's new clients and its etcdctl log in as OwnUser, if the cluster has that user.
func (s *Site) LogIn() {
	password, exists := s.Cluster.Admins[OwnUser]
	if !exists {
		return
	}
	s.Hosts.keyring.Open(keyring.User{Name: OwnUser, Password: password, TLS: s.Certificates.TLS})
	s.Hosts.mu.Lock()
	defer s.Hosts.mu.Unlock()
	s.Hosts.templates.User = OwnUser + ":" + password
}
