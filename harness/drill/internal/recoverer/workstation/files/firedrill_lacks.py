"""Tells the drill about the programs, modules, hosts and ports that a runbook in Python misses. A .pth file imports it.

In a task of Ansible it reports only ports, because the task's result shows the rest.
"""

import os
import re
import shutil
import socket
import sys

FIREDRILL = "/.firedrill/firedrill"
ETCD_PORTS = (2379, 2380)  # they are polled often, and are missing only on the workstation itself
real_connect = socket.socket.connect
real_which, real_exit, real_excepthook = shutil.which, sys.exit, sys.excepthook
missed = None  # the last thing that was missing, until another program is started


def report(how, kind, name, args=""):
    env = dict(os.environ)
    frame = sys._getframe()
    while frame and not frame.f_code.co_filename.startswith("/opt/runbook/"):
        frame = frame.f_back
    if frame:
        env.setdefault("FIREDRILL_AT", "%s:%d" % (frame.f_code.co_filename, frame.f_lineno))
    os.waitpid(os.posix_spawn(FIREDRILL, [FIREDRILL, "record", how, kind, name, args], env), 0)


def missing_program(event, args):
    """Returns the arguments of report for a call whose program is missing, or None."""
    if event == "os.system":
        program, argv, env = "/bin/sh", ["sh", "-c", args[0]], None
    else:
        program, argv, env = os.fsdecode(args[0]), args[1], args[3]
    if program == "/bin/sh" and len(argv) > 2 and argv[1] == "-c":
        # It may be a word of the shell. The drill asks the shell before it believes a report.
        first = re.match(r"\s*([\w./-]+)(\s|$)", os.fsdecode(argv[2]))
        program = first.group(1) if first else program
    if real_which(program, path=os.pathsep.join(os.get_exec_path(env))):
        return None
    return "program", program, " ".join(map(os.fsdecode, argv[1:]))


def is_known(host):
    with open("/etc/hosts") as hosts:
        return host in hosts.read().split()


def resolves(host):
    """The name server knows a host's name under any domain."""
    try:
        return bool(socket.gethostbyname(host))
    except (OSError, ValueError):
        return False


def audit(event, args):
    global missed
    if event not in ("subprocess.Popen", "os.system", "socket.getaddrinfo"):
        return
    try:
        if event == "socket.getaddrinfo":  # the agent reports it
            missed = ("network", os.fsdecode(args[0])) if args[0] and not is_known(args[0]) else None
        else:
            missed = missing_program(event, args)
            if missed:
                report("lack", *missed)
    except (OSError, TypeError, ValueError):
        pass  # the runbook gets the error of its own call


def which(cmd, *args, **kwargs):
    global missed
    found = real_which(cmd, *args, **kwargs)
    if not found:
        missed = ("program", os.fsdecode(cmd))
    return found


def is_workstation(host):
    return host in ("localhost", "127.0.0.1", "::1") and socket.gethostname() == "workstation"


def connect(self, address):
    global missed
    try:
        real_connect(self, address)
    except ConnectionRefusedError:
        if self.family in (socket.AF_INET, socket.AF_INET6) and (address[1] not in ETCD_PORTS or is_workstation(address[0])):
            missed = ("port", ("[%s]:%d" if self.family == socket.AF_INET6 else "%s:%d") % address[:2])
            report("lack", *missed)
        raise


def gives_up(error):
    """Reports the reason for which the program fails, if that is a missing thing."""
    if isinstance(error, ModuleNotFoundError) and error.name:
        report("probe", "python-module", error.name)
    elif missed and (error is None or missed[1] in str(error) or missed[0] in ("network", "port") and isinstance(error, OSError) and not error.filename):
        if missed[0] != "network" or not resolves(missed[1]):
            report("probe", *missed)


def exit(status=None):
    if status:
        gives_up(sys.exc_info()[1])
    real_exit(status)


def excepthook(kind, error, traceback):
    if isinstance(error, ModuleNotFoundError) and error.name and "FIREDRILL_AT" in os.environ:
        report("lack", "python-module", error.name)  # the script that called Python may go on
    gives_up(error)
    real_excepthook(kind, error, traceback)


socket.socket.connect = connect
if "FIREDRILL_TASK" not in os.environ:
    shutil.which, sys.exit, sys.excepthook = which, exit, excepthook
    sys.addaudithook(audit)
