package bootstrap

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	// logEntries is how many Raft log entries are written before clients start. An auth token contains the log index, which is
	// in the millions in a real cluster. The number must therefore exceed the index that a restored cluster reaches during the
	// drill.
	logEntries = 100 * inFlight
	// inFlight is the number of concurrent requests that write these entries.
	inFlight = 64
)

// app is the client that logs in by name and password.
type app struct {
	user observe.User
	held *clientv3.Client // the session that was opened before the fault; nil: not logged in
}

// asApp configures targets with the app's client certificate, which names no user.
func (c *Cluster) asApp(targets []observe.Target) []observe.Target {
	for i := range targets {
		targets[i].TLS = c.Site.Certificates.AppTLS
	}
	return targets
}

// authenticate makes users and roles and enables authentication, once the cluster serves.
func (c *Cluster) authenticate(ctx context.Context) error {
	if !c.Site.Cluster.Given.Auth {
		return nil
	}
	prefix := c.Site.Recorder.Evidence().TrafficPrefix + "app/"
	admins := map[string]string{site.Root: ""}
	maps.Copy(admins, c.Site.Cluster.Admins)
	appUser := "app"                                          // also the name of its role
	if _, taken := admins[appUser]; taken || c.first != nil { // an entrypoint may have created it
		appUser = "firedrill-app"
	}
	c.app = &app{user: observe.User{Name: appUser, Password: rand.Text(), Prefix: prefix, Elsewhere: c.Site.Recorder.Evidence().TrafficPrefix + "others"}}
	to, err := client.New(site.Endpoints(c.Site.Hosts.Targets()), c.Site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer to.Close()
	if !c.Site.Recorder.Evidence().Aged {
		if err := growLog(ctx, to, prefix+"never"); err != nil {
			return fmt.Errorf("grow the Raft log: %w", err)
		}
	}
	for _, do := range []func() error{
		func() error { return addUsers(ctx, to, admins, c.Site.Cluster.Confined) },
		func() error { return addRole(ctx, to, appUser, prefix) },
		func() error { _, err := to.UserAdd(ctx, appUser, c.app.user.Password); return err },
		func() error { _, err := to.UserGrantRole(ctx, appUser, appUser); return err },
		func() error { _, err := to.AuthEnable(ctx); return err },
	} {
		if err := do(); err != nil {
			return fmt.Errorf("enable authentication: %w", err)
		}
	}
	c.Site.LogIn()
	c.Site.Recorder.SayRoutine(harness.DrillEvent, "", "authentication is enabled: users %s", words.And(append(slices.Sorted(maps.Keys(admins)), appUser)))
	return nil
}

// addUsers adds users with the role root, or with a role for their prefixes in confined.
func addUsers(ctx context.Context, c *clientv3.Client, passwords map[string]string, confined map[string][]string) error {
	for user, password := range passwords {
		if err := addUser(ctx, c, user, password); err != nil {
			return fmt.Errorf("add the user %s: %w", user, err)
		}
		role := site.Root
		if prefixes := confined[user]; len(prefixes) > 0 {
			role = "firedrill-keys-of-" + user // an entrypoint may have created one with the user's name
			if err := addRole(ctx, c, role, prefixes...); err != nil {
				return fmt.Errorf("add the role %s: %w", role, err)
			}
		}
		if _, err := c.UserGrantRole(ctx, user, role); err != nil {
			return fmt.Errorf("grant %s the role %s: %w", user, role, err)
		}
	}
	return nil
}

// addRole adds a role that may read and write the keys with these prefixes.
func addRole(ctx context.Context, c *clientv3.Client, role string, prefixes ...string) error {
	if _, err := c.RoleAdd(ctx, role); err != nil {
		return err
	}
	for _, prefix := range prefixes {
		all := clientv3.PermissionType(clientv3.PermReadWrite)
		if _, err := c.RoleGrantPermission(ctx, role, prefix, clientv3.GetPrefixRangeEnd(prefix), all); err != nil {
			return err
		}
	}
	return nil
}

// addUser adds a user. One that an entrypoint has created keeps its password, unless another is given.
func addUser(ctx context.Context, c *clientv3.Client, user, password string) error {
	_, err := c.UserAddWithOptions(ctx, user, password, &clientv3.UserAddOptions{NoPassword: password == ""})
	if !errors.Is(err, rpctypes.ErrUserAlreadyExist) {
		return err
	}
	if password == "" {
		return nil
	}
	if _, err := c.Authenticate(ctx, user, password); err == nil {
		return nil // a change would end the user's sessions
	}
	_, err = c.UserChangePassword(ctx, user, password)
	return err
}

// growLog adds entries to the Raft log without changing any data, by repeatedly deleting a key that does not exist.
func growLog(ctx context.Context, c *clientv3.Client, key string) error {
	return crew.Do(slices.Repeat([]int{logEntries / inFlight}, inFlight), func(deletes int) (err error) {
		for ; deletes > 0 && err == nil; deletes-- {
			_, err = c.Delete(ctx, key)
		}
		return err
	})
}

// LogIn logs the app in, and records its permissions before the fault.
func (c *Cluster) LogIn(ctx context.Context) error {
	if c.app == nil {
		return nil
	}
	at := c.Site.Recorder.Now()
	view, held, err := observe.LogIn(ctx, c.asApp(c.Site.Hosts.Targets()), c.app.user)
	if err != nil {
		return err
	}
	c.app.held = held
	view.At = at
	c.Site.Recorder.SetLogin(&harness.LoginRecord{User: c.app.user.Name, Prefix: c.app.user.Prefix, Before: view})
	return nil
}

// AskAgain tests the app's access after the recovery, both with a new login and with the session from before the fault. Its
// requests leave no keys behind.
func (c *Cluster) AskAgain(ctx context.Context, source observe.Target) error {
	if c.app == nil || c.app.held == nil {
		return nil
	}
	at := c.Site.Recorder.Now()
	fresh, other, err := observe.LogIn(ctx, c.asApp([]observe.Target{source}), c.app.user)
	if err != nil {
		return err
	}
	if other != nil {
		_ = other.Close() // the new session is no longer needed
	}
	fresh.At = at
	c.app.held.SetEndpoints(source.Endpoint)
	told := observe.Ask(ctx, c.app.held, c.app.user.Prefix)
	login := *c.Site.Recorder.Evidence().Login
	login.After = &fresh
	login.Held = &told
	c.Site.Recorder.SetLogin(&login)
	c.Site.Recorder.SayRoutine(harness.DrillEvent, "",
		"user %s got a response after %d ms with a new login, and after %d ms with a login from before the fault: %s",
		login.User, fresh.Below.Took.Milliseconds(), told.Took.Milliseconds(), outcomeOf(told))
	return ctx.Err()
}

func outcomeOf(a harness.Answer) string {
	if a.Granted() {
		return "served"
	}
	return a.Error
}

// Close closes the connection of the app, and removes our copy of the user's snapshot.
func (c *Cluster) Close() error {
	if c.app != nil && c.app.held != nil {
		_ = c.app.held.Close() // no request is in progress
		c.app.held = nil
	}
	if c.Site.Recorder.DataDir == "" || c.Plan.From != c.snapshotFile() {
		return nil
	}
	return os.RemoveAll(c.snapshotFile())
}
