"""Answers pause and vars_prompt with the lines of --input, because Ansible itself asks only at a terminal.

Ansible loads this plugin before it forks its workers. They share its descriptor, and so each line is taken once.
"""

import inspect
import os

from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import action_loader
from ansible.utils.display import Display

INPUT = "/usr/local/lib/firedrill/input"


def answer_pause(action, answers):
    run = action.run

    def answered(self, *args, **kwargs):
        is_timed = any(self._task.args.get(unit) is not None for unit in ("seconds", "minutes"))
        line = b"" if is_timed else answers.readline()
        if not line:
            return run(self, *args, **kwargs)
        return {"changed": False, "rc": 0, "delta": 0, "stdout": "", "stderr": "", "user_input": line.decode().rstrip("\n")}

    action.run = answered


def answer_prompts(answers):
    ask = Display.do_var_prompt

    def answered(self, *args, **kwargs):
        line = answers.readline()
        if not line:
            return ask(self, *args, **kwargs)
        # Without a terminal Ansible warns, and goes on with the default.
        call = inspect.signature(ask).bind(self, *args, **kwargs)
        call.arguments["default"] = line.decode().rstrip("\n") or call.arguments.get("default") or ""
        self.warning = lambda *args, **kwargs: None
        try:
            return ask(*call.args, **call.kwargs)
        finally:
            del self.warning

    Display.do_var_prompt = answered


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "firedrill_input"
    CALLBACK_NEEDS_ENABLED = False

    def __init__(self):
        super().__init__()
        if not os.path.exists(INPUT) or not os.path.samestat(os.fstat(0), os.stat(INPUT)):
            return
        answers = os.fdopen(os.dup(0), "rb", buffering=0)
        answer_prompts(answers)
        for action in {action_loader.get(name, class_only=True) for name in ("pause", "ansible.builtin.pause")}:
            answer_pause(action, answers)
