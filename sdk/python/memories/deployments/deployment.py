"""One deployment: what the classes of all topologies have in common."""

import os
import subprocess
from contextlib import suppress
from typing import Any, Dict, Iterable, List, Mapping, Optional, Type, TypeVar

from ._call import Document, Path, Seconds, id_listener
from ._config import Changes, Config, Secrets, as_document, checked
from .errors import NotFound, invalid
from .manager import DeploymentManager, LineCallback, LogCallback, Time

Self = TypeVar("Self", bound="Deployment")


class Deployment:
    """A configuration, and after `deploy` the deployment that was made of it. A `with` statement deploys it, and
    deletes it at its end.

    It has each method of DeploymentManager that takes a deployment, without "_deployment" in the name; they are
    described there. This class takes any topology. For a third party's topology, make a class with its name:

        class PairDeployment(Deployment):
            topology = "pair"
    """

    topology: Optional[str] = None

    def __init__(
        self,
        provider: Optional[str] = None,
        config: Optional[Config] = None,
        *,
        name: Optional[str] = None,
        secrets: Optional[Secrets] = None,
        env: Optional[str] = None,
        deployment_id: Optional[str] = None,
        manager: Optional[DeploymentManager] = None,
    ) -> None:
        """provider: "local", "ssh", "aws", "gcp", "azure", or a third party's; None: that of the file, or "local".
        config: a mapping, or a file, which each method reads again. secrets: for `deploy`, its plan and its check.
        deployment_id: of a deployment that is there already. manager: with other settings than the default ones.
        env: one of the configuration's `environments`.
        Raises Invalid if the file or the deployment has another topology than the class."""
        self.manager = manager or DeploymentManager()
        self.config: Any = _own({} if config is None else config)
        self._secrets = dict(secrets or {})
        self.env = env
        self._id = deployment_id
        self._knows_config = config is not None or deployment_id is None
        self._is_in_with = False
        said = self._read_config()
        record = self.manager._find_record(deployment_id) if deployment_id else None
        if record:
            self._take_topology(record["type"], record["id"])
        self.provider: str = provider or (record or said)["provider"] or "local"
        self.name: Optional[str] = name or said["name"]
        # What was taken from the configuration follows it, until the program sets something else.
        given = {"provider": provider or record, "name": name}
        self._taken = {key: getattr(self, key) for key in given if not given[key]}

    @classmethod
    def from_file(
        cls: Type[Self],
        file: Path,
        *,
        provider: Optional[str] = None,
        name: Optional[str] = None,
        secrets: Optional[Secrets] = None,
        env: Optional[str] = None,
        manager: Optional[DeploymentManager] = None,
    ) -> Self:
        """What a YAML or JSON file describes. Relative paths in it begin in its directory."""
        return cls(provider, file, name=name, secrets=secrets, env=env, manager=manager)

    def _read_config(self) -> Document:
        """The provider and the name that the configuration has now. Its topology has to be this object's."""
        is_file = isinstance(self.config, (str, os.PathLike))
        is_read = is_file or (self.env is not None and self._knows_config)
        said = self.manager.read_config(self.config, env=self.env) if is_read else as_document(self.config or {})
        self._take_topology(said.get("topology"), os.fspath(self.config) if is_file else "config")
        return {"provider": said.get("provider"), "name": said.get("name")}

    def _take_topology(self, topology: Optional[str], whose: str) -> None:
        if self.topology is None:
            self.topology = topology
        elif topology not in (None, self.topology):
            hint = "use the class of its topology, or Deployment, which takes any"
            raise invalid(whose, f"its topology is {topology}, not {self.topology}", hint)

    def __repr__(self) -> str:
        """Without the configuration, which may have secrets, and without the status, which would take a call."""
        parts = [type(self).__name__, *([repr(self.name)] if self.name else [])]
        if self.topology and not type(self).topology:
            parts.append(f"({self.topology})")
        return f"<{' '.join(parts)} on {self.provider}: {self._id or 'not deployed'}>"

    def __enter__(self: Self) -> Self:
        if self._id is not None:
            raise RuntimeError(f"`with` deploys and deletes, and {self._id} was deployed without it")
        try:
            self.deploy()
        except BaseException:
            self.__exit__()
            raise
        self._is_in_with = True
        return self

    def __exit__(self, *_problem: object) -> None:
        self._is_in_with = False
        if self._id is not None:
            with suppress(NotFound):
                self.delete()
            self._id = None

    @property
    def id(self) -> str:
        """The deployment's id. Other threads have it as soon as `deploy` begins its work."""
        if self._id is None:
            raise RuntimeError("nothing is deployed yet: call deploy() first, or give deployment_id")
        return self._id

    # ---- A new deployment ----

    def validate(self, *, changes: Optional[Changes] = None, secrets: Optional[Secrets] = None) -> Document:
        """Raises Invalid with all that is wrong with the configuration."""
        return self.manager.validate(**self._design(changes, secrets))

    def plan(
        self, *, changes: Optional[Changes] = None, secrets: Optional[Secrets] = None, reveal: bool = False
    ) -> Document:
        """What `deploy` would do. Nothing is changed."""
        return self.manager.plan(**self._design(changes, secrets), reveal=reveal)

    def deploy(
        self,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        keep_on_failure: bool = False,
        wait: bool = True,
    ) -> Document:
        """Deploys the configuration. Called again, it makes another deployment."""
        if self._is_in_with:
            raise RuntimeError(f"`with` has deployed {self._id} already")
        design, former = self._design(changes, secrets), self._id
        listening = id_listener.set(lambda made: setattr(self, "_id", made))
        try:
            result = self.manager.deploy(**design, keep_on_failure=keep_on_failure, wait=wait)
        except BaseException as problem:  # what is left of it can be resumed or deleted
            self._id = getattr(problem, "deployment_id", None) or former
            raise
        finally:
            id_listener.reset(listening)
        self._id = result["id"]
        self._knows_config = True
        return result

    def _design(self, changes: Optional[Changes], secrets: Optional[Secrets]) -> Dict[str, Any]:
        said = self._read_config()
        for key in [key for key, taken in self._taken.items() if said[key] and getattr(self, key) == taken]:
            self._taken[key] = said[key]
            setattr(self, key, said[key])
        return {
            "topology": self.topology,
            "provider": self.provider,
            "config": self.config,
            "name": self.name,
            "changes": changes,
            "secrets": {**self._secrets, **(secrets or {})},
            "env": self.env,
        }

    # ---- Changing ----

    def update(
        self,
        config: Optional[Config] = None,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        env: Optional[str] = None,
        allow_data_loss: bool = False,
        roll_back: Optional[bool] = None,
        reveal: bool = False,
        wait: bool = True,
    ) -> Document:
        """Changes the deployment to a new configuration, or to self.config as it is now. `changes` without a
        configuration are made to the one on record, and self.config stays as it is. The one on record also counts if
        this object was given a deployment_id and never a configuration."""
        wanted = self._wanted(config, changes)
        result = self.manager.update_deployment(
            self.id,
            wanted,
            changes=changes,
            secrets=secrets,
            env=env if wanted is None else env or self.env,
            allow_data_loss=allow_data_loss,
            roll_back=roll_back,
            reveal=reveal,
            wait=wait,
        )
        if wanted is not None:
            self.config, self._knows_config = wanted, True
        return result

    def plan_update(
        self,
        config: Optional[Config] = None,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        env: Optional[str] = None,
        reveal: bool = False,
    ) -> Document:
        """What `update` would do."""
        wanted = self._wanted(config, changes)
        env = env if wanted is None else env or self.env
        return self.manager.plan_update(self.id, wanted, changes=changes, secrets=secrets, env=env, reveal=reveal)

    def _wanted(self, config: Optional[Config], changes: Optional[Changes]) -> Optional[Config]:
        """None: the configuration on record."""
        if config is not None:
            return _own(config)
        own: Config = self.config
        return own if changes is None and (own or self._knows_config) else None

    def roll_back(self, *, allow_data_loss: bool = False, from_cache: bool = False, wait: bool = True) -> Document:
        """Goes back to the last configuration with which it worked before. self.config stays as it is."""
        return self.manager.roll_back_deployment(
            self.id, allow_data_loss=allow_data_loss, from_cache=from_cache, wait=wait
        )

    def roll_back_to_release(
        self,
        release: Optional[int] = None,
        *,
        allow_data_loss: bool = False,
        reveal: bool = False,
        from_cache: bool = False,
        wait: bool = True,
    ) -> Document:
        """Goes to a release of `get_releases`. self.config stays as it is."""
        return self.manager.roll_back_to_release(
            self.id, release, allow_data_loss=allow_data_loss, reveal=reveal, from_cache=from_cache, wait=wait
        )

    def plan_roll_back(self, release: Optional[int] = None, *, reveal: bool = False) -> Document:
        """What `roll_back_to_release` would do."""
        return self.manager.plan_roll_back(self.id, release, reveal=reveal)

    def scale(
        self,
        nodes: Optional[Mapping[str, int]] = None,
        *,
        worker_nodes: Optional[int] = None,
        manager_nodes: Optional[int] = None,
        allow_data_loss: bool = False,
        wait: bool = False,
    ) -> Document:
        """Adds or takes away nodes. nodes: how many there shall be of other kinds than workers and managers."""
        return self.manager.scale_deployment(
            self.id,
            nodes,
            worker_nodes=worker_nodes,
            manager_nodes=manager_nodes,
            allow_data_loss=allow_data_loss,
            wait=wait,
        )

    def autoscale(
        self,
        *,
        once: bool = False,
        dry_run: bool = False,
        interval: int = 15,
        period: int = 60,
        on_decision: Optional[LineCallback] = None,
    ) -> Document:
        """Lets the load decide how many nodes it has."""
        return self.manager.autoscale_deployment(
            self.id, once=once, dry_run=dry_run, interval=interval, period=period, on_decision=on_decision
        )

    def heal(
        self,
        nodes: Optional[Iterable[str]] = None,
        *,
        force_new_cluster: Optional[str] = None,
        new_disk: bool = False,
        forget: bool = False,
        allow_data_loss: bool = False,
        wait: bool = True,
    ) -> Document:
        """Replaces nodes that are lost, or those that are named."""
        return self.manager.heal_deployment(
            self.id,
            nodes,
            force_new_cluster=force_new_cluster,
            new_disk=new_disk,
            forget=forget,
            allow_data_loss=allow_data_loss,
            wait=wait,
        )

    def plan_heal(
        self, nodes: Optional[Iterable[str]] = None, *, force_new_cluster: Optional[str] = None, new_disk: bool = False
    ) -> Document:
        """What `heal` would do."""
        return self.manager.plan_heal(self.id, nodes, force_new_cluster=force_new_cluster, new_disk=new_disk)

    def backup(
        self, file: Path, *, passphrase: Optional[str] = None, allow_data_loss: bool = False, from_cache: bool = False
    ) -> Document:
        """Writes its data and configuration into a file, or to a URL given as a str. A passphrase encrypts it."""
        return self.manager.backup_deployment(
            self.id, file, passphrase=passphrase, allow_data_loss=allow_data_loss, from_cache=from_cache
        )

    def backups(self) -> Document:
        """What can be restored: `backups` and `archive`."""
        return self.manager.get_backups(self.id)

    def restore(self, file: Optional[Path] = None, *, at: Optional[Time] = None, passphrase: Optional[str] = None,
                secrets: Optional[Secrets] = None, wait: bool = True) -> Document:
        """Gives it the data of a backup, or those of an archive `at` a time, in place of its own."""
        return self.manager.restore_deployment(self.id, file, at=at, passphrase=passphrase, secrets=secrets, wait=wait)

    def rotate(self, *, ca: bool = False, passwords: bool = False, cut_off: bool = False,
               wait: bool = True) -> Document:
        """Gives all nodes and clients new keys, the nodes in turns. ca: and a new certificate authority."""
        return self.manager.rotate_deployment(self.id, ca=ca, passwords=passwords, cut_off=cut_off, wait=wait)

    def restart(
        self,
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
        return self.manager.restart_deployment(
            self.id, nodes, service=service, at_once=at_once, from_cache=from_cache, wait=wait
        )

    def defragment(self, *, keep_revisions: bool = False) -> Document:
        """Gives free room in a cluster's databases back, in turns. A full cluster takes writes again."""
        return self.manager.defragment_deployment(self.id, keep_revisions=keep_revisions)

    def push(self, *, from_cache: bool = False, allow_data_loss: bool = False) -> None:
        """Moves it from the state directory to the shared state."""
        self.manager.push_deployment(self.id, from_cache=from_cache, allow_data_loss=allow_data_loss)

    def pull(self, *, from_cache: bool = False) -> None:
        """Moves it from the shared state to the state directory."""
        self.manager.pull_deployment(self.id, from_cache=from_cache)

    def forget_state(self) -> None:
        """Removes its damaged records from the shared state."""
        self.manager.forget_state(self.id)

    def get_actions(self) -> Document:
        """The verbs that its topology adds: "actions" has "summary", "changes" and "schema" for each name."""
        return self.manager.get_actions(self.id)

    def run_action(self, name: str, arguments: Optional[Mapping[str, Any]] = None) -> Document:
        """Runs one of them; the answer has its "result"."""
        return self.manager.run_action(self.id, name, arguments)

    def stop(self, *, from_cache: bool = False, wait: bool = True) -> Document:
        """Switches all nodes off. They keep their data."""
        return self.manager.stop_deployment(self.id, from_cache=from_cache, wait=wait)

    def start(self, *, allow_data_loss: bool = False, from_cache: bool = False, wait: bool = False) -> Document:
        """Switches them on again."""
        return self.manager.start_deployment(self.id, allow_data_loss=allow_data_loss, from_cache=from_cache, wait=wait)

    def resume(self, *, allow_data_loss: bool = False, from_cache: bool = False, wait: bool = True) -> Document:
        """Finishes what was interrupted, or what goes on in the background."""
        return self.manager.resume_deployment(
            self.id, allow_data_loss=allow_data_loss, from_cache=from_cache, wait=wait
        )

    def interrupt(self) -> None:
        """Asks whoever works on it to stop."""
        self.manager.interrupt_deployment(self.id)

    def delete(self, *, forget: bool = False, allow_data_loss: bool = False, wait: bool = True) -> Document:
        """Removes the deployment and everything that was made for it, its data too. forget: what can't be deleted is
        given up, and named in the result's "forgotten"."""
        return self.manager.delete_deployment(self.id, forget=forget, allow_data_loss=allow_data_loss, wait=wait)

    # ---- Looking ----

    def wait_for(self, status: str = "running", *, timeout: Seconds = None) -> Document:
        """Returns the deployment as soon as it has this status."""
        return self.manager.wait_for_deployment(self.id, status, timeout=timeout)

    def get_details(self) -> Document:
        """The deployment as it is now, with its resources."""
        return self.manager.get_deployment(self.id)

    def get_cluster_status(self, *, verify: bool = False) -> Document:
        """The cluster as its members tell."""
        return self.manager.get_cluster_status(self.id, verify=verify)

    def get_services(self) -> List[Document]:
        """What it runs: name, replicas, running, status of each service."""
        return self.manager.get_services(self.id)

    def get_environment(self) -> Document:
        """How programs connect to it."""
        return self.manager.get_environment(self.id)

    def get_releases(self) -> List[Document]:
        """The last configurations with which it has worked."""
        return self.manager.get_releases(self.id)

    def get_config(self, *, reveal: bool = False) -> Document:
        """The configuration on record: topology, provider, name, config."""
        return self.manager.get_config(self.id, reveal=reveal)

    def get_secret(self, name: str) -> str:
        """The value of secret:NAME."""
        return self.manager.get_secret(self.id, name)

    def get_events(
        self, last: int = 0, follow: bool = False, on_entry: Optional[LineCallback] = None
    ) -> List[Document]:
        """What was done to it."""
        return self.manager.get_events(self.id, last, follow, on_entry)

    def get_metrics(
        self,
        metric_names: Optional[Iterable[str]] = None,
        start_time: Optional[Time] = None,
        end_time: Optional[Time] = None,
        period: int = 300,
    ) -> Dict[str, List[Document]]:
        """The points of each metric."""
        return self.manager.get_metrics(self.id, metric_names, start_time, end_time, period)

    def get_logs(
        self,
        node: Optional[str] = None,
        lines: int = 0,
        follow: bool = False,
        on_log: Optional[LogCallback] = None,
    ) -> Dict[str, str]:
        """The text of each node's logs."""
        return self.manager.get_logs(self.id, node, lines, follow, on_log)

    def get_log_lines(
        self,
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
        """The lines of all logs in the order of their times."""
        return self.manager.get_log_lines(
            self.id,
            node=node,
            service=service,
            since=since,
            until=until,
            lines=lines,
            follow=follow,
            console=console,
            on_line=on_line,
        )

    logs = get_logs
    log_lines = get_log_lines

    # ---- On the nodes ----

    def get_exec_command(
        self, command: Iterable[Path], *, node: Optional[str] = None, service: Optional[str] = None, tty: bool = False
    ) -> List[str]:
        """The words that run a program on a node, or in a container of a service."""
        return self.manager.get_exec_command(self.id, command, node=node, service=service, tty=tty)

    def run_command(
        self,
        command: Iterable[Path],
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
        tty: bool = False,
        **options: Any,
    ) -> "subprocess.CompletedProcess[Any]":
        """Runs those words. options: those of subprocess.run."""
        return self.manager.run_command(self.id, command, node=node, service=service, tty=tty, **options)

    def run_in_release(
        self, command: Iterable[Path], *, service: Optional[str] = None, tty: bool = False, **options: Any
    ) -> "subprocess.CompletedProcess[Any]":
        """Runs a program with the directory, the account and the variables of the application."""
        return self.manager.run_in_release(self.id, command, service=service, tty=tty, **options)

    def run_job(self, job: str, **options: Any) -> "subprocess.CompletedProcess[Any]":
        """Runs a job of workload.jobs now, and waits for it."""
        return self.manager.run_job(self.id, job, **options)


def _own(config: Config) -> Config:
    """A copy of a mapping, or the path of a file, which stays right when the working directory changes."""
    config = checked(config)
    if isinstance(config, (str, os.PathLike)):
        return os.path.join(os.getcwd(), config)
    return dict(config)
