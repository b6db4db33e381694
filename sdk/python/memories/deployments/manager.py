"""Deployments by their ids: everything that can be done with one."""

import codecs
import ctypes
import datetime
import json
import os
import subprocess
import warnings
from collections import defaultdict
from fnmatch import fnmatchcase
from typing import Any, Callable, Dict, Iterable, List, Mapping, Optional, TypeVar, Union

from . import _background
from ._call import (
    Call,
    Document,
    EventCallback,
    Path,
    Seconds,
    Settings,
    SharedState,
    ask_list,
    encode,
    find_record,
    make_call,
    options_of,
    strings,
    whole_seconds,
)
from ._config import (
    Changes,
    Config,
    Overrides,
    Secrets,
    SecretsFiles,
    archive_options,
    assignments,
    backup_config,
    changed_config,
    check_archive_secrets,
    config_document,
    encode_passphrase,
    new_config,
    open_backup,
    read_document,
)
from ._flags import common_flags, own_flags
from ._library import (
    AutoscaleOptions,
    BackupOptions,
    DocumentFunction,
    ExecOptions,
    GroupSize,
    HealOptions,
    InitOptions,
    LogFunction,
    LogLineFunction,
    LogOptions,
    RestartOptions,
    RestoreOptions,
    RotateOptions,
    TrialOptions,
    take_text,
)
from ._options import (
    DEFRAGMENT_KEEP_REVISIONS,
    EXEC_INPUT,
    EXEC_TERMINAL,
    FROM_CACHE,
    MIGRATE_DRY_RUN,
    NO_WAIT,
    RESTART_AT_ONCE,
    ROLL_BACK,
    ROLL_BACK_UNHEALTHY,
    TRIAL_DRY_RUN,
)
from .errors import error_of, invalid

LogCallback = Callable[[str, str], object]
LineCallback = Callable[[Document], object]
Time = Union[str, datetime.datetime]
Manager = TypeVar("Manager", bound="DeploymentManager")

# A call of the library that changes a deployment. It gets the common flags, and returns the library's object.
_Change = Callable[[Call, int], int]

_OVER = ("running", "stopped", "deleted")
# Keywords of subprocess.run that would change only the process on this machine, such as ssh.
_OF_THE_LAUNCHER = ("env", "cwd", "shell", "executable", "user", "group", "extra_groups", "umask", "pass_fds")


