"""Deployments by their ids: everything that can be done with one."""

import codecs
import ctypes
import json
import os
from collections import defaultdict
from contextlib import contextmanager
from fnmatch import fnmatchcase
from typing import Any, Callable, Dict, Iterable, Iterator, List, Mapping, Optional, Union

from . import _background
from ._call import Call, EventCallback, Path, Settings, encode, make_call
from ._library import (
    ALLOW_DATA_LOSS,
    DEFRAGMENT_KEEP_REVISIONS,
    KEEP_ON_FAILURE,
    LOG_FOLLOW,
    NO_WAIT,
    RESTART_AT_ONCE,
    ROLL_BACK,
    ROLL_BACK_UNHEALTHY,
    ROTATE_AUTHORITY,
    TRIAL_DRY_RUN,
    EXEC_INPUT,
    AuditFunction,
    BackupOptions,
    ExecOptions,
    GroupSize,
    HealOptions,
    LogFunction,
    LogLineFunction,
    LogOptions,
    RestartOptions,
    RestoreOptions,
    RotateOptions,
    TrialOptions,
    take_text,
)

Document = Dict[str, Any]
Config = Mapping[str, Any]
Secrets = Mapping[str, Union[str, bytes, None]]
LogCallback = Callable[[str, str], object]
LineCallback = Callable[[Document], object]

_OVER = ("running", "stopped", "deleted")


def _strings(values: Optional[Union[str, Iterable[str]]]) -> Any:
    """A list that ends with NULL, as C has it; a single text is a list of one."""
    if values is None:
        return None
    texts = [encode(value) for value in ([values] if isinstance(values, str) else values)]
    return (ctypes.c_char_p * (len(texts) + 1))(*texts, None)


def _set_secret(call: Call, config: int, name: str, value: Union[str, bytes, None]) -> None:
    """The library judges the value: its errors name the secret, while those of Python would show it."""
    if value is None:
        call.check(call.library.memories_config_set_secret(config, encode(name), None, call.error))
        return
    data = value if isinstance(value, bytes) else str.encode(value, errors="surrogatepass")
    call.check(call.library.memories_config_set_secret_bytes(config, encode(name), data, len(data), call.error))


def _path_text(value: object) -> str:
    """What JSON has in place of a pathlib.Path."""
    if not isinstance(value, os.PathLike):
        raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")
    return os.fsdecode(value)


@contextmanager
def _config(
    call: Call,
    config: Optional[Config],
    topology: Optional[str] = None,
    provider: Optional[str] = None,
    name: Optional[str] = None,
    secrets: Optional[Secrets] = None,
    changes: Optional[Config] = None,
) -> Iterator[int]:
    """The library's object for a configuration. None with changes: that on record."""
    text = json.dumps({"config": config or {}}, allow_nan=False, default=_path_text).encode()
    library = call.library
    if config is None and changes is not None:
        made = call.made(library.memories_config_recorded(call.error))
    else:
        made = call.made(library.memories_config_parse(call.context, text, len(text), b"", call.error))
    try:
        for path, change in (changes or {}).items():
            assignment = f"{path}={json.dumps(change, allow_nan=False, ensure_ascii=False, default=_path_text)}"
            call.check(library.memories_config_set(made, encode(assignment), call.error))
        for what, value in (("topology", topology), ("provider", provider), ("name", name)):
            if value is not None:
                call.check(getattr(library, f"memories_config_set_{what}")(made, encode(value), call.error))
        for secret, given in (secrets or {}).items():
            _set_secret(call, made, secret, given)
        yield made
    finally:
        library.memories_config_free(made)


def _passphrase(passphrase: Optional[str]) -> Optional[bytes]:
    """Like encode, whose error would repeat the text."""
    if passphrase is not None and not isinstance(passphrase, str):
        raise TypeError(f"the passphrase must be str, not {type(passphrase).__name__}")
    if passphrase is not None and "\0" in passphrase:
        raise ValueError("there is a NUL character in the passphrase")
    return encode(passphrase)


@contextmanager
def _backup(call: Call, file: Path, passphrase: Optional[str]) -> Iterator[int]:
    """The library's object for a backup that is to be restored."""
    library = call.library
    made = call.made(library.memories_backup_file_open(call.context, encode(file), call.error))
    try:
        if passphrase is not None:
            call.check(library.memories_backup_file_unseal(call.context, made, _passphrase(passphrase), call.error))
        yield made
    finally:
        library.memories_backup_file_free(made)


