"""Records each task of a playbook as a step of the drill: see realstep.Step. Ansible loads this plugin by itself."""

import base64
import json
import os
import re
import shlex
import socket

from ansible import context
from ansible.plugins.callback import CallbackBase
from ansible.release import __version__

SOCKET = "/run/firedrill/bastion.sock"
COMMAND_MODULES = ("command", "shell", "raw")
MOST_OUTPUT = 8192
SHOWN_ARGUMENTS = ("name", "state", "enabled", "src", "dest", "path", "owner", "mode")  # of a module; they hold no secret
DEFAULT_INVENTORY = "/usr/local/lib/firedrill/inventory"
NO_REASON = "non-zero return code"  # follows the output of each command that failed
EXCERPT = "\n\nThe error appears to be in "  # follows an error, and quotes the playbook
DISTRIBUTION_FACT = re.compile(r"ansible_(facts\W+)?(distribution|os_family|pkg_mgr|selinux)")
DEBIAN = re.compile(r"\b(debian|bookworm|apt)\b", re.IGNORECASE)
NO_VARIANT = re.compile(r"(has no attribute|Could not find or access) '[^']*\b(debian|bookworm)[^'/]*'", re.IGNORECASE)


def call(kind, host, place, command, title, key):
    """Begins a step, and returns its connection. Returns None if no drill records it."""
    args = [base64.b64encode(str(arg).replace("\0", "").encode(errors="replace")).decode() for arg in (kind, host, place, command, title, key)]
    line = {"firedrill": 2, "by": os.environ.get("FIREDRILL_BY", ""), "verb": "step", "args": args}
    conn = socket.socket(socket.AF_UNIX)
    try:
        conn.connect(SOCKET)
        conn.sendall(json.dumps(line).encode() + b"\n")
        answer = conn.makefile(errors="replace").readline()
    except OSError:
        answer = ""
    if answer == "begin\n":
        return conn
    conn.close()
    if answer:
        raise SystemExit("firedrill: " + answer.strip())
    return None


def where(host, task):
    """Returns the names of the host on which a task runs."""
    if task.delegate_to and "{{" not in task.delegate_to:
        return task.delegate_to
    return "%s %s" % (host.vars.get("ansible_host", ""), host.name)


def expanded(task, said):
    """Returns the command of a task as it ran, or its module with the main arguments; "" if the result has neither."""
    if task.action.rsplit(".", 1)[-1] in COMMAND_MODULES:
        ran = said.get("cmd") or ""
        text = ran if isinstance(ran, str) else shlex.join(map(str, ran))
        return text if len(text) <= MOST_OUTPUT else ""
    given = (said.get("invocation") or {}).get("module_args") or {}
    shown = ["%s=%s" % (name, given[name]) for name in SHOWN_ARGUMENTS if given.get(name) is not None]
    return shlex.join([task.action] + shown) if shown else ""


def needs_other_distribution(task, said):
    """Reports whether a task has failed because of the host's distribution. shellscan lists the modules that always do."""
    module = task.action.rsplit(".", 1)[-1]
    message = " ".join(str(said.get(name, "")) for name in ("msg", "message", "reason"))
    if module == "assert":
        return DISTRIBUTION_FACT.search(str(said.get("assertion")))
    if module == "fail":
        return task.when and DISTRIBUTION_FACT.search(str(task.when[-1]))  # the conditions of its blocks come first
    if module == "package":
        return task.args.get("use", "auto").rsplit(".", 1)[-1] not in ("auto", "apt") or NO_VARIANT.search(message)
    if module == "package_facts":
        return "Could not detect a supported package manager" in message
    if "first_found" in message:
        return DISTRIBUTION_FACT.search(str(task.get_ds()))
    return NO_VARIANT.search(message)