class DeploymentManager:
    """All deployments of this user. A deployment is named by its id, its name, or an unambiguous beginning of its id.

    A `config` is the path of a YAML or JSON file, or a mapping: what such a file has under `config`, or all of it with
    its `topology`, as from get_config. Relative paths in a file begin in its directory, all others in the working
    directory. The arguments `topology`, `provider` and `name` go before those in it. `changes` are single values,
    {"network.cidr": "10.1.0.0/16"}. `secrets` are the values of those that the configuration refers to as secret:NAME:
    text, bytes, the Path of a file, or None for a new random one. `env` chooses one of the file's `environments`.

    Methods that change a deployment return it as a dictionary. With wait=False they return as soon as what they began
    is on its way, and the work goes on while the program does something else; neither the program nor a `with`
    statement ends before the work has. What fails then is logged (logger "memories") and stands in the deployment's
    status; resume_deployment waits for that work, and finishes it. Other changes of the same deployment come after it,
    while stop_deployment and delete_deployment end it.

    Methods with from_cache=True work from this machine's cache if the shared state can't be used.

    Objects of this class may be used from several threads at a time.
    """

    def __init__(
        self,
        *,
        state_dir: Optional[Path] = None,
        plugin_path: Optional[Path] = None,
        timeout: Seconds = 0,
        busy_timeout: Seconds = 0,
        on_event: Optional[EventCallback] = None,
        isolate: Iterable[str] = (),
        state: Optional[Path] = None,
        state_passphrase: Optional[str] = None,
    ) -> None:
        """state_dir, plugin_path: None for the defaults of the command `memories`. timeout: how many seconds a
        method may take; 0: as long as the provider thinks fit. busy_timeout: how many seconds to wait for others
        that work on a deployment. on_event: is told what is being done, from another thread, as a dictionary with
        "event", "text", "progress" (0 to 1) and others; without it, progress is shown when standard error is a
        terminal. isolate: plugins that are to run in processes of their own. state, state_passphrase: the address and
        the passphrase of shared state, in place of MEMORIES_STATE and MEMORIES_STATE_PASSPHRASE."""
        isolated = (isolate,) if isinstance(isolate, str) else tuple(isolate)
        times = whole_seconds("timeout", timeout), whole_seconds("busy_timeout", busy_timeout)
        is_given = state is not None or state_passphrase is not None
        shared = SharedState(state, encode_passphrase(state_passphrase)) if is_given else None
        self._settings = Settings(state_dir, plugin_path, *times, on_event, isolated, state=shared)

    def __repr__(self) -> str:
        shown = {name: getattr(self._settings, name) for name in Settings._fields if name != "purpose"}
        return f"{type(self).__name__}({', '.join(f'{name}={value!r}' for name, value in shown.items() if value)})"

    def __enter__(self: Manager) -> Manager:
        return self

    def __exit__(self, *_problem: object) -> None:
        _background.settle_all(self._settings)

    # ---- Shared state ----

    def get_state(self) -> Document:
        """The "state_dir", the "address" of the shared state or None, and the "deployments" with id, name, shared."""
        return self._ask("state")

    def init_state(self, address: Path, passphrase: str) -> None:
        """Creates shared state at an address such as s3://BUCKET/PATH, and joins it. New deployments then go there."""
        self._do("state_init", encode(address), encode_passphrase(passphrase), 0)

    def join_state(self, address: Path, passphrase: str) -> None:
        """Keeps the address and its key in the state directory."""
        self._do("state_join", encode(address), encode_passphrase(passphrase), 0)

    def leave_state(self, *, allow_data_loss: bool = False) -> None:
        """Removes the key and all copies of shared deployments from the state directory. allow_data_loss: also if the
        shared state can't show what these copies have."""
        _background.settle_all(self._settings)
        self._do("state_leave", common_flags("state leave", allow_data_loss=allow_data_loss))

    def reset_state(self) -> None:
        """Takes the shared state as it is, though this machine's cache has more. The cache is set aside."""
        _background.settle_all(self._settings)
        self._do("state_reset", 0)

    def rekey_state(self, passphrase: str) -> None:
        """Encrypts the shared state with a new key and this new passphrase. Other machines have to join again."""
        _background.settle_all(self._settings)
        self._do("state_rekey", encode_passphrase(passphrase), 0)
        if self._settings.state:
            self._settings.state.passphrase = encode_passphrase(passphrase)

    def push_deployment(
        self, deployment: Optional[str] = None, *, from_cache: bool = False, allow_data_loss: bool = False
    ) -> None:
        """Moves it from the state directory to the shared state.

        from_cache: puts this machine's copy back where the shared state is lost, damaged or older; without a
        deployment, that of each. allow_data_loss: also over work that the copy lacks."""
        if deployment is None:
            _background.settle_all(self._settings)
        else:
            _background.settle(self._settings, deployment)
        flags = common_flags("state push", allow_data_loss=allow_data_loss, from_cache=from_cache)
        self._do("state_push", encode(deployment), flags)

    def pull_deployment(self, deployment: str, *, from_cache: bool = False) -> None:
        """Moves it from the shared state to the state directory. from_cache: if that can't be used, takes this
        machine's copy."""
        _background.settle(self._settings, deployment)
        self._do("state_pull", encode(deployment), common_flags("state pull", from_cache=from_cache))

    def forget_state(self, deployment: str) -> None:
        """Removes its damaged records from the shared state. Its nodes go on, and can be recovered."""
        self._do("state_forget", encode(deployment), 0)

    # ---- Configurations ----

    def read_config(self, file: Config, *, env: Optional[str] = None) -> Document:
        """What a file says: topology, provider, name, config. Only its syntax is checked. Paths stay as they are
        written, so hand the file itself to other methods."""
        return make_call(self._settings, lambda call: read_document(call, file, env))

    def validate(
        self,
        topology: Optional[str] = None,
        provider: Optional[str] = None,
        config: Optional[Config] = None,
        *,
        name: Optional[str] = None,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
    ) -> Document:
        """Raises Invalid with all that is wrong with a configuration, or returns topology, provider and notes. It needs
        no credentials."""

        def work(call: Call) -> Any:
            text = ctypes.c_void_p()
            overrides = Overrides(topology, provider, name, changes, secrets, env, secrets_file)
            with new_config(call, config, overrides) as made:
                call.do("validate", made, ctypes.byref(text))
            return json.loads(take_text(text.value))

        return self._work(work)

    def get_schema(self, topology: str, provider: str = "local") -> Document:
        """The JSON Schema of a configuration file."""
        return self._ask("schema", encode(topology), encode(provider))

    def init_config(self, directory: Path = ".", *, provider: Optional[str] = None, name: Optional[str] = None,
                    changes: Optional[Changes] = None, use: Optional[str] = None) -> Document:
        """Writes a first memories.yaml for the application in a directory. Returns "written", "guesses" and
        "decisions". use: "language", "image", or the path of a Dockerfile or Compose file within the directory."""
        options = options_of(InitOptions, 0, encode(provider), encode(name), strings(assignments(changes)), encode(use))
        return self._ask("init", encode(directory), options)

    def import_compose(self, file: Path, *, topology: str = "swarmed") -> Document:
        """The configuration for a Compose file. result["configuration"]["config"] is what `deploy` takes; "notes" name
        what could not be carried over, and "secrets" what stands for passwords.
        topology: "standalone" for one server."""
        return self._ask("import_as", encode(file), encode(topology))

    def get_config(self, deployment: str, *, reveal: bool = False) -> Document:
        """The configuration that a deployment has: topology, provider, name, config. References stand for values that
        may be secrets; `update_deployment` and `deploy` put them in again. reveal: arguments, variables and files are
        there as they were given; the value of a secret:NAME never is."""
        return self._work(lambda call: config_document(call, call.get("export", encode(deployment))), reveal=reveal)

    def get_secret(self, deployment: str, name: str) -> str:
        """The value of secret:NAME."""
        return make_call(self._settings, lambda call: take_text(call.get("secret", encode(deployment), encode(name))))

    def get_releases(self, deployment: str) -> List[Document]:
        """The last configurations with which a deployment has worked, the oldest first: number, at, actor, reason,
        changes, and current for the one that it has."""
        releases: List[Document] = self._ask("releases", encode(deployment))["releases"]
        return releases

    # ---- Looking ----

    def list_deployments(
        self, *, topology: str = "*", provider: str = "*", name: str = "*", status: str = "*"
    ) -> List[Document]:
        """The deployments, oldest first: id, name, type, provider, status, created_at. The arguments are filters, with
        the wildcards of a shell."""
        patterns = {"type": topology, "provider": provider, "name": name, "status": status}
        found: List[Document] = self._look("deployment_list", "list")
        return [one for one in found if all(fnmatchcase(one.get(key) or "", patterns[key]) for key in patterns)]

    def get_deployment(self, deployment: str) -> Document:
        """One deployment as it is now, with its resources."""
        details: Document = self._look("deployment", "show", encode(deployment))
        return details

    def get_details(self, deployment: str) -> Document:
        """get_deployment, under the name that it has in Deployment."""
        return self.get_deployment(deployment)

    def get_cluster_status(self, deployment: str, *, verify: bool = False) -> Document:
        """The cluster as its members tell: status, members, sites, and what its topology has, such as leader and
        term. verify: they compare their data first."""
        status: Document = self._look("cluster_status", "verify" if verify else "status", encode(deployment))
        return status

    def get_services(self, deployment: str) -> List[Document]:
        """What it runs: name, replicas, running, status of each service."""
        services: List[Document] = self._look("services", "services_get", encode(deployment))
        return services

    def get_environment(self, deployment: str) -> Document:
        """How programs connect to it: endpoints, services, client (files), and variables, for the environment of
        other programs (None: must not be set)."""
        return self._ask("environment", encode(deployment))

    def get_metrics(
        self,
        deployment: str,
        metric_names: Optional[Iterable[str]] = None,
        start_time: Optional[Time] = None,
        end_time: Optional[Time] = None,
        period: int = 300,
    ) -> Dict[str, List[Document]]:
        """The points of each metric: timestamp, value, unit. Times are datetimes or RFC 3339; the last hour
        without them. period: seconds from one point to the next."""
        arguments = encode(deployment), strings(metric_names), _time(start_time), _time(end_time), period
        metrics: Dict[str, List[Document]] = self._look("metrics", "metrics_get", *arguments)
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

        def take(name: Optional[bytes], text: Any, count: int) -> object:
            node_name, piece = (name or b"").decode(errors="replace"), ctypes.string_at(text, count)
            if on_log:
                return on_log(node_name, decoders[node_name].decode(piece))
            texts.setdefault(node_name, []).append(piece)
            return False

        def work(call: Call) -> None:
            call.do("logs", encode(deployment), encode(node), lines, int(follow), LogFunction(call.guarded(take)), None)

        make_call(self._settings, work)
        return {name: b"".join(pieces).decode(errors="replace") for name, pieces in texts.items()}

    def get_log_lines(
        self,
        deployment: str,
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        lines: int = 0,
        follow: bool = False,
        console: bool = False,
        on_line: Optional[LineCallback] = None,
    ) -> List[Document]:
        """The lines of all logs in the order of their times, or the last so many of each log: dictionaries with time,
        node, log and line. since, until: datetimes or RFC 3339. on_line: gets each line as it comes, and nothing is
        returned; when it returns True, that was enough. follow: waits for more. console: the nodes' serial consoles in
        place of their logs."""
        found: List[Document] = []
        bounds = encode(node), encode(service), _time(since), _time(until)
        flags = own_flags("logs", follow=follow, console=console)
        options = options_of(LogOptions, flags, lines, 0, *bounds)

        def take(given: Any) -> object:
            line = given.contents
            texts = (line.timestamp, line.node, line.log, ctypes.string_at(line.text, line.length))
            document = dict(zip(("time", "node", "log", "line"), (text.decode(errors="replace") for text in texts)))
            return (on_line or found.append)(document)

        def work(call: Call) -> None:
            call.do("log_lines", encode(deployment), options, LogLineFunction(call.guarded(take)), None)

        make_call(self._settings, work)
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
            take = call.guarded(lambda entry: (on_entry or entries.append)(json.loads(entry)))
            call.do("events", encode(deployment), last, int(follow), DocumentFunction(take), None)

        make_call(self._settings, work)
        return entries

    def wait_for_deployment(self, deployment: str, status: str = "running", *, timeout: Seconds = None) -> Document:
        """Returns the deployment as soon as it has this status, whoever works on it. timeout: seconds, in place of the
        manager's; 0 is no limit."""

        def work(call: Call) -> Any:
            return call.document(call.get("wait", encode(deployment), encode(status)), "deployment")

        seconds = self._settings.timeout if timeout is None else whole_seconds("timeout", timeout)
        result: Document = make_call(self._settings._replace(timeout=seconds), work)
        return result

    # ---- On the nodes ----

    def get_exec_command(
        self,
        deployment: str,
        command: Iterable[Path],
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
        tty: bool = False,
    ) -> List[str]:
        """How a program is run on a node, or in a container of a service: the words for subprocess, which gets its
        output and exit code, and gives it the input. Without a node it is the first that runs. tty: the input is a
        terminal."""
        options = _exec_options(command, node, service, tty)
        return _words_of(self._ask("exec_command", encode(deployment), options))

    def run_command(
        self,
        deployment: str,
        command: Iterable[Path],
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
        tty: bool = False,
        **options: Any,
    ) -> "subprocess.CompletedProcess[Any]":
        """Runs the words of get_exec_command. options: those of subprocess.run for input, output, check and timeout.
        With the defaults "1.2", the manager's timeout is the default of that timeout.
        Without `input`, `stdin` or `tty` the program reads nothing."""
        words = self.get_exec_command(deployment, command, node=node, service=service, tty=tty)
        return _run_words(words, tty, options)

    def run_in_release(
        self,
        deployment: str,
        command: Iterable[Path],
        *,
        service: Optional[str] = None,
        tty: bool = False,
        **options: Any,
    ) -> "subprocess.CompletedProcess[Any]":
        """As run_command, but in the directory of the present release, with the account and the variables of the
        application, or of this service."""
        words = _words_of(self._ask("run_command", encode(deployment), _exec_options(command, None, service, tty)))
        return _run_words(words, tty, options)

    def run_job(self, deployment: str, job: str, **options: Any) -> "subprocess.CompletedProcess[Any]":
        """Runs a job of workload.jobs now, and waits for it. options: as for run_command, but it has no input."""
        if options.get("input") or options.get("stdin") not in (None, subprocess.DEVNULL):
            warnings.warn("a job does not read standard input: to pass input, run the job's command with "
                          "run_in_release", stacklevel=2)
        return _run_words(_words_of(self._ask("job_command", encode(deployment), encode(job))), False, options)

    # ---- Plans ----

    def plan(
        self,
        topology: Optional[str] = None,
        provider: Optional[str] = None,
        config: Optional[Config] = None,
        *,
        name: Optional[str] = None,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        reveal: bool = False,
    ) -> Document:
        """What `deploy` would do: spec, resources, operations, notes, and calls. Nothing is changed. reveal: as in
        `get_config`."""
        overrides = Overrides(topology, provider, name, changes, secrets, env, secrets_file)
        return self._work(_question_about("plan", config, overrides), reveal=reveal)

    def plan_update(
        self,
        deployment: str,
        config: Optional[Config] = None,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        reveal: bool = False,
    ) -> Document:
        """What `update_deployment` would do: config_changes, operations and services with old and new values, restarts,
        data_loss, deleted_data and has_effect. Nothing is changed. reveal: as in `get_config`."""

        def work(call: Call) -> Any:
            overrides = Overrides(changes=changes, secrets=secrets, environment=env, secrets_file=secrets_file)
            with changed_config(call, config, overrides) as made:
                return call.ask("plan_update", encode(deployment), made)

        return self._work(work, reveal=reveal)

    def plan_roll_back(self, deployment: str, release: Optional[int] = None, *, reveal: bool = False) -> Document:
        """What `roll_back_to_release` would do, in the form of `plan_update`. Nothing is changed."""
        number = _release_number(release)
        return self._work(lambda call: call.ask("plan_roll_back", encode(deployment), number), reveal=reveal)

    def plan_heal(
        self,
        deployment: str,
        nodes: Optional[Iterable[str]] = None,
        *,
        force_new_cluster: Optional[str] = None,
        new_disk: bool = False,
        disks: Optional[Iterable[str]] = None,
    ) -> Document:
        """What `heal_deployment` would do: the nodes that are replaced, and data_loss. Nothing is changed."""
        own = own_flags("heal", new_disk=new_disk)
        options = options_of(HealOptions, own, strings(nodes), encode(force_new_cluster), strings(disks))
        return self._ask("plan_heal", encode(deployment), options)

    # ---- Providers and plugins ----

    def list_plugins(self) -> List[Document]:
        """The plugins that are found: kind, name, version, path, status, and the error of those that are refused."""
        return ask_list(self._settings, "plugins")

    def check_provider(
        self, provider: str, config: Optional[Config] = None, *, changes: Optional[Changes] = None
    ) -> Document:
        """Whether a provider can work from this machine: well, checks. Nothing is changed. config: where it is to work,
        {"region": "us-west-2"}."""
        return self._work(_question_about("doctor", config, Overrides(provider=provider, changes=changes)))

    def try_provider(
        self,
        provider: str,
        config: Optional[Config] = None,
        *,
        changes: Optional[Changes] = None,
        dry_run: bool = False,
        stages: Optional[Iterable[str]] = None,
    ) -> Document:
        """Deploys one node on the account that the credentials lead to, changes it and removes it again, and reports
        what was found: well, steps, incidents. config: where it is to be, {"region": "us-west-2"}. dry_run: only what
        would be made, and its cost: per_hour at most, or None where nobody knows. stages: those of the full trial,
        "all" or some of "server", "swarm", "cluster" and "private"; the report then has an entry for each."""
        options = options_of(TrialOptions, TRIAL_DRY_RUN if dry_run else 0, strings(stages))
        work = _question_about("trial", config, Overrides(provider=provider, changes=changes), options)
        return self._work(work, None if dry_run else "trial")

    def discover_deployments(
        self, provider: str, config: Optional[Config] = None, *, changes: Optional[Changes] = None
    ) -> List[Document]:
        """What a provider finds by the tags of deployments, on record here or not: deployment_id, type, recorded,
        resources. config: where to look, {"region": "us-west-2"}."""
        work = _question_about("discover", config, Overrides(provider=provider, changes=changes))
        found: List[Document] = make_call(self._settings, work)
        return found

    def trace_plugin(self, plugin: str, trace_file: Optional[Path] = None) -> None:
        """Appends each call of a plugin to a file, or writes it to standard error, as a line of JSON. It holds for the
        whole process, and has to come before the plugin's first use."""
        flags = os.O_WRONLY | os.O_APPEND | os.O_CREAT
        descriptor = os.dup(2) if trace_file is None else os.open(trace_file, flags, 0o600)
        try:
            self._do("trace_plugin", encode(plugin), descriptor)
        except Exception:  # otherwise the library writes to it as long as the process runs
            os.close(descriptor)
            raise

    def fault_plugin(self, fault: str) -> None:
        """Makes a call of a plugin fail, "local:create:2:transient", on the terms of trace_plugin."""
        self._do("fault_plugin", encode(fault))

    # ---- New deployments ----

    def deploy(
        self,
        topology: Optional[str] = None,
        provider: Optional[str] = None,
        config: Optional[Config] = None,
        *,
        name: Optional[str] = None,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        keep_on_failure: bool = False,
        wait: bool = True,
        take_over_archive: bool = False,
        leave_archive: bool = False,
        allow_data_loss: bool = False,
    ) -> Document:
        """Deploys a configuration, on "local" if nobody names a provider. When that fails, what was made is removed
        again, unless keep_on_failure.
        take_over_archive: write the archive in place of the deployment that has it.
        leave_archive: for a rehearsal: leave the archive to the original.
        allow_data_loss: go on although data are lost, as of nodes that are replaced."""

        def work(call: Call, flags: int) -> int:
            overrides = Overrides(topology, provider, name, changes, secrets, env, secrets_file)
            with new_config(call, config, overrides) as made:
                return self._deploy(call, made, flags)

        flags = common_flags("deploy", keep_on_failure=keep_on_failure, take_over_archive=take_over_archive,
                             leave_archive=leave_archive,
                             allow_data_loss=allow_data_loss)
        return self._change("deploy", work, wait, flags)

    def deploy_backup(
        self,
        file: Path,
        *,
        at: Optional[Time] = None,
        partial: bool = False,
        name: Optional[str] = None,
        passphrase: Optional[str] = None,
        provider: Optional[str] = None,
        config: Optional[Config] = None,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        keep_on_failure: bool = False,
        wait: bool = True,
        take_over_archive: bool = False,
        leave_archive: bool = False,
        allow_data_loss: bool = False,
    ) -> Document:
        """A new deployment with the data, the configuration and the secrets of a backup, or of an archive `at` a time.

        name, provider: others than it had. passphrase: that of a sealed file. config, secrets: in place of the
        backup's, which can't be read with another state directory's key. partial: as in restore_deployment.
        take_over_archive: write the archive in place of the deployment that has it.
        leave_archive: for a rehearsal: leave the archive to the original.
        allow_data_loss: go on although data are lost, as of nodes that are replaced."""
        overrides = Overrides(None, provider, name, changes, secrets, env, secrets_file)

        def work(call: Call, flags: int) -> int:
            with open_backup(call, file, _time(at, "microseconds"), passphrase, secrets, partial=partial) as backup:
                with backup_config(call, backup, config, overrides) as made:
                    return self._deploy(call, made, flags)

        flags = common_flags("deploy", keep_on_failure=keep_on_failure, take_over_archive=take_over_archive,
                             leave_archive=leave_archive,
                             allow_data_loss=allow_data_loss)
        return self._change("deploy", work, wait, flags)

    def recover_deployment(
        self,
        deployment_id: str,
        config: Config,
        *,
        topology: Optional[str] = None,
        provider: Optional[str] = None,
        name: Optional[str] = None,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
    ) -> Document:
        """Puts a deployment of discover_deployments on record, and changes nothing of it. config: the one that it was
        deployed with."""

        def work(call: Call, _flags: int) -> int:
            overrides = Overrides(topology, provider, name, changes, secrets, env, secrets_file)
            with new_config(call, config, overrides) as made:
                return call.get("recover", encode(deployment_id), made)

        return self._change("recover", work, wait=True)

    # ---- Changing ----

    def update_deployment(
        self,
        deployment: str,
        config: Optional[Config] = None,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        allow_data_loss: bool = False,
        allow_downgrade: bool = False,
        roll_back: Optional[bool] = None,
        reveal: bool = False,
        wait: bool = True,
        take_over_archive: bool = False,
        repair: bool = False,
        rebuild: bool = False,
    ) -> Document:
        """Changes a deployment to a new configuration; without one, to the one that it has.
        allow_data_loss: nodes that hold data may be replaced. reveal: its events show values, as in `get_config`.
        allow_downgrade: memories or a plugin may be older than the version that designed the deployment.
        A deployment that does not become healthy goes back to its former configuration; the error stays that of the
        update. roll_back=True goes back after any failure, False never. The same holds in the background (wait=False);
        the deployment's "rolled_back" then says why.
        take_over_archive: write the archive in place of the deployment that has it.
        repair: also undo what was changed outside of memories, which a plan has as "drift".
        rebuild: fetch newer base images and packages, and build again."""
        flags = common_flags("update", allow_data_loss=allow_data_loss, allow_downgrade=allow_downgrade,
                             take_over_archive=take_over_archive, repair=repair,
                             rebuild=rebuild)
        if roll_back is None:
            flags |= ROLL_BACK_UNHEALTHY
        elif roll_back:
            flags |= ROLL_BACK

        def work(call: Call, flags: int) -> int:
            call.library.memories_context_set_reveal(call.context, reveal)
            overrides = Overrides(changes=changes, secrets=secrets, environment=env, secrets_file=secrets_file)
            with changed_config(call, config, overrides) as made:
                return call.get("update", encode(deployment), made, flags)

        return self._change("update", work, wait, flags, after=deployment)

    def migrate_deployment(
        self,
        deployment: str,
        config: Config,
        *,
        topology: Optional[str] = None,
        provider: Optional[str] = None,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        allow_data_loss: bool = False,
        dry_run: bool = False,
    ) -> Document:
        """Hands a standalone over to a new deployment of another topology, which gets its name and its data. Returns
        "expected_pause_s", and unless it is a dry run the new "deployment_id" and "pause_ms".
        allow_data_loss: go on although the new one can't take all data; the old one keeps them."""
        flags = common_flags("migrate", allow_data_loss=allow_data_loss) | (MIGRATE_DRY_RUN if dry_run else 0)
        overrides = Overrides(topology, provider, None, changes, secrets, env, secrets_file)

        def work(call: Call) -> Any:
            with new_config(call, config, overrides) as made:
                return call.ask("migrate", encode(deployment), made, flags)

        _background.settle(self._settings, deployment)
        return self._work(work, "migrate")

    def undo_migration(self, deployment: str, *, allow_data_loss: bool = False) -> Document:
        """Goes back to the deployment from which this one was migrated, and returns that.
        allow_data_loss: also if the new one has data; it is stopped, and keeps what was written since."""
        flags = common_flags("migrate", allow_data_loss=allow_data_loss)
        return self._change("migrate", _change_of("migrate_undo", deployment), True, flags, after=deployment)

    def roll_back_deployment(
        self, deployment: str, *, allow_data_loss: bool = False, from_cache: bool = False, wait: bool = True
    ) -> Document:
        """Goes back to the last configuration with which a deployment worked before the present one."""
        work = _change_of("roll_back", deployment)
        flags = common_flags("rollback", allow_data_loss=allow_data_loss, from_cache=from_cache)
        return self._change("roll back", work, wait, flags, after=deployment)

    def roll_back_to_release(
        self,
        deployment: str,
        release: Optional[int] = None,
        *,
        allow_data_loss: bool = False,
        reveal: bool = False,
        from_cache: bool = False,
        wait: bool = True,
    ) -> Document:
        """Goes to a release of `get_releases`, by its number. Without one: to the release before the present one, or
        after a failed update to the last that worked. Numbers of nodes that were scaled since stay."""
        number = _release_number(release)

        def work(call: Call, flags: int) -> int:
            call.library.memories_context_set_reveal(call.context, reveal)
            return call.get("roll_back_to", encode(deployment), number, flags)

        flags = common_flags("rollback", allow_data_loss=allow_data_loss, from_cache=from_cache)
        return self._change("roll back", work, wait, flags, after=deployment)

    def scale_deployment(
        self,
        deployment: str,
        nodes: Optional[Mapping[str, int]] = None,
        *,
        worker_nodes: Optional[int] = None,
        manager_nodes: Optional[int] = None,
        allow_data_loss: bool = False,
        wait: bool = False,
    ) -> Document:
        """Adds or takes away nodes. nodes: how many there shall be of each kind; worker_nodes=8 is {"worker": 8}."""
        if isinstance(nodes, int):
            raise TypeError(f"specify which kind of node to scale to {nodes}, as in worker_nodes={nodes}")
        wanted = dict(nodes or {})
        for kind, given in ("worker", worker_nodes), ("manager", manager_nodes):
            if given is not None and wanted.setdefault(kind, given) != given:
                raise ValueError(f"`nodes` and `{kind}_nodes` contradict each other")
        for kind, count in wanted.items():
            if not 0 <= count < 1 << 32:
                raise ValueError(f"{count} is not a valid number of {kind} nodes")
        sizes = (GroupSize * len(wanted))(*(GroupSize(encode(kind), count) for kind, count in wanted.items()))
        work = _change_of("scale", deployment, sizes, len(wanted))
        flags = common_flags("scale", allow_data_loss=allow_data_loss)
        return self._change("scale", work, wait, flags, after=deployment)

    def autoscale_deployment(
        self,
        deployment: str,
        *,
        once: bool = False,
        dry_run: bool = False,
        interval: int = 15,
        period: int = 60,
        on_decision: Optional[LineCallback] = None,
    ) -> Document:
        """Lets the load decide how many nodes it has, every `interval` seconds, by the mean of `period` seconds. It
        goes on until Ctrl-C, or until on_decision returns True; once: it ends after one decision. Returns the last:
        action, reason, count, wanted, utilization. dry_run: nothing is changed."""
        flags = own_flags("autoscale", once=once, dry_run=dry_run)
        last: Document = {}

        def take(text: bytes) -> object:
            nonlocal last
            last = json.loads(text)
            return on_decision(last) if on_decision else False

        def work(call: Call) -> None:
            options = options_of(AutoscaleOptions, flags, interval, period, DocumentFunction(call.guarded(take)))
            call.do("autoscale", encode(deployment), options)

        _background.settle(self._settings, deployment)
        make_call(self._settings, work, "autoscale")
        return last

    def heal_deployment(
        self,
        deployment: str,
        nodes: Optional[Iterable[str]] = None,
        *,
        force_new_cluster: Optional[str] = None,
        new_disk: bool = False,
        disks: Optional[Iterable[str]] = None,
        forget: bool = False,
        allow_data_loss: bool = False,
        wait: bool = True,
    ) -> Document:
        """Replaces nodes that are lost, or those that are named. force_new_cluster: the node with which a cluster
        begins that has lost its majority for ever; what only the others knew is lost. forget: named nodes that can't be
        deleted are given up, as in `delete_deployment`. new_disk: named nodes don't keep their data disks.
        disks: for each named node, the id of a disk that it adopts as its data disk."""
        own = own_flags("heal", new_disk=new_disk)
        options = options_of(HealOptions, own, strings(nodes), encode(force_new_cluster), strings(disks))
        work = _change_of("heal", deployment, options)
        flags = common_flags("heal", allow_data_loss=allow_data_loss, forget=forget)
        return self._change("heal", work, wait, flags, after=deployment)

    def backup_deployment(
        self,
        deployment: str,
        file: Path,
        *,
        passphrase: Optional[str] = None,
        allow_data_loss: bool = False,
        from_cache: bool = False,
    ) -> Document:
        """Writes the data and the configuration into a file. Returns its name, "bytes", in "keep" the other files that
        a restore needs, "warnings", and what the topology tells.

        passphrase: seals the file, so that it needs nothing of this state directory.
        allow_data_loss: a backup without data may replace one that has some."""
        flags = common_flags("backup", allow_data_loss=allow_data_loss, from_cache=from_cache)
        options = options_of(BackupOptions, flags, encode_passphrase(passphrase))
        _background.settle(self._settings, deployment)
        return self._ask("backup", encode(deployment), encode(file), options, title="backup")

    def get_backups(self, source: Path, *, passphrase: Optional[str] = None,
                    secrets: Optional[Secrets] = None) -> Document:
        """What can be restored: `backups` and `archive`. source: a deployment; or a Path, or a str with a slash."""
        check_archive_secrets(secrets)
        source = source if isinstance(source, str) else os.path.abspath(source)
        return self._ask("backups_describe", encode(source), archive_options(passphrase, secrets))

    def list_backups(self, url: str) -> List[Document]:
        """All objects in the folder at a URL: name, url, bytes."""
        return ask_list(self._settings, "backups_list", encode(url))

    def download_backup(self, url: str, file: Path) -> None:
        """Copies a backup as it is into a file, which is created or emptied."""
        self._do("backups_download", encode(url), encode(file))

    def remove_backup(self, url: str) -> None:
        """Deletes the backup at a URL, if there is one."""
        self._do("backups_remove", encode(url))

    def restore_deployment(self, deployment: str, file: Optional[Path] = None, *, at: Optional[Time] = None,
                           passphrase: Optional[str] = None, secrets: Optional[Secrets] = None,
                           partial: bool = False, wait: bool = True,
                           allow_data_loss: bool = False) -> Document:
        """Gives the deployment the data of a backup or an archive in place of its own. at: a moment of that archive,
        or of its own. passphrase: that of an archive or a sealed file. secrets: archive-keys, archive-passphrase.
        partial: if the archive is damaged, restore the rest. The result's "restored" has the real times of an archive's
        data, and what is missing.
        allow_data_loss: go on although data are lost, as of nodes that are replaced."""
        check_archive_secrets(secrets)

        def work(call: Call, flags: int) -> int:
            with open_backup(call, file, _time(at, "microseconds"), passphrase, secrets, deployment, partial) as backup:
                return call.get("restore_file", encode(deployment), backup, options_of(RestoreOptions, flags))

        flags = common_flags("restore",
                             allow_data_loss=allow_data_loss)
        return self._change("restore", work, wait, flags, after=deployment)

    def rotate_deployment(self, deployment: str, *, ca: bool = False, passwords: bool = False, cut_off: bool = False,
                          wait: bool = True) -> Document:
        """Gives all nodes and clients new keys and certificates, the nodes in turns. ca: and a new certificate
        authority: nothing that the old one signed is accepted any more. passwords: generated ones are changed instead,
        and its users are updated; with cut_off, one that can't be does not hold that up."""
        own = own_flags("rotate", ca=ca, passwords=passwords, cut_off=cut_off)
        work = _change_of("rotate", deployment, options_of(RotateOptions, own))
        flags = common_flags("rotate")
        return self._change("rotate", work, wait, flags, after=deployment)

    def restart_deployment(
        self,
        deployment: str,
        nodes: Optional[Iterable[str]] = None,
        *,
        service: Optional[str] = None,
        at_once: bool = False,
        from_cache: bool = False,
        wait: bool = True,
    ) -> Document:
        """Switches all nodes off and on again, or those that are named, in turns where it is a cluster.

        service: restarts this service instead, on one node after the other; of a swarm it replaces the tasks.
        at_once: for nodes that do not work anyway: no turns, and no waiting until the whole works.
        """
        options = options_of(RestartOptions, RESTART_AT_ONCE if at_once else 0, strings(nodes), encode(service))
        work = _change_of("restart", deployment, options)
        flags = common_flags("restart", from_cache=from_cache)
        return self._change("restart", work, wait, flags, after=deployment)

    def set_maintenance(self, deployment: str, on: bool, *, message: Optional[str] = None,
                        page: Optional[Path] = None) -> Document:
        """Turns the maintenance page on or off. While the page is on, visitors get status 503, and the application
        keeps running. Returns "state", "since", "message" and "changed" once every gateway has confirmed the state.
        message: plain text for the built-in page. page: an HTML file to serve in place of the built-in page."""
        if not isinstance(on, bool):
            raise TypeError(f"on must be True or False, not {type(on).__name__}")
        if not on and (message is not None or page is not None):
            raise invalid("on", "a message or a page is accepted only when the maintenance "
                                "page is turned on", "omit both arguments")
        _background.settle(self._settings, deployment)
        if not on:
            return self._ask("maintenance_off", encode(deployment), title="maintenance")
        return self._ask("maintenance_on", encode(deployment), encode(message), encode(page), title="maintenance")

    def defragment_deployment(self, deployment: str, *, keep_revisions: bool = False) -> Document:
        """Gives free room in a cluster's databases back, in turns. Returns the sizes of the "members". A full cluster
        loses its old revisions, unless they are to be kept."""
        flags = DEFRAGMENT_KEEP_REVISIONS if keep_revisions else 0
        _background.settle(self._settings, deployment)
        return self._ask("defragment", encode(deployment), flags, title="defragment")

    def get_actions(self, deployment: str) -> Document:
        """The verbs that its topology adds: "actions" has "summary", "changes" and "schema" for each name."""
        return self._ask("actions", encode(deployment))

    def run_action(self, deployment: str, name: str, arguments: Optional[Mapping[str, Any]] = None) -> Document:
        """Runs one of them; the answer has its "result". resume_deployment finishes one that is interrupted."""
        if self.get_actions(deployment)["actions"].get(name, {}).get("changes"):
            _background.settle(self._settings, deployment)
        text = json.dumps(dict(arguments or {}), allow_nan=False)
        return self._ask("action", encode(deployment), encode(name), encode(text), 0, title="action")

    def stop_deployment(self, deployment: str, *, from_cache: bool = False, wait: bool = True) -> Document:
        """Switches all nodes off. They keep their data."""
        _background.settle(self._settings, deployment, stop=True)
        flags = common_flags("stop", from_cache=from_cache)
        return self._change("stop", _change_of("stop", deployment), wait, flags)

    def start_deployment(
        self, deployment: str, *, allow_data_loss: bool = False, from_cache: bool = False, wait: bool = False
    ) -> Document:
        """Switches them on again."""
        work = _change_of("start", deployment)
        flags = common_flags("start", allow_data_loss=allow_data_loss, from_cache=from_cache)
        return self._change("start", work, wait, flags, after=deployment)

    def delete_deployment(self, deployment: str, *, forget: bool = False, allow_data_loss: bool = False,
                          wait: bool = False) -> Document:
        """Removes a deployment and everything that was made for it, its data too. A new deployment that is to have its
        name waits for that.

        forget: what can't be deleted is given up. With `wait`, the result's "forgotten" names what may be left; so do
        the events. allow_data_loss: also a database that others use."""
        _background.settle(self._settings, deployment, stop=True)
        flags = common_flags("delete", allow_data_loss=allow_data_loss, forget=forget)
        return self._change("delete", _change_of("delete", deployment), wait, flags)

    def resume_deployment(
        self, deployment: str, *, allow_data_loss: bool = False, from_cache: bool = False, wait: bool = True
    ) -> Document:
        """Finishes what was interrupted."""
        work = _change_of("resume", deployment)
        flags = common_flags("resume", allow_data_loss=allow_data_loss, from_cache=from_cache)
        return self._change("resume", work, wait, flags, after=deployment)

    def interrupt_deployment(self, deployment: str) -> None:
        """Asks whoever works on it, in any thread or process, to stop; their call fails with Cancelled. It does not
        wait for that."""
        self._do("interrupt", encode(deployment))

    # ---- Shared. function: as in memories_FUNCTION ----

    def _ask(self, function: str, *arguments: Any, title: Optional[str] = None) -> Document:
        return self._work(lambda call: call.ask(function, *arguments), title)

    def _work(self, work: Callable[[Call], Any], title: Optional[str] = None, reveal: bool = False) -> Document:
        def revealing(call: Call) -> Any:
            call.library.memories_context_set_reveal(call.context, reveal)
            return work(call)

        document: Document = make_call(self._settings, revealing, title)
        return document

    def _do(self, function: str, *arguments: Any) -> None:
        make_call(self._settings, lambda call: call.do(function, *arguments))

    def _look(self, kind: str, function: str, *arguments: Any) -> Any:
        def work(call: Call) -> Any:
            return call.document(call.get(function, *arguments), kind)

        return make_call(self._settings, work)

    def _find_record(self, deployment: str) -> Optional[Document]:
        return find_record(self._settings, deployment)

    def _deploy(self, call: Call, config: int, flags: int) -> int:
        name = call.library.memories_config_name(config)
        if name:
            _background.wait_for_name(self._settings, name.decode(), call)
        if call.is_cancelled:  # the library knows nothing of a Ctrl-C that came before its call
            raise error_of({"code": "cancelled", "message": "cancelled; nothing was deployed"})
        return call.get("deploy", config, flags)

    def _change(self, title: str, work: _Change, wait: bool, flags: int = 0, after: Optional[str] = None) -> Document:
        """after: the deployment whose work in the background comes first."""

        def change(call: Call) -> Any:
            return call.document(work(call, flags if wait else flags | NO_WAIT), "deployment")

        if after:
            _background.settle(self._settings, after)
        result: Document = make_call(self._settings, change, title)
        if not wait and result["status"] not in _OVER:
            resume = _change_of("resume", result["id"])
            kept = flags & FROM_CACHE
            settings = self._settings.for_going_on()
            _background.go_on(settings, result, lambda call: call.document(resume(call, kept), "deployment"))
        return result


