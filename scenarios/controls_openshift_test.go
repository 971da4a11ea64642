package scenarios

func carelessOpenShift() []Control {
	return []Control{
		{Name: "restore-pod-left", Summary: "the procedure does not wait for the new pod revision, so the restore pod stays on m1",
			Catches: "restart-keeps-members",
			Scenario: withMistakes(openShiftQuorumRestore(),
				skip("stop etcd on m1 again"), skip("wait until etcd has stopped on m1 again"), skip("roll out the usual pod on m1"))},
		{Name: "machines-not-created", Summary: "the offline machines are not replaced, because the API responds again",
			Catches:  "members-are",
			Scenario: withMistakes(openShiftQuorumRestore(), until("wait until m1 serves"))},
		{Name: "recovery-host-only-restarted", Summary: "the regular pod is started instead of the restore pod, and waits for the lost machines",
			Catches: "procedure-completed", Says: "(wait until m1 serves)",
			Scenario: withMistakes(openShiftQuorumRestore(), rewrite("start the restore pod on m1", "force-new-cluster=true", "force-new-cluster=false"),
				once("wait until m1 serves"))},
	}
}
