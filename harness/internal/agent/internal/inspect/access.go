//go:build linux

package inspect

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
)

// accounts are the users and groups of the host.
type accounts struct {
	users  []user
	groups map[uint32]string
}

type user struct {
	name   string
	id     uint32
	groups []uint32
}

// stranger owns no file and is in no group.
var stranger = user{id: math.MaxUint32}

func readAccounts() accounts {
	passwd, _ := os.ReadFile("/etc/passwd") // without these files, owners are numbers
	group, _ := os.ReadFile("/etc/group")
	return parseAccounts(string(passwd), string(group))
}

// parseAccounts follows passwd(5) and group(5).
func parseAccounts(passwd, group string) accounts {
	a := accounts{groups: map[uint32]string{}}
	memberships := map[string][]uint32{}
	for line := range strings.SplitSeq(group, "\n") {
		if fields := strings.Split(line, ":"); len(fields) >= 4 {
			id := parseID(fields[2])
			a.groups[id] = fields[0]
			for member := range strings.SplitSeq(fields[3], ",") {
				memberships[member] = append(memberships[member], id)
			}
		}
	}
	for line := range strings.SplitSeq(passwd, "\n") {
		if fields := strings.Split(line, ":"); len(fields) >= 4 {
			a.users = append(a.users, user{name: fields[0], id: parseID(fields[2]), groups: append(memberships[fields[0]], parseID(fields[3]))})
		}
	}
	return a
}

func parseID(text string) uint32 {
	id, _ := strconv.ParseUint(text, 10, 32)
	return uint32(id)
}

// owner returns a file's "USER:GROUP".
func (a accounts) owner(stat unix.Stat_t) string {
	name := fmt.Sprint(stat.Uid)
	if at := slices.IndexFunc(a.users, func(u user) bool { return u.id == stat.Uid }); at >= 0 {
		name = a.users[at].name
	}
	return name + ":" + cmp.Or(a.groups[stat.Gid], fmt.Sprint(stat.Gid))
}

// access returns the users who can read one of these files, and those who can change one: see harness.FileAccess.
func (a accounts) access(paths ...string) (readers, writers []string) {
	var routes []route
	for _, path := range paths {
		if r := routeTo(path); r != nil {
			routes = append(routes, r)
		}
	}
	readers = a.names(func(u user) bool { return slices.ContainsFunc(routes, u.canRead) })
	writers = a.names(func(u user) bool { return slices.ContainsFunc(routes, u.canChange) })
	return readers, writers
}

func (a accounts) names(can func(user) bool) (names []string) {
	if can(stranger) {
		return []string{harness.AllUsers}
	}
	for _, u := range a.users {
		if u.id != 0 && can(u) {
			names = append(names, u.name)
		}
	}
	return names
}

// route has the directories from the root to a file, and then the file.
type route []unix.Stat_t

// routeTo follows links. It returns nil if the file does not exist.
func routeTo(path string) (r route) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil
	}
	for ; ; path = filepath.Dir(path) {
		var stat unix.Stat_t
		if unix.Stat(path, &stat) != nil {
			return nil
		}
		r = slices.Insert(r, 0, stat)
		if path == filepath.Dir(path) {
			return r
		}
	}
}

// may reports whether u has a permission on a file, following "Permissions" in path_resolution(7). The owner is treated as
// having every permission, because the owner can change the mode.
func (u user) may(right uint32, stat unix.Stat_t) bool {
	switch {
	case stat.Uid == u.id:
		return true
	case slices.Contains(u.groups, stat.Gid):
		return stat.Mode>>3&right != 0
	}
	return stat.Mode&right != 0
}

func (u user) canRead(r route) bool {
	for _, dir := range r[:len(r)-1] {
		if !u.may(unix.X_OK, dir) {
			return false
		}
	}
	return u.may(unix.R_OK, r[len(r)-1])
}

// canChange reports whether a user can write to a file, or rename it or a directory above it.
func (u user) canChange(r route) bool {
	for _, dir := range r[:len(r)-1] {
		if !u.may(unix.X_OK, dir) {
			return false
		}
		if u.may(unix.W_OK, dir) && dir.Mode&unix.S_ISVTX == 0 {
			return true
		}
	}
	return u.may(unix.W_OK, r[len(r)-1])
}
