package keyring

import (
	"context"
	"crypto/tls"
	"errors"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// User is a user of etcd.
type User struct {
	Name, Password string
	TLS            *tls.Config // nil: plain text
}

// Keyring has the tokens for the members of one cluster. It does nothing until Open.
type Keyring struct {
	user   atomic.Pointer[User]
	logins sync.Map // maps an endpoint to its pending or successful *login
}

// keyrings maps each endpoint to the *Keyring of its cluster.
var keyrings sync.Map

// Add adds a member by its address and port.
func (k *Keyring) Add(endpoint string) { keyrings.Store(endpoint, k) }

// Open makes clients that are created from now on log in as this user.
func (k *Keyring) Open(as User) { k.user.Store(&as) }

// Close unregisters the keyring's endpoints.
func (k *Keyring) Close() {
	for endpoint := range keyrings.Range {
		keyrings.CompareAndDelete(endpoint, k)
	}
}

// DropToken makes the next request to a member log in again.
func (k *Keyring) DropToken(endpoint string) { k.logins.Delete(endpoint) }

// DialOptions returns the options for a client of the cluster that has this endpoint. Without an open keyring it needs none.
func DialOptions(endpoint string) []grpc.DialOption {
	found, _ := keyrings.Load(endpoint)
	k, ok := found.(*Keyring)
	if !ok || k.user.Load() == nil {
		return nil
	}
	return []grpc.DialOption{grpc.WithPerRPCCredentials(k), grpc.WithChainUnaryInterceptor(k.retryIfRefused)}
}

// RequireTransportSecurity implements credentials.PerRPCCredentials.
func (*Keyring) RequireTransportSecurity() bool { return false }

// GetRequestMetadata returns the token for the member that gRPC has chosen for a request.
func (k *Keyring) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	request, _ := credentials.RequestInfoFromContext(ctx)
	member, _ := peer.FromContext(ctx)
	if request.Method == etcdserverpb.Auth_Authenticate_FullMethodName {
		return nil, nil
	}
	for {
		switch token, err := k.token(ctx, member.Addr.String()); {
		case err == nil && token != "":
			return map[string]string{rpctypes.TokenFieldNameGRPC: token}, nil
		case ctx.Err() != nil:
			return nil, status.FromContextError(ctx.Err()).Err()
		case err == nil, needsNoQuorum(request.Method): // some versions answer these without a token
			return nil, nil
		case !errors.Is(err, rpctypes.ErrNoLeader): // without a leader a request waits, as it does with a token
			return nil, status.Errorf(codes.Unavailable, "log in as %s: %v", k.user.Load().Name, err)
		}
	}
}

func needsNoQuorum(method string) bool {
	return method == etcdserverpb.Maintenance_Status_FullMethodName || method == etcdserverpb.Cluster_MemberList_FullMethodName
}

// retryIfRefused sends a request again with a new token, because the old one may have expired, or authentication was switched
// off and on. A refused request has no effect.
func (k *Keyring) retryIfRefused(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, send grpc.UnaryInvoker, options ...grpc.CallOption) error {
	var member peer.Peer
	err := send(ctx, method, request, reply, conn, append([]grpc.CallOption{grpc.Peer(&member)}, options...)...)
	if member.Addr == nil || method == etcdserverpb.Auth_Authenticate_FullMethodName || !Denied(rpctypes.Error(err)) {
		return err
	}
	k.DropToken(member.Addr.String())
	return send(ctx, method, request, reply, conn, options...)
}
