//go:build linux

package container

import (
	"encoding/json"
	"strings"

	"github.com/cpuguy83/dockercfg"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

// proxyArgs returns the build arguments that `docker build` takes from the proxies of its config.json, for the engine at
// host. Like that command, it goes on without a configuration that it cannot read.
func proxyArgs(host string) map[string]*string {
	args := map[string]*string{}
	path, err := dockercfg.ConfigPath()
	if err != nil {
		return args
	}
	var config struct { // dockercfg.Config lacks allProxy
		Proxies map[string]struct{ HTTPProxy, HTTPSProxy, FTPProxy, AllProxy, NoProxy string }
	}
	if text, err := wholefile.Read(path); err != nil || json.Unmarshal(text, &config) != nil {
		return args
	}
	p, ok := config.Proxies[host]
	if !ok {
		p = config.Proxies["default"]
	}
	for name, value := range map[string]string{
		"http_proxy": p.HTTPProxy, "https_proxy": p.HTTPSProxy, "ftp_proxy": p.FTPProxy, "all_proxy": p.AllProxy, "no_proxy": p.NoProxy,
	} {
		if value != "" {
			args[name] = &value
			args[strings.ToUpper(name)] = &value
		}
	}
	return args
}
