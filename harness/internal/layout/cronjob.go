package layout

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// CronJob is a backup job that Kubernetes runs.
type CronJob struct {
	Manifests jobmanifest.Manifests
	Interval  time.Duration // the longest time between two runs
}

// SuppliesCredentials reports whether the cluster's CronJob gets the credentials for its bucket only from the drill.
func (c *Cluster) SuppliesCredentials() bool {
	return slices.ContainsFunc(c.Job.Files, harness.InS3) && !c.Job.InKubernetes.Manifests.SetsVariable("AWS_ACCESS_KEY_ID")
}

// supportingKinds lists the kinds of Kubernetes objects that a drill creates along with the CronJob.
var supportingKinds = strings.Fields(`Namespace Node ConfigMap Secret PersistentVolume PersistentVolumeClaim StorageClass PriorityClass
	ServiceAccount Role RoleBinding ClusterRole ClusterRoleBinding`)

var cronJobKind = lazyregexp.New(`(?m)^[^#\n]*\bkind"?: *["']?CronJob\b`)

// recognizeCronJob moves the value of Cron to CronJob if it refers to a CronJob manifest rather than a cron file.
func (j *BackupJob) recognizeCronJob(nodes []*node) {
	for _, n := range nodes {
		if f, ok := n.file(j.Cron); ok && j.CronJob == nil && !f.isScript() && cronJobKind.Match(f.Content) {
			j.Cron = ""
			j.CronJob = []string{f.From}
		}
	}
}

// readCronJob reads the job's manifests among the cluster's files. place is the job's line in cluster.yaml.
func (c *Cluster) readCronJob(job *BackupJob, files []File, place string) error {
	var objects []jobmanifest.Object
	for _, name := range job.CronJob {
		more, err := c.readManifests(path.Clean(name), files, place)
		if err != nil {
			return err
		}
		objects = append(objects, more...)
	}
	m, err := c.chooseObjects(objects, place)
	if err != nil {
		return err
	}
	unfit := c.checkCronJob(m)
	if c.Supervisor != Kubelet || len(m.Containers()) == 0 {
		return unfit
	}

	errs := []error{unfit}
	interval, err := crontab.IntervalOfCronJob(m.Schedule().Text())
	if interval <= 0 {
		errs = append(errs, fmt.Errorf("%s: the schedule %q would never start a job: %w", m.Schedule().Place(), words.Clip(m.Schedule().Text(), maxQuoted),
			cmp.Or(err, errNoMinute)))
	}
	errs = append(errs, job.checkReferences(m), job.checkVolumes(m, place), job.checkFiles(m, place))

	c.Job = job
	job.InKubernetes = &CronJob{Manifests: m, Interval: interval}
	for i := range c.Members { // Kubernetes may schedule the job on any member's node
		c.Members[i].Job = &HostJob{Users: []string{"root"}}
	}
	return errors.Join(errs...)
}

const certificatesHint = "for etcd's certificates, specify the node's files in backup-job: secrets: {NAME: {ca.crt: " + CertificatesDir + "/etcd/ca.crt}}"

var errNoMinute = errors.New("no date and time matches it")

// readManifests returns the objects of a file, or of a directory as `kubectl apply --filename` reads it.
func (c *Cluster) readManifests(name string, files []File, place string) (objects []jobmanifest.Object, err error) {
	isMeant := func(file string) bool {
		return file == name || (path.Dir(file) == name && slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(file)))
	}
	for _, f := range files {
		if !isMeant(f.From) {
			continue
		}
		if f, err = f.Whole(); err != nil {
			return nil, err
		}
		more, err := jobmanifest.Parse(path.Join(c.Name, f.From), f.Content)
		if err != nil {
			return nil, err
		}
		objects = append(objects, more...)
		c.LeftOut = slices.DeleteFunc(c.LeftOut, func(o userdir.Omitted) bool { return o.Name == f.From })
	}
	for _, o := range c.LeftOut {
		if isMeant(o.Name) {
			return nil, hint.Add(fmt.Errorf("%s: the drill does not read %s: %s", place, o.Name, o.Reason), "keep keys out of the manifests; "+certificatesHint)
		}
	}
	if len(objects) == 0 {
		return nil, hint.Add(fmt.Errorf("%s: there is no manifest in %s", place, path.Join(c.Name, name)),
			"cronjob must list files or directories inside the cluster directory, relative to %s", settingsFile)
	}
	return objects, nil
}

