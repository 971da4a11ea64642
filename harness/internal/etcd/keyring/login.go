package keyring

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	loginTimeout = 3 * time.Second // etcd checks passwords slowly on purpose
	retryPause   = 50 * time.Millisecond
)

// login is one attempt to get a token, for which many requests may wait.
type login struct {
	done  chan struct{}
	token string
	err   error
}

// token returns the token for a member, or "" if its authentication is off.
func (k *Keyring) token(ctx context.Context, endpoint string) (string, error) {
	found, begun := k.logins.LoadOrStore(endpoint, &login{done: make(chan struct{})})
	l := found.(*login)
	if !begun {
		go k.attempt(l, endpoint)
	}
	select {
	case <-l.done:
		return l.token, l.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// attempt performs a login. It has its own deadline, because the deadline of the waiting request may be too short for a login.
func (k *Keyring) attempt(l *login, endpoint string) {
	defer close(l.done)
	ctx, cancel := context.WithTimeout(context.Background(), loginTimeout)
	defer cancel()
	if l.token, l.err = k.user.Load().authenticate(ctx, endpoint); l.err != nil {
		<-time.After(retryPause)
		k.logins.CompareAndDelete(endpoint, l)
	}
}

func (u User) authenticate(ctx context.Context, endpoint string) (token string, err error) {
	transport := insecure.NewCredentials()
	if u.TLS != nil {
		transport = credentials.NewTLS(u.TLS)
	}
	conn, err := grpc.NewClient("passthrough:///"+endpoint, grpc.WithTransportCredentials(transport))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	answer, err := etcdserverpb.NewAuthClient(conn).Authenticate(clientv3.WithRequireLeader(ctx), &etcdserverpb.AuthenticateRequest{Name: u.Name, Password: u.Password})
	if err = rpctypes.Error(err); errors.Is(err, rpctypes.ErrAuthNotEnabled) {
		return "", nil
	}
	return answer.GetToken(), err
}

// Denied reports whether etcd refused a request because of its user.
func Denied(err error) bool {
	denials := []error{rpctypes.ErrUserEmpty, rpctypes.ErrPermissionDenied, rpctypes.ErrInvalidAuthToken, rpctypes.ErrAuthFailed, rpctypes.ErrAuthOldRevision}
	return slices.ContainsFunc(denials, func(denial error) bool { return errors.Is(err, denial) })
}
