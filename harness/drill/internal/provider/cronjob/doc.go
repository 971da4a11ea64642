// Package cronjob runs the user's backup CronJob on the drill's Kubernetes nodes. Package userjob evaluates the runs.
//
// Each run is a Job created from the cluster's current CronJob. Its containers are monitored with crictl, because the API
// server does not respond while etcd is down.
//
// The drill creates the namespace, and the manifests' ConfigMaps, Secrets, volumes, claims, classes, service accounts, roles and
// bindings. Results mask Secret values of six bytes or more, except paths.
//
// For the run in an outage, etcd is paused just before the first container starts. To find a failing line, the drill reruns the
// job under the node's bash and on the node's network.
//
// The drill changes these fields in the cluster.
//
//   - `schedule`: It never matches, because the drill starts each run.
//   - `affinity`, `tolerations`: The Pod prefers the first node. One that selects no node may run on the control plane, and
//     `assumed` says so.
//   - `backoffLimit`: There is one attempt, or up to three with `restartPolicy: OnFailure`.
//   - `imagePullPolicy`, `dnsPolicy`, `resources`, deadlines: They have no effect.
//   - `envFrom`, `volumes`: They get the ConfigMap `firedrill-job`, which has the API server's address and the variables for
//     buckets.
//
// # Images
//
// No image is pulled. For a CronJob, the first matching rule applies:
//
//   - an image that a member runs: the drill's etcd, and a shell if the real image has one
//   - one listed under `images`: the image of that Dockerfile
//   - one in the engine: that image.
//   - any other etcd image, except Bitnami's: the drill's etcd, as in the first rule.
//   - any other: nothing, and the drill is inconclusive
//
// A Dockerfile may begin with any image, and `ARG BASE` has the drill's Debian. If such an image is missing a program that the
// job needs, the drill is inconclusive.
//
// A machine that replaces a lost one gets the job's images before the runbook begins, while etcd may be down.
//
// # Volumes
//
// Changes to network volumes reach the other machines before and after each run and the recovery. For buckets, containers get
// dummy keys, and the CA through variables such as `SSL_CERT_FILE` and `AWS_CA_BUNDLE`, unless they set these themselves.
package cronjob
