"""Gives Ansible defaults that suit a drill. A project's ansible.cfg, its variables and the environment still come first.

It acts when it is imported, because the command `ansible` imports this plugin and does not start it.
"""

from ansible import constants, context
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import connection_loader
from ansible.utils.context_objects import CLIArgs

USUAL_TIMEOUT = 10

connection_loader.get("ssh", class_only=True)  # defines its settings
constants.config.get_configuration_definitions("connection", "ssh")["pipelining"]["default"] = True

# Ansible shares its CPUs with the hosts here.
if constants.config.get_config_value_and_origin("DEFAULT_INTERNAL_POLL_INTERVAL")[1] == "default":
    constants.DEFAULT_INTERNAL_POLL_INTERVAL = 0.005

# On a busy machine a login and sudo can take longer. The option --timeout has a default of its own, which hides the plugin's.
if constants.config.get_config_value("timeout", plugin_type="connection", plugin_name="ssh") == USUAL_TIMEOUT:
    context.CLIARGS = CLIArgs({**context.CLIARGS, "timeout": 60})


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "firedrill_defaults"
    CALLBACK_NEEDS_ENABLED = True
