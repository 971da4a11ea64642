package kubeobserve

import (
	"context"
	"errors"
	"net"
	"net/http"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

// ClientConfig returns the configuration of a client that connects by dial. It takes only the embedded certificates and
// the key from a kubeconfig, because other fields could run programs and read files on this machine.
func ClientConfig(kubeconfig []byte, dial func(context.Context) (net.Conn, error)) (*rest.Config, error) {
	var file struct {
		Clusters []struct {
			Cluster struct {
				CA []byte `json:"certificate-authority-data"`
			}
		}
		Users []struct {
			User struct {
				Cert []byte `json:"client-certificate-data"`
				Key  []byte `json:"client-key-data"`
			}
		}
	}
	if yaml.Unmarshal(kubeconfig, &file) != nil || len(file.Clusters) == 0 || len(file.Users) == 0 || file.Users[0].User.Key == nil {
		return nil, errors.New("the kubeconfig has no embedded client certificate")
	}
	user := file.Users[0].User
	return &rest.Config{
		Host: "https://kubernetes", QPS: -1, // kubeadm puts this name into the certificate of every API server
		CAData: file.Clusters[0].Cluster.CA, CertData: user.Cert, KeyData: user.Key,
		Dial:  func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		Proxy: http.ProxyURL(nil),
	}, nil
}
