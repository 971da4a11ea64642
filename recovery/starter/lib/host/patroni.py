# Reads Patroni's JSON from standard input, and prints lines of the form "KEY VALUE". It prints every key, even for invalid input.
# The argument is "member" for the value of a node's key, and "copy" or "restored" for dynamic settings.
# It runs on a node of Patroni, with Python 3.6 or later, and opens no file, so that it also works in a container.
import hashlib
import json
import sys
from urllib.parse import quote


def mapping(value):
    return value if isinstance(value, dict) else {}


def number(value):
    """Patroni also accepts a number that is written as text."""
    for convert in (lambda text: round(float(text)), lambda text: int(text, 0)):
        try:
            return convert(str(value))
        except (ValueError, OverflowError):
            pass
    return None


def describe_member(member):
    """See touch_member in Patroni's ha.py, and its tags.py."""
    tags = mapping(member.get("tags"))
    priority = number(tags.get("failover_priority"))
    if priority is None:
        priority = 1
    nofailover = tags.get("nofailover")
    return {
        "state": member.get("state"),
        "role": member.get("role"),
        "position": number(member.get("xlog_location")) or None,
        "timeline": number(member.get("timeline")) or None,
        "priority": priority,
        "may_lead": priority > 0 if nofailover is None else not nofailover,
    }


def digests(settings, path=""):
    """Yields NAME=CHECKSUM for each setting. As for Patroni, 5 equals "5"."""
    for name, value in settings.items():
        name = path + quote(name)
        if mapping(value):
            yield from digests(value, name + ".")
        else:
            text = json.dumps(value, sort_keys=True) if isinstance(value, list) else str(value)
            yield name + "=" + hashlib.sha256(ascii(text).encode()).hexdigest()[:16]


def describe_settings(settings):
    """The JSON ends a pause, because a paused Patroni promotes no node."""
    is_paused = bool(settings.get("pause"))
    if is_paused:
        settings["pause"] = False
    compared = {name: value for name, value in settings.items() if name != "pause"}
    standby = mapping(settings.get("standby_cluster"))
    return {
        "json": json.dumps(settings, separators=(",", ":")) if settings else None,
        "digests": " ".join(sorted(digests(compared))),
        "is_paused": is_paused,
        "is_standby": any(standby.get(name) for name in ("host", "port", "restore_command")),
        "upstream": "{}:{}".format(standby["host"], standby.get("port") or 5432) if standby.get("host") else None,
    }


def main(kind):
    try:
        document = mapping(json.loads(sys.stdin.buffer.read()))
    except ValueError:
        document = {}
    if kind == "member":
        prefix, facts = "", describe_member(document)
    else:
        prefix, facts = kind + "_", describe_settings(document)
    for key, value in facts.items():
        print(prefix + key, "" if value is None or value is False else str(value).replace("\n", " "))


main(sys.argv[1])
