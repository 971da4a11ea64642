package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Auth returns whether authentication is enabled, the users and the roles, as harness.Settings has them.
func Auth(ctx context.Context, t Target) (auth []string, err error) {
	auth = []string{}
	add := func(name string, values []string) {
		if len(values) == 0 {
			values = []string{harness.NoRights}
		}
		auth = append(auth, name+"="+strings.Join(values, ","))
	}
	err = withClient([]Target{t}, func(c *clientv3.Client) error {
		// etcd 3.4 has no AuthStatus, but every version says why it refuses a login (CheckPassword in server/auth/store.go).
		if _, err := c.Authenticate(ctx, "firedrill-no-such-user", ""); errors.Is(err, rpctypes.ErrAuthFailed) {
			auth = append(auth, "auth=true")
		} else if !errors.Is(err, rpctypes.ErrAuthNotEnabled) {
			return err
		}
		users, err := c.UserList(ctx)
		if err != nil {
			return err
		}
		for _, name := range users.Users {
			user, err := c.UserGet(ctx, name)
			if err != nil {
				return err
			}
			add("user:"+name, user.Roles)
		}
		roles, err := c.RoleList(ctx)
		if err != nil {
			return err
		}
		for _, name := range roles.Roles {
			role, err := c.RoleGet(ctx, name)
			if err != nil {
				return err
			}
			var permissions []string
			for _, p := range role.Perm {
				permissions = append(permissions, fmt.Sprintf("%s:%q..%q", strings.ToLower(p.PermType.String()), p.Key, p.RangeEnd))
			}
			add("role:"+name, slices.Sorted(slices.Values(permissions)))
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the users and roles on %s: %w", t.Host, err)
	}
	return auth, nil
}