@contextmanager
def _backup_config(call: Call, backup: int, config: Optional[Config]) -> Iterator[int]:
    """The library's object for a configuration that gets the data of this backup. None: the backup's own."""
    library = call.library
    text = library.memories_backup_file_json(backup)
    if config is not None and text is not None:  # without a text it is sealed, which the library says below
        origin = json.loads(text)
        with _config(call, config, origin["topology"], origin["provider"], origin["name"]) as made:
            call.check(library.memories_config_set_backup_file(made, backup, call.error))
            yield made
        return
    made = call.made(library.memories_config_load_backup_file(call.context, backup, call.error))
    try:
        yield made
    finally:
        library.memories_config_free(made)


class DeploymentManager:
    """All deployments of this user. A deployment is named by its id, its name, or an unambiguous beginning of its id.

    Methods that change a deployment return it as a dictionary. With wait=False they return as soon as what they began
    is on its way, and the work goes on while the program does something else; the program does not end before the work
    has. What fails then is logged (logger "memories") and stands in the deployment's status; resume_deployment waits
    for that work, and finishes it. Other changes of the same deployment come after it, while stop_deployment and
    delete_deployment end it.

    Objects of this class may be used from several threads at a time.
    """

    def __init__(
        self,
        *,
        state_dir: Optional[Path] = None,
        plugin_path: Optional[Path] = None,
        timeout: int = 0,
        busy_timeout: int = 0,
        on_event: Optional[EventCallback] = None,
    ) -> None:
        """state_dir, plugin_path: None for the defaults of the command `memories`. timeout: how many seconds a
        method may take; 0: as long as the provider thinks fit. busy_timeout: how many seconds to wait for others
        that work on a deployment. on_event: is told what is being done, from another thread, as a dictionary with
        "event", "text", "progress" (0 to 1) and others; without it, progress is shown when standard error is a
        terminal."""
        self._settings = Settings(state_dir, plugin_path, timeout, busy_timeout, on_event)

    # ---- Looking ----

    def list_deployments(
        self, *, topology: str = "*", provider: str = "*", name: str = "*", status: str = "*"
    ) -> List[Document]:
        """The deployments, oldest first: id, name, type, provider, status, created_at. The arguments are filters, with
        the wildcards of a shell."""
        patterns = {"type": topology, "provider": provider, "name": name, "status": status}

        def work(call: Call) -> Any:
            return call.document(call.library.memories_list(call.context, call.error), "deployment_list")

        found: List[Document] = make_call(self._settings, work)
        return [one for one in found if all(fnmatchcase(one.get(key) or "", patterns[key]) for key in patterns)]

    def get_deployment(self, deployment: str) -> Document:
        """One deployment as it is now, with its resources."""
        details: Document = self._look(deployment, "show", "deployment")
        return details

    def get_cluster_status(self, deployment: str) -> Document:
        """The cluster as its members tell: status, members, and what its topology has, such as leader and term."""
        status: Document = self._look(deployment, "status", "cluster_status")
        return status

    def get_services(self, deployment: str) -> List[Document]:
        """What a swarm runs: name, replicas, running, status of each service."""
        services: List[Document] = self._look(deployment, "services_get", "services")
        return services

    def get_environment(self, deployment: str) -> Document:
        """How programs connect to it: endpoints, services, client (files), and variables, for the environment of
        other programs (None: must not be set)."""

        def work(call: Call) -> Any:
            found = call.library.memories_environment(call.context, encode(deployment), call.error)
            return json.loads(take_text(call.made(found)))

        environment: Document = make_call(self._settings, work)
        return environment

    def get_metrics(
        self,
        deployment: str,
        metric_names: Optional[Iterable[str]] = None,
        start_time: Optional[str] = None,
        end_time: Optional[str] = None,
        period: int = 300,
    ) -> Dict[str, List[Document]]:
        """The points of each metric: timestamp, value, unit. Times are RFC 3339, "2026-02-24T00:00:00Z"; the last
        hour without them. period: seconds from one point to the next."""

        def work(call: Call) -> Any:
            found = call.library.memories_metrics_get(
                call.context,
                encode(deployment),
                _strings(metric_names),
                encode(start_time),
                encode(end_time),
                period,
                call.error,
            )
            return call.document(found, "metrics")

        metrics: Dict[str, List[Document]] = make_call(self._settings, work)
        return metrics

    def get_logs(
        self,
        deployment: str,
        node: Optional[str] = None,
        lines: int = 0,
        follow: bool = False,
        on_log: Optional[LogCallback] = None,
    ) -> Dict[str, str]:
        """The text of each node's logs, or the last so many lines of each. on_log: gets the node and a piece of
        text as it comes, and nothing is returned; when it returns True, that was enough. follow: waits for more."""
        texts: Dict[str, List[bytes]] = {}
        # A piece may end within a character.
        decoders: Dict[str, Any] = defaultdict(lambda: codecs.getincrementaldecoder("utf-8")(errors="replace"))

        def work(call: Call) -> None:
            def take(name: Optional[bytes], text: Any, count: int, _user_data: Any) -> int:
                node_name, piece = (name or b"").decode(errors="replace"), ctypes.string_at(text, count)
                try:
                    if on_log:
                        return int(on_log(node_name, decoders[node_name].decode(piece)) is True)
                    texts.setdefault(node_name, []).append(piece)
                    return 0
                except BaseException as problem:  # of the caller's function: raised where the logs were asked for
                    call.fail(problem)
                    return 1

            function = LogFunction(take)
            call.check(
                call.library.memories_logs(
                    call.context, encode(deployment), encode(node), lines, int(follow), function, None, call.error
                )
            )

        make_call(self._settings, work)
        return {name: b"".join(pieces).decode(errors="replace") for name, pieces in texts.items()}

    def get_exec_command(
        self,
        deployment: str,
        command: Iterable[str],
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
    ) -> List[str]:
        """How a program is run on a node, or in a container of a service: the words for subprocess.run, which gets its
        output and exit code, and gives it the input. Without a node it is the first that runs."""
        words = [command] if isinstance(command, str) else list(command)
        if not words:
            raise ValueError("there is no program in the command")

        def work(call: Call) -> Any:
            options = ExecOptions(
                ctypes.sizeof(ExecOptions), EXEC_INPUT, encode(node), encode(service), _strings(words)
            )
            text = call.library.memories_exec_command(
                call.context, encode(deployment), ctypes.byref(options), call.error
            )
            return json.loads(take_text(call.made(text)))["command"]

        found: List[str] = make_call(self._settings, work)
        return found

    def get_events(
        self,
        deployment: str,
        last: int = 0,
        follow: bool = False,
        on_entry: Optional[Callable[[Document], object]] = None,
    ) -> List[Document]:
        """What was done to a deployment, or the last so many entries: at, event, actor, detail. on_entry: gets each as
        it comes, and nothing is returned; when it returns True, that was enough. follow: goes on with what any process
        does, until the deployment is deleted."""
        entries: List[Document] = []

        def work(call: Call) -> None:
            def take(entry: bytes, _user_data: Any) -> int:
                try:
                    if on_entry:
                        return int(on_entry(json.loads(entry)) is True)
                    entries.append(json.loads(entry))
                    return 0
                except BaseException as problem:  # of the caller's function: raised where the events were asked for
                    call.fail(problem)
                    return 1

            function = AuditFunction(take)
            call.check(
                call.library.memories_events(
                    call.context, encode(deployment), last, int(follow), function, None, call.error
                )
            )

        make_call(self._settings, work)
        return entries

    def get_log_lines(
        self,
        deployment: str,
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
        since: Optional[str] = None,
        until: Optional[str] = None,
        lines: int = 0,
        follow: bool = False,
        on_line: Optional[LineCallback] = None,
    ) -> List[Document]:
        """The lines of all logs in the order of their times, or the last so many of each log: dictionaries with time,
        node, log and line. since, until: RFC 3339. on_line: gets each line as it comes, and nothing is returned; when
        it returns True, that was enough. follow: waits for more."""
        found: List[Document] = []

        def work(call: Call) -> None:
            def take(given: Any, _user_data: Any) -> int:
                line = given.contents
                texts = (line.timestamp, line.node, line.log, ctypes.string_at(line.text, line.length))
                document = dict(zip(("time", "node", "log", "line"), (text.decode(errors="replace") for text in texts)))
                try:
                    if on_line:
                        return int(on_line(document) is True)
                    found.append(document)
                    return 0
                except BaseException as problem:  # of the caller's function: raised where the lines were asked for
                    call.fail(problem)
                    return 1

            function = LogLineFunction(take)
            bounds = [encode(text) for text in (node, service, since, until)]
            options = LogOptions(ctypes.sizeof(LogOptions), LOG_FOLLOW if follow else 0, lines, 0, *bounds)
            call.check(
                call.library.memories_log_lines(
                    call.context, encode(deployment), ctypes.byref(options), function, None, call.error
                )
            )

        make_call(self._settings, work)
        return found

    def plan(
        self, topology: str, provider: str = "local", config: Optional[Config] = None, *, reveal: bool = False
    ) -> Document:
        """What `deploy` would do. Nothing is changed. reveal: as in `get_config`."""

        def work(call: Call) -> Any:
            call.library.memories_context_set_reveal(call.context, reveal)
            with _config(call, config, topology, provider) as made:
                text = call.made(call.library.memories_plan(call.context, made, call.error))
            return json.loads(take_text(text))

        plan: Document = make_call(self._settings, work)
        return plan

    def import_compose(self, file: Path) -> Document:
        """The configuration of the topology swarmed for a Compose file. result["configuration"]["config"] is what
        `deploy` takes; "notes" name what could not be carried over, and "secrets" what stands for passwords."""

        def work(call: Call) -> Any:
            text = call.made(call.library.memories_import(call.context, encode(file), call.error))
            return json.loads(take_text(text))

        result: Document = make_call(self._settings, work)
        return result

    def plan_update(
        self,
        deployment: str,
        config: Optional[Config] = None,
        *,
        changes: Optional[Config] = None,
        secrets: Optional[Secrets] = None,
        reveal: bool = False,
    ) -> Document:
        """What `update_deployment` would do: config_changes, operations and services with old and new values, restarts,
        data_loss, deleted_data and has_effect. Nothing is changed. reveal: as in `get_config`."""

        def work(call: Call) -> Any:
            call.library.memories_context_set_reveal(call.context, reveal)
            with _config(call, config, secrets=secrets, changes=changes or {}) as made:
                text = call.library.memories_plan_update(call.context, encode(deployment), made, call.error)
                return json.loads(take_text(call.made(text)))

        plan: Document = make_call(self._settings, work)
        return plan

    def get_releases(self, deployment: str) -> List[Document]:
        """The last configurations with which a deployment has worked, the oldest first: number, at, actor, reason,
        changes, and current for the one that it has."""

        def work(call: Call) -> Any:
            text = call.library.memories_releases(call.context, encode(deployment), call.error)
            return json.loads(take_text(call.made(text)))["releases"]

        releases: List[Document] = make_call(self._settings, work)
        return releases

    def plan_roll_back(self, deployment: str, release: Optional[int] = None, *, reveal: bool = False) -> Document:
        """What `roll_back_to_release` would do, in the form of `plan_update`. Nothing is changed."""
        number = _release_number(release)

        def work(call: Call) -> Any:
            call.library.memories_context_set_reveal(call.context, reveal)
            text = call.library.memories_plan_roll_back(call.context, encode(deployment), number, call.error)
            return json.loads(take_text(call.made(text)))

        plan: Document = make_call(self._settings, work)
        return plan

    def plan_heal(
        self, deployment: str, nodes: Optional[Iterable[str]] = None, *, force_new_cluster: Optional[str] = None
    ) -> Document:
        """What `heal_deployment` would do: the nodes that are replaced, and data_loss. Nothing is changed."""

        def work(call: Call) -> Any:
            options = HealOptions(ctypes.sizeof(HealOptions), 0, _strings(nodes), encode(force_new_cluster))
            text = call.library.memories_plan_heal(call.context, encode(deployment), ctypes.byref(options), call.error)
            return json.loads(take_text(call.made(text)))

        plan: Document = make_call(self._settings, work)
        return plan

    def get_config(self, deployment: str, *, reveal: bool = False) -> Document:
        """The configuration that a deployment has: topology, provider, name, config. References stand for values that
        may be secrets; `update_deployment` and `deploy` put them in again. reveal: arguments, variables and files are
        there as they were given; the value of a secret:NAME never is."""

        def work(call: Call) -> Any:
            call.library.memories_context_set_reveal(call.context, reveal)
            made = call.made(call.library.memories_export(call.context, encode(deployment), call.error))
            try:
                return json.loads(take_text(call.library.memories_config_json(made)))
            finally:
                call.library.memories_config_free(made)

        exported: Document = make_call(self._settings, work)
        return exported

    def try_provider(self, provider: str, config: Optional[Config] = None, *, dry_run: bool = False) -> Document:
        """Deploys one node on the account that the credentials lead to, changes it and removes it again, and reports
        what was found: well, steps, incidents. config: where it is to be, {"region": "us-west-2"}. dry_run: only what
        would be made, and its cost: per_hour at most, or None where nobody knows."""

        def work(call: Call) -> Any:
            options = TrialOptions(ctypes.sizeof(TrialOptions), TRIAL_DRY_RUN if dry_run else 0)
            with _config(call, config, provider=provider) as made:
                text = call.library.memories_trial(call.context, made, ctypes.byref(options), call.error)
                return json.loads(take_text(call.made(text)))

        report: Document = make_call(self._settings, work, None if dry_run else "trial")
        return report

    # ---- Changing ----

    def deploy(
        self,
        topology: str,
        provider: str = "local",
        config: Optional[Config] = None,
        *,
        name: Optional[str] = None,
        secrets: Optional[Secrets] = None,
        keep_on_failure: bool = False,
        wait: bool = True,
    ) -> Document:
        """Deploys a configuration. When that fails, what was made is removed again, unless keep_on_failure.
        secrets: the values of those that the configuration refers to, as text or as the bytes of a file; None: a new
        random one."""
        flags = KEEP_ON_FAILURE if keep_on_failure else 0

        def work(call: Call, wait_flag: int) -> Optional[int]:
            with _config(call, config, topology, provider, name, secrets) as made:
                result: Optional[int] = call.library.memories_deploy(call.context, made, flags | wait_flag, call.error)
                return result

        return self._change("deploy", work, wait)

    def update_deployment(
        self,
        deployment: str,
        config: Optional[Config] = None,
        *,
        changes: Optional[Config] = None,
        secrets: Optional[Secrets] = None,
        allow_data_loss: bool = False,
        roll_back: Optional[bool] = None,
        wait: bool = True,
    ) -> Document:
        """Changes a deployment to a new configuration; without one, to the one that it has. changes: single values,
        {"network.cidr": "10.1.0.0/16"}. allow_data_loss: nodes that hold data may be replaced.
        A deployment that does not become healthy goes back to its former configuration; the error stays that of the
        update. roll_back=True goes back after any failure, False never. The same holds in the background (wait=False);
        the deployment's "rolled_back" then says why."""
        flags = _loss(allow_data_loss) | (ROLL_BACK_UNHEALTHY if roll_back is None else ROLL_BACK if roll_back else 0)

        def work(call: Call, wait_flag: int) -> Optional[int]:
            with _config(call, config, secrets=secrets, changes=changes or {}) as made:
                result: Optional[int] = call.library.memories_update(
                    call.context, encode(deployment), made, flags | wait_flag, call.error
                )
                return result

        _background.settle(deployment, stop=False)
        return self._change("update", work, wait)

    def roll_back_deployment(self, deployment: str, *, allow_data_loss: bool = False, wait: bool = True) -> Document:
        """Goes back to the last configuration with which a deployment worked before the present one."""
        _background.settle(deployment, stop=False)
        return self._change("roll back", _by_id("roll_back", deployment, _loss(allow_data_loss)), wait)

    def roll_back_to_release(
        self, deployment: str, release: Optional[int] = None, *, allow_data_loss: bool = False, wait: bool = True
    ) -> Document:
        """Goes to a release of `get_releases`, by its number. Without one: to the release before the present one, or
        after a failed update to the last that worked. Numbers of nodes that were scaled since stay."""
        number = _release_number(release)

        def work(call: Call, wait_flag: int) -> Optional[int]:
            result: Optional[int] = call.library.memories_roll_back_to(
                call.context, encode(deployment), number, _loss(allow_data_loss) | wait_flag, call.error
            )
            return result

        _background.settle(deployment, stop=False)
        return self._change("roll back", work, wait)

    def scale_deployment(
        self, deployment: str, nodes: Mapping[str, int], *, allow_data_loss: bool = False, wait: bool = False
    ) -> Document:
        """Adds or takes away nodes. nodes: how many there shall be of each kind, {"worker": 8}."""
        for kind, count in nodes.items():
            if not 0 <= count < 1 << 32:
                raise ValueError(f"{count} {kind} nodes can't be")
        sizes = (GroupSize * len(nodes))(*(GroupSize(encode(kind), count) for kind, count in nodes.items()))

        def work(call: Call, wait_flag: int) -> Optional[int]:
            result: Optional[int] = call.library.memories_scale(
                call.context, encode(deployment), sizes, len(nodes), _loss(allow_data_loss) | wait_flag, call.error
            )
            return result

        _background.settle(deployment, stop=False)
        return self._change("scale", work, wait)

    def heal_deployment(
        self,
        deployment: str,
        nodes: Optional[Iterable[str]] = None,
        *,
        force_new_cluster: Optional[str] = None,
        allow_data_loss: bool = False,
        wait: bool = True,
    ) -> Document:
        """Replaces nodes that are lost, or those that are named. force_new_cluster: the node with which a cluster
        begins that has lost its majority for ever; what only the others knew is lost."""

        def work(call: Call, wait_flag: int) -> Optional[int]:
            options = HealOptions(ctypes.sizeof(HealOptions), 0, _strings(nodes), encode(force_new_cluster))
            result: Optional[int] = call.library.memories_heal(
                call.context, encode(deployment), ctypes.byref(options), _loss(allow_data_loss) | wait_flag, call.error
            )
            return result

        _background.settle(deployment, stop=False)
        return self._change("heal", work, wait)

    def backup_deployment(
        self, deployment: str, file: Path, *, passphrase: Optional[str] = None, allow_data_loss: bool = False
    ) -> Document:
        """Writes the data and the configuration into a file. Returns its name, "bytes", in "keep" the other files that
        a restoration needs, "warnings", and what the topology tells.

        passphrase: seals the file, so that it needs nothing of this state directory.
        allow_data_loss: a backup without data may replace one that has some."""

        def work(call: Call) -> Any:
            options = BackupOptions(ctypes.sizeof(BackupOptions), _loss(allow_data_loss), _passphrase(passphrase))
            text = call.library.memories_backup(
                call.context, encode(deployment), encode(file), ctypes.byref(options), call.error
            )
            return json.loads(take_text(call.made(text)))

        _background.settle(deployment, stop=False)
        backup: Document = make_call(self._settings, work, "backup")
        return backup

    def restore_deployment(
        self, deployment: str, file: Path, *, passphrase: Optional[str] = None, wait: bool = True
    ) -> Document:
        """Gives the deployment the data of a backup in place of its own. passphrase: that of a sealed file."""

        def work(call: Call, wait_flag: int) -> Optional[int]:
            options = RestoreOptions(ctypes.sizeof(RestoreOptions), wait_flag)
            with _backup(call, file, passphrase) as backup:
                result: Optional[int] = call.library.memories_restore_file(
                    call.context, encode(deployment), backup, ctypes.byref(options), call.error
                )
            return result

        _background.settle(deployment, stop=False)
        return self._change("restore", work, wait)

    def deploy_backup(
        self,
        file: Path,
        *,
        name: Optional[str] = None,
        passphrase: Optional[str] = None,
        config: Optional[Config] = None,
        secrets: Optional[Secrets] = None,
        wait: bool = True,
    ) -> Document:
        """A new deployment with the data, the configuration and the secrets of a backup.

        name: another one than it had. passphrase: that of a sealed file. config, secrets: in place of the backup's,
        which can't be read with another state directory's key."""

        def work(call: Call, wait_flag: int) -> Optional[int]:
            with _backup(call, file, passphrase) as backup, _backup_config(call, backup, config) as made:
                if name is not None:
                    call.check(call.library.memories_config_set_name(made, encode(name), call.error))
                for secret, value in (secrets or {}).items():
                    _set_secret(call, made, secret, value)
                result: Optional[int] = call.library.memories_deploy(call.context, made, wait_flag, call.error)
                return result

        return self._change("deploy", work, wait)

    def rotate_deployment(self, deployment: str, *, ca: bool = False, wait: bool = True) -> Document:
        """Gives all nodes and clients new keys and certificates, the nodes in turns. ca: and a new certificate
        authority: nothing that the old one signed is accepted any more."""

        def work(call: Call, wait_flag: int) -> Optional[int]:
            options = RotateOptions(ctypes.sizeof(RotateOptions), ROTATE_AUTHORITY if ca else 0)
            result: Optional[int] = call.library.memories_rotate(
                call.context, encode(deployment), ctypes.byref(options), wait_flag, call.error
            )
            return result

        _background.settle(deployment, stop=False)
        return self._change("rotate", work, wait)

    def restart_deployment(
        self,
        deployment: str,
        nodes: Optional[Iterable[str]] = None,
        *,
        service: Optional[str] = None,
        at_once: bool = False,
        wait: bool = True,
    ) -> Document:
        """Switches all nodes off and on again, or those that are named, in turns where it is a cluster.

        service: restarts this service instead, on one node after the other; of a swarm it replaces the tasks.
        at_once: for nodes that do not work anyway: no turns, and no waiting until the whole works.
        """

        def work(call: Call, wait_flag: int) -> Optional[int]:
            flags = RESTART_AT_ONCE if at_once else 0
            options = RestartOptions(ctypes.sizeof(RestartOptions), flags, _strings(nodes), encode(service))
            result: Optional[int] = call.library.memories_restart(
                call.context, encode(deployment), ctypes.byref(options), wait_flag, call.error
            )
            return result

        _background.settle(deployment, stop=False)
        return self._change("restart", work, wait)

    def defragment_deployment(self, deployment: str, *, keep_revisions: bool = False) -> Document:
        """Gives free room in a cluster's databases back, in turns. Returns the sizes of the "members". A full cluster
        loses its old revisions, unless they are to be kept."""
        flags = DEFRAGMENT_KEEP_REVISIONS if keep_revisions else 0

        def work(call: Call) -> Any:
            text = call.library.memories_defragment(call.context, encode(deployment), flags, call.error)
            return json.loads(take_text(call.made(text)))

        _background.settle(deployment, stop=False)
        result: Document = make_call(self._settings, work, "defragment")
        return result

    def wait_for_deployment(self, deployment: str, status: str = "running") -> Document:
        """Returns the deployment as soon as it has this status, whoever works on it."""

        def work(call: Call) -> Any:
            found = call.library.memories_wait(call.context, encode(deployment), encode(status), call.error)
            return call.document(found, "deployment")

        result: Document = make_call(self._settings, work)
        return result

    def stop_deployment(self, deployment: str, *, wait: bool = True) -> Document:
        """Switches all nodes off. They keep their data."""
        _background.settle(deployment, stop=True)
        return self._change("stop", _by_id("stop", deployment), wait)

    def start_deployment(self, deployment: str, *, wait: bool = False) -> Document:
        """Switches them on again."""
        _background.settle(deployment, stop=False)
        return self._change("start", _by_id("start", deployment), wait)

    def delete_deployment(self, deployment: str, *, wait: bool = False) -> Document:
        """Removes a deployment and everything that was made for it, its data too."""
        _background.settle(deployment, stop=True)
        return self._change("delete", _by_id("delete", deployment), wait)

    def resume_deployment(self, deployment: str, *, allow_data_loss: bool = False, wait: bool = True) -> Document:
        """Finishes what was interrupted."""
        _background.settle(deployment, stop=False)
        return self._change("resume", _by_id("resume", deployment, _loss(allow_data_loss)), wait)

    # ---- Shared ----

    def _look(self, deployment: str, function: str, kind: str) -> Any:
        def work(call: Call) -> Any:
            ask = getattr(call.library, f"memories_{function}")
            return call.document(ask(call.context, encode(deployment), call.error), kind)

        return make_call(self._settings, work)

    def _change(self, title: str, work: Callable[[Call, int], Optional[int]], wait: bool) -> Document:
        def change(call: Call) -> Any:
            return call.document(work(call, 0 if wait else NO_WAIT), "deployment")

        result: Document = make_call(self._settings, change, title)
        if not wait and result["status"] not in _OVER:
            resume = _by_id("resume", result["id"])
            _background.go_on(
                self._settings.for_going_on(),
                result["id"],
                result.get("name"),
                lambda call: call.document(resume(call, 0), "deployment"),
            )
        return result


def _loss(allowed: bool) -> int:
    return ALLOW_DATA_LOSS if allowed else 0


def _release_number(release: Optional[int]) -> int:
    """0 stands for none. ctypes would cut a number that does not fit, and so name another release."""
    if release is not None and not 0 < release < 2**32:
        raise ValueError(f"{release} is not the number of a release")
    return release or 0


def _by_id(function: str, deployment: str, flags: int = 0) -> Callable[[Call, int], Optional[int]]:
    """The call of a function that needs no more than an id."""

    def work(call: Call, wait_flag: int) -> Optional[int]:
        change = getattr(call.library, f"memories_{function}")
        result: Optional[int] = change(call.context, encode(deployment), flags | wait_flag, call.error)
        return result

    return work
