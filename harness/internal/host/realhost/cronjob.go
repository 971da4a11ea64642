package realhost

// These names let a drill control when a node's runc starts the containers of the user's CronJob.
const (
	// JobRunVariable is an environment variable that names a directory on the node. The directory exists only while the drill
	// wants this run of the job.
	JobRunVariable = "FIREDRILL_JOB_RUN"
	// JobWaitsFile appears in that directory when the first container is about to be created.
	JobWaitsFile = "waits"
	// JobStartFile in that directory lets the containers start.
	JobStartFile = "start"
)
