"""Advice in Python's words: the library names commands and options, for which there are methods and keywords here."""

import json
import re
from typing import Any, Dict, Iterable, List, Mapping, Optional

from ._library import library, take_text
from ._options import KEYWORDS

Part = Mapping[str, Any]

# The method of DeploymentManager for each command. With an option, or with its number of arguments, it may be another.
METHODS = {
    "action": "run_action",
    "action 1": "get_actions",
    "autoscale": "autoscale_deployment",
    "backup": "backup_deployment",
    "backups": "get_backups",
    "backups --download": "download_backup",
    "backups --remove": "remove_backup",
    "defragment": "defragment_deployment",
    "delete": "delete_deployment",
    "deploy": "deploy",
    "deploy --from": "deploy_backup",
    "doctor": "check_provider",
    "doctor --trial": "try_provider",
    "env": "get_environment",
    "events": "get_events",
    "exec": "run_command",
    "export": "get_config",
    "heal": "heal_deployment",
    "import": "import_compose",
    "init": "init_config",
    "interrupt": "interrupt_deployment",
    "list": "list_deployments",
    "logs": "get_logs",
    "logs --console": "get_log_lines",
    "logs --service": "get_log_lines",
    "logs --since": "get_log_lines",
    "logs --until": "get_log_lines",
    "maintenance": "set_maintenance",
    "metrics": "get_metrics",
    "migrate": "migrate_deployment",
    "migrate --undo": "undo_migration",
    "plan": "plan",
    "plan 2": "plan_update",
    "plan --deployment": "plan_update",
    "plugins": "list_plugins",
    "recover": "recover_deployment",
    "recover 0": "discover_deployments",
    "releases": "get_releases",
    "restart": "restart_deployment",
    "restore": "restore_deployment",
    "resume": "resume_deployment",
    "rollback": "roll_back_to_release",
    "rollback --dry-run": "plan_roll_back",
    "rotate": "rotate_deployment",
    "run": "run_in_release",
    "run --job": "run_job",
    "scale": "scale_deployment",
    "schema": "get_schema",
    "services": "get_services",
    "show": "get_deployment",
    "show --audit": "get_events",
    "show --last": "get_events",
    "show --reveal": "get_secret",
    "start": "start_deployment",
    "state": "get_state",
    "state forget": "forget_state",
    "state init": "init_state",
    "state join": "join_state",
    "state leave": "leave_state",
    "state pull": "pull_deployment",
    "state push": "push_deployment",
    "state rekey": "rekey_state",
    "state reset": "reset_state",
    "status": "get_cluster_status",
    "stop": "stop_deployment",
    "update": "update_deployment",
    "update --rollback": "roll_back_deployment",
    "validate": "validate",
    "wait": "wait_for_deployment",
}


def method_for(command: str, argument_count: int, options: Iterable[str]) -> str:
    """The name of the method that does what this command line does."""
    keys = [f"{command} --{option}" for option in options] + [f"{command} {argument_count}", command]
    return next(METHODS[key] for key in keys if key in METHODS)


def keyword_for(command: Optional[str], option: str) -> Optional[str]:
    """The keyword for an option. None: the choice of the method says all, or the option is for terminals."""
    if (command, option) == ("update", "rollback"):
        return None
    return KEYWORDS.get(f"{command} --{option}", KEYWORDS.get(option, option.replace("-", "_")))


def _literal(word: str) -> str:
    """Placeholders and numbers stay as they are."""
    return word if re.fullmatch(r"[A-Z]+|0|[1-9][0-9]*", word) else json.dumps(word, ensure_ascii=False)


def _entry(option: str, value: str) -> str:
    """The entry of a dictionary for NAME=VALUE."""
    name, has_value, rest = ("region", "=", value) if option == "region" else value.partition("=")
    if option == "secret":
        return f"{_literal(name)}: " + (f"Path({_literal(rest)})" if has_value else "None")
    return f"{_literal(name)}: {_literal(rest)}"


def _value(keyword: str, options: List[Part]) -> str:
    """The value of a keyword, from the options that stand for it."""
    name: str = options[-1]["name"]
    value: Optional[str] = options[-1].get("value")
    values = [option for option in options if option.get("value")]
    if keyword == "passphrase":
        return "PASSPHRASE"
    if value is None:
        return str(not name.startswith("no-"))
    if name in ("secret", "set", "region", "group"):
        return "{" + ", ".join(_entry(option["name"], option["value"]) for option in values) + "}"
    if keyword in ("nodes", "metric_names", "isolate"):
        return "[" + ", ".join(_literal(option["value"]) for option in values) + "]"
    if keyword == "command":
        return value if value.isupper() else json.dumps(value.split(), ensure_ascii=False)
    return _literal(value.removeprefix("status=") if name == "for" else value)


def _keywords(part: Part) -> List[str]:
    given: Dict[str, List[Part]] = {}
    for option in part["options"]:
        keyword = keyword_for(part.get("command"), option["name"])
        if keyword:
            given.setdefault(keyword, []).append(option)
    return [
        f"`{keyword}`" if _lacks_value(options[-1]) else f"{keyword}={_value(keyword, options)}"
        for keyword, options in given.items()
    ]


def _lacks_value(option: Part) -> bool:
    """As in "choose another --name"."""
    return "value" in option and option["value"] is None


def _call(part: Part) -> str:
    method = method_for(part["command"], len(part["arguments"]), [option["name"] for option in part["options"]])
    arguments = [_literal(word) for word in part["arguments"]]
    if part["command"] in ("deploy", "plan", "validate") and len(arguments) == 1:
        arguments[0] = f"config={arguments[0]}"
    if part["command"] == "maintenance" and len(arguments) == 2:
        arguments[1] = str(part["arguments"][1] == "on")
    return f"{method}({', '.join(arguments + _keywords(part))})"


def _render(part: Part) -> str:
    text: str = part["text"]
    if "command" in part:
        return _call(part) if part["command"] in METHODS else text  # a later library may know more commands
    return ", ".join(_keywords(part)) or text if "options" in part else text


def reword(advice: str) -> str:
    """A hint or a warning of the library, with methods and keywords in place of commands and options."""
    if "\0" in advice:
        return advice
    return "".join(_render(part) for part in json.loads(take_text(library().memories_hint_parts(advice.encode()))))


def reword_error(details: Dict[str, Any], text: str) -> str:
    """Rewords the hints in the document of an error, and returns its text with the new ones."""
    for one in [details, *details.get("others", [])]:
        if "hint" in one:
            one["command_hint"], one["hint"] = one["hint"], reword(one["hint"])
            text = text.replace(f"\n  {one['command_hint']}", f"\n  {one['hint']}", 1)
    return text
