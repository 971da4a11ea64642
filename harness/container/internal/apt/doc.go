// Package apt downloads Debian's packages with this machine's apt, so that its mirror, keys, proxy and logins apply. It needs no
// privileges, runs none of apt's hooks, and writes only to the directory that it is given.
package apt
