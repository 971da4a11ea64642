// Package cronjob runs the user's backup CronJob on the drill's Kubernetes nodes. Package userjob evaluates the runs.
//
// Each run is a Job created from the cluster's current CronJob. Its containers are monitored with crictl, because the API
// server does not respond while etcd is down.
package cronjob
