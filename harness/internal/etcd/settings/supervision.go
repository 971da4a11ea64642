package settings

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// UnitProperties are the properties that OfUnit needs: see org.freedesktop.systemd1(5).
const UnitProperties = "LoadState,Restart,RestartUSec,RestartPreventExitStatus,SuccessExitStatus,RuntimeMaxUSec,StartLimitBurst,StartLimitIntervalUSec,OOMScoreAdjust,User"

const noStatus = "none" // the value of an empty list of statuses

// OfUnit converts the output of `systemctl show` to settings, each named by prefix and its unit file key. It returns nil for a
// unit that is not loaded, because systemd then shows only defaults. The manifests-sound check reports such a unit.
func OfUnit(prefix string, lines []string) (supervision []string) {
	shown := parse(lines)
	if shown["LoadState"].value != "loaded" {
		return nil
	}
	empty := map[string]string{"User": "root", "RestartPreventExitStatus": noStatus, "SuccessExitStatus": noStatus}
	for _, property := range strings.Split(UnitProperties, ",")[1:] {
		supervision = append(supervision, prefix+keyOf(property)+"="+cmp.Or(shown[property].value, empty[property]))
	}
	return supervision
}

// KubeletState names the setting that says whether the kubelet's unit is enabled, disabled or masked.
const KubeletState = "kubelet:UnitFileState"

const (
	restartPolicy = "pod:restartPolicy"
	livenessProbe = "pod:livenessProbe"
	noProbe       = "absent"
)

// OfPod returns the settings of a static Pod.
func OfPod(policy string, hasLivenessProbe bool) []string {
	probe := noProbe
	if hasLivenessProbe {
		probe = "present"
	}
	return []string{restartPolicy + "=" + policy, livenessProbe + "=" + probe}
}

func keyOf(property string) string { return strings.Replace(property, "USec", "Sec", 1) }

// daemons maps a setting prefix to the display name of the daemon that restarts etcd.
var daemons = map[string]string{"kubelet": "the kubelet", "docker": "dockerd"}

// isSupervision reports whether a name is one of harness.HostSettings.Supervision.
func isSupervision(name string) bool {
	if slices.Contains(containerSettings, name) {
		return true
	}
	of, key, _ := strings.Cut(name, ":")
	known := slices.ContainsFunc(strings.Split(UnitProperties, ",")[1:], func(property string) bool { return keyOf(property) == key })
	return name == restartPolicy || name == livenessProbe || name == KubeletState || (known && (of == "unit" || daemons[of] != ""))
}

// withFlags returns a host's settings together with those of its etcd, because the harm of a change may depend on both.
func (s set) withFlags(flags []string) set {
	all := parse(flags)
	maps.Copy(all, s)
	return all
}

// supervision compares the named settings, if a host still has them.
func (c *comparison) supervision(host string, before, after set, names []string) {
	for _, name := range names {
		if after[name].value != "" {
			c.add(name, []string{host}, before, after, supervisionHarm(name, before, after))
		}
	}
}

// crashesCovered counts the kinds of crash after which a policy restarts: a signal, and an exit with an error. See
// "Exit causes and the effect of the Restart= settings" in systemd.service(5), and PodSpec.RestartPolicy in k8s.io/api.
var crashesCovered = map[string]int{"always": 2, "on-failure": 2, "on-abnormal": 1, "on-abort": 1, "Always": 2, "OnFailure": 2}

// maxRestartPause is the longest RestartSec that does no harm.
const maxRestartPause = time.Minute

// supervisionHarm returns why a change makes the host less safe, or "" if it does not.
func supervisionHarm(name string, before, after set) string {
	of, key, _ := strings.Cut(name, ":")
	program := cmp.Or(daemons[of], "etcd")
	was := before.value(name)
	is := after.value(name)
	switch {
	case of == "container":
		return containerHarm(name, before, after)
	case (key == "Restart" || key == "restartPolicy") && crashesCovered[is] < crashesCovered[was]:
		return program + " stays down after a crash"
	case key == "RestartPreventExitStatus" && is != noStatus && is != "0" && wider(was, is):
		return program + " is not restarted after exiting with such a status"
	case key == "SuccessExitStatus" && after.value(of+":Restart") != "always" && hasCrash(is) && !hasCrash(was):
		return program + " is not restarted after exiting with such a status"
	case name == livenessProbe && is == noProbe:
		return "etcd is not restarted if it hangs"
	case name == KubeletState && was == "enabled":
		return "the kubelet does not start after a reboot"
	case key == "RestartSec" && timeSpan(is) > max(timeSpan(was), maxRestartPause):
		return program + " stays down for a long time after a crash"
	case key == "RuntimeMaxSec" && timeSpan(is) < timeSpan(was):
		return "systemd stops " + program + " after this time"
	case strings.HasPrefix(key, "StartLimit") && after.startsAllowed(of) < before.startsAllowed(of):
		return "systemd stops restarting " + program + " after fewer crashes"
	case key == "OOMScoreAdjust" && smaller(is, was):
		return "the kernel kills " + program + " sooner when memory is low"
	case key == "User" && isRoot(is) && !isRoot(was):
		return program + " runs as root"
	}
	return ""
}

// hasCrash reports whether a list of exit statuses includes 1 (fatal error), 2 (panic) or KILL (the OOM killer).
func hasCrash(statuses string) bool {
	return slices.ContainsFunc(strings.Fields(statuses), func(s string) bool { return s == "1" || s == "2" || s == "KILL" })
}

func isRoot(user string) bool { return user == "root" || user == "0" }

// ReachesStartLimit reports whether systemd gives up on a unit that keeps failing. lines are as for OfUnit.
func ReachesStartLimit(lines []string) bool {
	return parse(OfUnit("unit:", lines)).startsAllowed("unit") < math.MaxInt64
}

// startsAllowed returns how often systemd starts a unit that fails at once: see StartLimitIntervalSec= in systemd.unit(5).
func (s set) startsAllowed(of string) int64 {
	burst, _ := number(s.value(of + ":StartLimitBurst"))
	if burst == 0 || timeSpan(s.value(of+":RestartSec")) >= timeSpan(s.value(of+":StartLimitIntervalSec"))/time.Duration(burst) {
		return math.MaxInt64
	}
	return burst
}

// timeSpan parses a time as systemctl prints it, such as "1min 30s". All times of a day or more count as one day.
func timeSpan(text string) time.Duration {
	if text == "infinity" {
		return math.MaxInt64
	}
	d, err := time.ParseDuration(strings.NewReplacer("min", "m", " ", "").Replace(text))
	if err != nil {
		return 24 * time.Hour
	}
	return d
}