def _question_about(function: str, config: Optional[Config], overrides: Overrides, *more: Any) -> Callable[[Call], Any]:
    """more: the arguments behind the configuration."""

    def work(call: Call) -> Any:
        with new_config(call, config, overrides) as made:
            return call.ask(function, made, *more)

    return work


def _change_of(function: str, deployment: str, *arguments: Any) -> _Change:
    """arguments: those between the id and the flags."""
    return lambda call, flags: call.get(function, encode(deployment), *arguments, flags)


def _time(time: Optional[Time], precision: str = "milliseconds") -> Optional[bytes]:
    """A datetime without a zone is local time."""
    if isinstance(time, datetime.datetime):
        time = time.astimezone(datetime.timezone.utc).isoformat(timespec=precision)
    return encode(time)


def _release_number(release: Optional[int]) -> int:
    """0 stands for none. ctypes would cut a number that does not fit, and so name another release."""
    if release is not None and not 0 < release < 2**32:
        raise ValueError(f"{release} is not a release number")
    return release or 0


def _exec_options(command: Iterable[Path], node: Optional[str], service: Optional[str], tty: bool) -> Any:
    words: List[Path] = [command] if isinstance(command, (str, os.PathLike)) else list(command)
    if not words:
        raise ValueError("the command specifies no program")
    flags = EXEC_INPUT | (EXEC_TERMINAL if tty else 0)
    return options_of(ExecOptions, flags, encode(node), encode(service), strings(words))


