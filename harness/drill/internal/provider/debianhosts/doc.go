// Package debianhosts is the site.Provider for system containers: Debian hosts that boot systemd and run etcd from the user's
// own configuration files, plus a workstation.
package debianhosts
