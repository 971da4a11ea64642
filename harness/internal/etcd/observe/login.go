package observe

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
)

// loginTimeout bounds a login, which is slow on purpose (bcrypt).
const loginTimeout = 5 * time.Second

// User holds the credentials of an etcd user, and the keys with which its permissions are tested.
type User struct {
	Name, Password string
	Prefix         string // the user has full access under this prefix
	Elsewhere      string // a key that it may not even read
}

// LogIn logs in as u, and tests requests that should be allowed and requests that should be denied. held is the logged-in
// client, which the caller must close, or nil if the login failed.
func LogIn(ctx context.Context, targets []Target, u User) (view harness.LoginView, held *clientv3.Client, err error) {
	err = withClient(targets, func(c *clientv3.Client) error {
		view.Login = timeRequest(ctx, loginTimeout, func(ctx context.Context) error {
			resp, err := c.Authenticate(ctx, u.Name, u.Password)
			if err == nil {
				view.Index, err = indexOf(resp.Token)
			}
			return err
		})
		view.Mistyped = timeRequest(ctx, loginTimeout, func(ctx context.Context) error {
			_, err := c.Authenticate(ctx, u.Name, u.Password+"x")
			return err
		})
		return nil
	})
	if err != nil {
		return view, nil, err
	}
	endpoints := make([]string, 0, len(targets))
	for _, t := range targets {
		endpoints = append(endpoints, t.Endpoint)
	}
	if held, err = client.NewUser(endpoints, targets[0].TLS, u.Name, u.Password, loginTimeout); err != nil {
		view.Below = harness.Answer{Within: loginTimeout, Error: err.Error()}
		view.Elsewhere = view.Below
		return view, nil, ctx.Err()
	}
	view.Below = Ask(ctx, held, u.Prefix)
	view.Elsewhere = Ask(ctx, held, u.Elsewhere)
	view.Write = timeRequest(ctx, loginTimeout, func(ctx context.Context) error {
		_, err := held.Delete(ctx, u.Prefix+"never") // there is no such key, so nothing changes
		return err
	})
	if ctx.Err() != nil {
		return view, nil, errors.Join(ctx.Err(), held.Close())
	}
	return view, held, nil
}

// Ask reads a key linearizably and returns the answer.
func Ask(ctx context.Context, c *clientv3.Client, key string) harness.Answer {
	return timeRequest(ctx, askTimeout, func(ctx context.Context) error {
		_, err := c.Get(ctx, key, clientv3.WithCountOnly())
		return err
	})
}

func timeRequest(ctx context.Context, within time.Duration, ask func(context.Context) error) harness.Answer {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	begun := time.Now()
	err := ask(ctx)
	a := harness.Answer{Took: time.Since(begun), Within: within}
	if err != nil {
		a.Error = err.Error()
		a.Refused = errors.Is(err, rpctypes.ErrPermissionDenied) || errors.Is(err, rpctypes.ErrAuthFailed) || errors.Is(err, rpctypes.ErrInvalidAuthToken)
		a.Hung = errors.Is(err, context.DeadlineExceeded) || status.Code(err) == codes.DeadlineExceeded
	}
	return a
}

// indexOf returns the Raft index at which a simple auth token was issued. A member does not accept the token until it has
// applied that index.
func indexOf(token string) (uint64, error) {
	_, index, ok := strings.Cut(token, ".")
	n, err := strconv.ParseUint(index, 10, 64)
	if !ok || err != nil {
		return 0, fmt.Errorf("the auth token is not a simple token: it has %d characters", len(token))
	}
	return n, nil
}
