// Package dbsize has the rules that depend on the size of etcd's database, for drills, rehearsals and their observers.
package dbsize
