//go:build linux

package agent

import (
	"fmt"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// quotaChanges returns the change to etcd's settings that settings.ReducedQuotaPath asks for, if any.
func quotaChanges(config *etcdconfig.Config) []string {
	text, _ := os.ReadFile(settings.ReducedQuotaPath) // the file usually does not exist
	given := settings.Quota(config.Get(settings.QuotaFlag))
	quota := settings.ParseReducedQuota(string(text)).InForce(given)
	if quota == given {
		return nil
	}
	return []string{fmt.Sprintf("%s=%d", settings.QuotaFlag, quota)}
}