func (c *Cluster) chooseObjects(objects []jobmanifest.Object, place string) (m jobmanifest.Manifests, err error) {
	for _, o := range objects {
		switch {
		case slices.Contains(supportingKinds, o.Kind):
			m.Others = append(m.Others, o)
		case o.Kind != "CronJob":
			c.Notes = append(c.Notes, fmt.Sprintf("%s: the drill does not create %s objects", o.Top.Place(), words.Clip(o.Kind, maxQuoted)))
		case m.CronJob.Kind != "":
			return m, hint.Add(fmt.Errorf("%s: this is a second CronJob, after %s", o.Top.Place(), m.CronJob.Top.Place()),
				"specify only the CronJob that takes the backups")
		default:
			m.CronJob = o
		}
	}
	if m.CronJob.Kind == "" {
		return m, fmt.Errorf("%s: the manifests of backup-job have no CronJob", place)
	}
	return m, nil
}

// checkCronJob refuses a CronJob that this cluster cannot run.
func (c *Cluster) checkCronJob(m jobmanifest.Manifests) error {
	switch apiVersion := m.CronJob.Top.At("apiVersion"); {
	case c.Supervisor != Kubelet:
		return hint.Add(fmt.Errorf("%s is a Kubernetes CronJob, which a drill runs only if etcd is a static Pod", apiVersion.File),
			"add a script with the job's commands to the node's files, using node paths for volumes, "+
				"then add this to %s: backup-job: {script: PATH, files: [DIRECTORY]}", settingsFile)
	case apiVersion.Text() != "batch/v1":
		return hint.Add(fmt.Errorf("%s: Kubernetes 1.25 and later have no CronJob in %q", apiVersion.Place(), words.Clip(apiVersion.Text(), maxQuoted)),
			"use batch/v1")
	case len(m.Pod().At("containers").Items()) == 0:
		return fmt.Errorf("%s: the CronJob has no spec.jobTemplate.spec.template.spec.containers", m.Pod().Place())
	}
	for _, name := range []jobmanifest.Value{m.Pod().At("nodeName"), m.Pod().At("nodeSelector", "kubernetes.io/hostname")} {
		if name.Text() != "" && !slices.ContainsFunc(c.Members, func(node Member) bool { return strings.ToLower(node.Hostname) == name.Text() }) {
			return hint.Add(fmt.Errorf("%s: no member runs on the node %q", name.Place(), words.Clip(name.Text(), maxQuoted)),
				"nodes are named after their directories, such as %s", c.Members[0].Hostname)
		}
	}
	return nil
}

// IsOnVolume reports whether a path is on the job's network storage. The job may be nil.
func (j *BackupJob) IsOnVolume(name string) bool {
	return j != nil && slices.ContainsFunc(slices.Collect(maps.Values(j.Volumes)), func(dir string) bool { return strings.HasPrefix(name+"/", path.Clean(dir)+"/") })
}

// checkReferences returns an error if the job's Pod refers to an object, such as a Secret, that is missing from the manifests.
func (j *BackupJob) checkReferences(m jobmanifest.Manifests) error {
	var errs []error
	for _, r := range m.References() {
		if _, ok := m.Find(r.Kind, r.Name.Text()); ok || (r.Kind == jobmanifest.Secret && j.Secrets[r.Name.Text()] != nil) {
			continue
		}
		remedy := "add its manifest to backup-job.cronjob"
		if r.Kind == jobmanifest.Secret {
			remedy += ", with placeholder values; " + certificatesHint
		}
		errs = append(errs, hint.Add(fmt.Errorf("%s: the manifests have no %s %q in the namespace %s", r.Name.Place(), r.Kind, words.Clip(r.Name.Text(), maxQuoted), m.Namespace()), "%s", remedy))
	}
	return errors.Join(errs...)
}