def _is_for_login(env: Mapping[str, str]) -> bool:
    """Whether it changes only variables that act on this machine, in ssh or its like."""
    own = "PATH", "HOME", "TERM", "LANG", "LC_", "LD_", "SSH_", "DISPLAY", "AWS_", "AZURE_", "CLOUDSDK_", "MEMORIES_"
    return all(name.startswith(own) or os.environ.get(name) == value for name, value in env.items())


class _LimitedWords(List[str]):
    """A command line with the time limit for running it."""

    timeout_s: int


def _words_of(answer: Document) -> List[str]:
    if "timeout_s" not in answer:
        return list(answer["command"])

    words = _LimitedWords(answer["command"])
    words.timeout_s = answer["timeout_s"]
    return words


def _run_words(words: List[str], tty: bool, options: Dict[str, Any]) -> "subprocess.CompletedProcess[Any]":
    for name in _OF_THE_LAUNCHER:
        given = options.get(name)
        if given is not None and given is not False and not (name == "env" and _is_for_login(given)):
            warnings.warn(f"`{name}` does not reach the program on the node: say it in the command, as in "
                          '["env", "-C", DIRECTORY, "NAME=value", PROGRAM], and give secrets as `input`', stacklevel=3)
    if not tty and options.get("input") is None:
        options.setdefault("stdin", subprocess.DEVNULL)
    if isinstance(words, _LimitedWords):
        options.setdefault("timeout", words.timeout_s)
    return subprocess.run(words, **options)