# The command `ansible` imports this plugin, but does not start it.
call("guessed-version", "", "", "", "ansible-core " + __version__, "")


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "firedrill"
    CALLBACK_NEEDS_ENABLED = False

    def __init__(self):
        super().__init__()
        os.environ["FIREDRILL_TASK"] = "1"  # the ssh commands of a task are no steps
        self.running = {}
        self.plays = 0
        self.skipped_on_debian = False
        self.unmatched = []  # the patterns of plays without a host

    def v2_playbook_on_play_start(self, play):
        self.play, self.plays = play, self.plays + 1

    def v2_playbook_on_no_hosts_matched(self):
        self.unmatched += self.play.hosts
        if all(os.path.realpath(source) == DEFAULT_INVENTORY for source in context.CLIARGS["inventory"]):
            self.note_unmatched(" Name your inventory with --arg=-iFILE.")  # at once, because a later play may hang

    def v2_playbook_on_stats(self, stats):
        self.note_unmatched("")

    def track_distribution(self, task, outcome):
        """Reports work that only another distribution gets, and a branch for Debian. It does so at once, because a later task may hang."""
        conditions = str(task.when)
        fact = DISTRIBUTION_FACT.search(conditions)
        if not fact or fact[2] == "selinux":  # a host without SELinux needs no such task
            return
        if outcome != "skipped" or DEBIAN.search(conditions):
            call("lack", "", "", "", os.getpid(), "supports-debian")
        elif task.action.rsplit(".", 1)[-1] not in ("assert", "debug", "fail"):
            call("lack", "", task.get_path() or "", task.action, os.getpid(), "skipped-on-debian")

    def note_unmatched(self, advice):
        if self.unmatched:
            note = "Ansible left out the plays for %s, because no host matches." % ", ".join(dict.fromkeys(self.unmatched))
            call("note", "", "", "", note + advice, "")
        self.unmatched = []

    def v2_runner_on_start(self, host, task):
        module = task.action.rsplit(".", 1)[-1]
        kind, command = "module", task.action
        if module in COMMAND_MODULES and not task.no_log:
            kind, command = "task", task.args.get("_raw_params") or task.args.get("cmd") or " ".join(map(str, task.args.get("argv", [])))
        key = "%d %d %s" % (os.getpid(), self.plays, task._uuid)
        self.running[host.name, task._uuid] = call(kind, where(host, task), task.get_path() or "", command, task.get_name(), key)

    def end(self, result, code, outcome):
        """Ends a step. The outcome is a harness.StepOutcome."""
        self.track_distribution(result._task, outcome)
        conn = self.running.pop((result._host.name, result._task._uuid), None)
        if conn is None:
            return
        said = result._result  # Ansible has censored the result of a task with no_log
        failed_items = [item for item in said.get("results") or [] if isinstance(item, dict) and item.get("failed")]
        parts = ("stdout", "module_stderr", "stderr", "msg")
        lines = [str(one[name]).partition(EXCERPT)[0].strip() for one in failed_items or [said] for name in parts if one.get(name) and one[name] != NO_REASON]
        output = "".join(line + "\n" for line in lines)[-MOST_OUTPUT:]
        ran = expanded(result._task, (failed_items or [said])[0])
        try:
            conn.sendall(json.dumps({"Code": code, "Outcome": outcome, "Stdout": output, "Expanded": ran}).encode())
            conn.recv(1)  # until it is recorded
        except OSError:
            pass
        conn.close()

    def v2_runner_retry(self, result):
        said, host = result._result, result._host
        if not result._task.ignore_errors:
            output = "%s\n%s" % (said.get("stderr", ""), said.get("msg", ""))
            call("retry", where(host, result._task), "", output[-MOST_OUTPUT:], "", "")

    def v2_runner_on_ok(self, result):
        self.end(result, 0, "succeeded" if result.is_changed() else "unchanged")

    def v2_runner_on_skipped(self, result):
        self.end(result, 0, "skipped")
        if not self.skipped_on_debian and DISTRIBUTION_FACT.search(str(result._task.when)):
            self.skipped_on_debian = True
            note = "Ansible skipped a task whose condition depends on the distribution. The drill's hosts run Debian."
            call("note", "", result._task.get_path() or "", "", note, "")

    def v2_runner_on_failed(self, result, ignore_errors=False):
        code = result._result.get("rc")
        self.end(result, code if isinstance(code, int) and code else 1, "ignored" if ignore_errors else "failed")
        outcomes = [result._result] + [item for item in result._result.get("results") or [] if isinstance(item, dict)]
        if not ignore_errors and any(needs_other_distribution(result._task, said) for said in outcomes):
            call("lack", "", result._task.get_path() or "", "", "", "distribution")

    def v2_runner_on_unreachable(self, result):
        self.end(result, 255, "failed")