// keysOfLocalVolumes are the keys of the volumes that a kubelet makes without a driver or a server.
var keysOfLocalVolumes = strings.Fields("name hostPath emptyDir configMap secret projected downwardAPI")

// checkVolumePaths rejects a volume whose directory cannot be network storage.
func (j *BackupJob) checkVolumePaths(place string) error {
	for _, name := range slices.Sorted(maps.Keys(j.Volumes)) {
		if dir := path.Clean(j.Volumes[name]); !path.IsAbs(dir) || dir == "/" {
			return fmt.Errorf("%s: the volume %s requires an absolute directory path, got %q", place, name, words.Clip(j.Volumes[name], maxQuoted))
		}
	}
	return nil
}

// checkVolumes rejects a volume that the nodes cannot mount, unless backup-job.volumes maps it to a directory.
func (j *BackupJob) checkVolumes(m jobmanifest.Manifests, place string) error {
	for _, name := range slices.Sorted(maps.Keys(j.Volumes)) {
		if v, ok := m.Volume(name); !ok || slices.Contains(v.Keys(), "emptyDir") {
			return fmt.Errorf("%s: the CronJob has no volume %q, or that volume is an emptyDir", place, words.Clip(name, maxQuoted))
		}
	}

	var errs []error
	hasLocalVolume := slices.ContainsFunc(m.Others, func(o jobmanifest.Object) bool {
		return o.Top.At("spec", "hostPath", "path").Text()+o.Top.At("spec", "local", "path").Text() != ""
	})
	for _, v := range m.Pod().At("volumes").Items() {
		name := v.At("name").Text()
		_, hasClaim := m.Find(jobmanifest.Claim, v.At("persistentVolumeClaim", "claimName").Text())
		isRemote := slices.ContainsFunc(v.Keys(), func(key string) bool { return !slices.Contains(keysOfLocalVolumes, key) })
		if !isRemote || j.Volumes[name] != "" || (hasClaim && hasLocalVolume) {
			continue
		}
		errs = append(errs, hint.Add(fmt.Errorf("%s: the drill has no storage for the volume %q", v.Place(), words.Clip(name, maxQuoted)),
			"for network storage, set backup-job: volumes: {%s: /mnt/backups}; for node-local storage, "+
				"add the claim and PersistentVolume to the manifests", words.Clip(name, maxQuoted)))
	}
	return errors.Join(errs...)
}

// checkFiles rejects a backup location that is a mount path inside a container rather than a volume's path on the node.
func (j *BackupJob) checkFiles(m jobmanifest.Manifests, place string) error {
	onNode := map[string]string{} // maps mount paths in containers to directories on the node
	for _, c := range m.Containers() {
		for _, mount := range c.Spec.At("volumeMounts").Items() {
			name := mount.At("name").Text()
			if v, ok := m.Volume(name); ok {
				onNode[path.Clean(mount.At("mountPath").Text())] = cmp.Or(j.Volumes[name], v.At("hostPath", "path").Text())
			}
		}
	}
	for _, location := range j.Files {
		location = path.Clean(location)
		overlaps := func(dir string) bool {
			return dir != "" && (strings.HasPrefix(dir+"/", location+"/") || strings.HasPrefix(location+"/", strings.TrimSuffix(dir, "/")+"/"))
		}
		if onNode[location] != "" && !slices.ContainsFunc(slices.Collect(maps.Values(onNode)), overlaps) {
			return hint.Add(fmt.Errorf("%s: `files` lists %s, which is a path inside the container", place, location),
				"use the directory on the node, %s", onNode[location])
		}
	}
	return nil
}
