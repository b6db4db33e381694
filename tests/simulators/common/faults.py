"""What goes wrong, and when.

A plan is a list of rules; the first that fits a call is applied to it:

    {"action": "RunInstances",   of the call; "*": any; "changes": any that changes something
     "zone": "us-west-2a",       only for launches and volumes there (kind capacity)
     "from": 1, "count": 1,      the calls that fit are counted from 1; count 0: all from there on
     "kind": "reset_before" | "reset_after" | "hold" | "slow" | "invisible",
                                 or an error by the name that its cloud has for it: "throttle", "error", "capacity"
                                 or "refuse", for good, with "why": "permission" | "quota" | "capacity"
     "code": …, "status": …, "message": …    of the error
     "ms": 1000,                 slow: so much later; invisible, reset_after, hold: what is made can't be seen for so
                                 long, nor is its id known
     "shown": 3}                 with these: the first so many instances of a launch are seen all the same

reset_before closes the connection without doing anything, reset_after when it is done: the reply is lost. hold gives no
reply at all, until the other side has gone; "held" says how often that came to pass under this plan.
"""

import contextlib
import threading
import time


class Reset(Exception):
    """The connection is to be closed without a reply."""


class Hold(Reset):
    """The same, when the other side has closed it."""


class Faults:
    """is_change(action) tells which calls change something."""

    def __init__(self, is_change):
        self.is_change = is_change
        self.lock = threading.Lock()
        self.rules = []
        self.held = 0

    def set(self, rules):
        with self.lock:
            self.rules = [dict(rule, seen=0) for rule in rules]
            self.held = 0

    def fits(self, rule, action, zone, is_call):
        wanted = rule.get("action", "*")
        return (wanted == action or (is_call and (wanted == "*" or (wanted == "changes" and self.is_change(action))))) \
            and ("zone" not in rule or rule["zone"] == zone)

    def take(self, action, zone=None, is_call=True):
        """The rule that applies to this call, or None. What is no call, but a part of what one has begun, has to be
        named by the rule."""
        with self.lock:
            for rule in self.rules:
                if not self.fits(rule, action, zone, is_call):
                    continue
                rule["seen"] += 1
                first, count = rule.get("from", 1), rule.get("count", 1)
                if rule["seen"] >= first and (not count or rule["seen"] < first + count):
                    return rule
        return None


@contextlib.contextmanager
def applied(rule, raise_error):
    """What a rule does to a call, around what the call does. raise_error(rule) knows the errors of the cloud."""
    if rule and rule["kind"] == "slow":
        time.sleep(rule["ms"] / 1000)
    if rule and rule["kind"] == "reset_before":
        raise Reset
    if rule:
        raise_error(rule)
    try:
        yield
    finally:
        if rule and rule["kind"] in ("reset_after", "hold"):
            raise Hold if rule["kind"] == "hold" else Reset
