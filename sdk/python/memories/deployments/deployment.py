"""One deployment: what the classes of all topologies have in common."""
# Otherwise a method with **options could not be given to _with_own_id.
# mypy: strict-concatenate=False

import functools
import inspect
import os
import warnings
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Callable, Dict, Optional, Type, TypeVar

from ._call import Document, Path, Result, id_listener
from ._config import Changes, Config, Secrets, SecretsFiles, as_document, checked
from ._flags import if_set
from .errors import NotFound, invalid
from .manager import DeploymentManager

if TYPE_CHECKING:  # Python 3.9 lacks these, and type checkers bring them along.
    from typing_extensions import Concatenate, ParamSpec

    Rest = ParamSpec("Rest")

Self = TypeVar("Self", bound="Deployment")


def _with_own_id(
    method: "Callable[Concatenate[DeploymentManager, str, Rest], Result]",
) -> "Callable[Concatenate[Deployment, Rest], Result]":
    """A method of the manager as one of a deployment: with the same keywords, types and help."""

    @functools.wraps(method)
    def forward(self: "Deployment", /, *arguments: Any, **keywords: Any) -> Any:
        return getattr(self.manager, method.__name__)(self.id, *arguments, **keywords)

    signature = inspect.signature(method)
    own, _deployment, *rest = signature.parameters.values()
    setattr(forward, "__signature__", signature.replace(parameters=[own, *rest]))
    return forward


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
            for key, value in ("provider", provider), ("name", name):
                if value and value != record.get(key):
                    warnings.warn(f"the {key} of {record['id']} is {record.get(key)}, not {value}", stacklevel=2)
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
            hint = "use the class for the deployment's topology, or the class Deployment, which accepts any topology"
            raise invalid(whose, f"the deployment's topology is {topology}, not {self.topology}", hint)

    def __repr__(self) -> str:
        """Without the configuration, which may have secrets, and without the status, which would take a call."""
        parts = [type(self).__name__, *([repr(self.name)] if self.name else [])]
        if self.topology and not type(self).topology:
            parts.append(f"({self.topology})")
        return f"<{' '.join(parts)} on {self.provider}: {self._id or 'not deployed'}>"

    def __enter__(self: Self) -> Self:
        if self._id is not None:
            raise RuntimeError(f"a `with` block creates and then deletes a deployment, but {self._id} was deployed "
                               "outside of the block")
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

    def validate(
        self,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
    ) -> Document:
        """Raises Invalid with all that is wrong with the configuration."""
        return self.manager.validate(**self._design(changes, secrets, secrets_file))

    def plan(
        self,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        reveal: bool = False,
    ) -> Document:
        """What `deploy` would do. Nothing is changed."""
        return self.manager.plan(**self._design(changes, secrets, secrets_file), reveal=reveal)

    def deploy(
        self,
        *,
        changes: Optional[Changes] = None,
        secrets: Optional[Secrets] = None,
        secrets_file: Optional[SecretsFiles] = None,
        keep_on_failure: bool = False,
        wait: bool = True,
        take_over_archive: bool = False,
        leave_archive: bool = False,
        allow_data_loss: bool = False,
    ) -> Document:
        """Deploys the configuration. Called again, it makes another deployment.
        take_over_archive: write the archive in place of the deployment that has it.
        leave_archive: for a rehearsal: leave the archive to the original.
        allow_data_loss: go on although data are lost, as of nodes that are replaced."""
        if self._is_in_with:
            raise RuntimeError(f"the `with` block has already deployed {self._id}")
        design, former = self._design(changes, secrets, secrets_file), self._id
        listening = id_listener.set(lambda made: setattr(self, "_id", made))
        try:
            result = self.manager.deploy(**design, keep_on_failure=keep_on_failure, wait=wait,
                                         **if_set(take_over_archive=take_over_archive),
                                         **if_set(leave_archive=leave_archive),
                                         **if_set(allow_data_loss=allow_data_loss))
        except BaseException as problem:  # what is left of it can be resumed or deleted
            self._id = getattr(problem, "deployment_id", None) or former
            raise
        finally:
            id_listener.reset(listening)
        self._id = result["id"]
        self._knows_config = True
        return result

    def _design(self, changes: Optional[Changes], secrets: Optional[Secrets],
                secrets_file: Optional[SecretsFiles]) -> Dict[str, Any]:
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
            **if_set(secrets_file=secrets_file),
        }

    # ---- Changing ----

    def update(
        self,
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
        """Changes the deployment to a new configuration, or to self.config as it is now. `changes` without a
        configuration are made to the one on record, and self.config stays as it is. The one on record also counts if
        this object was given a deployment_id and never a configuration.
        take_over_archive: write the archive in place of the deployment that has it.
        repair: also undo what was changed outside of memories.
        rebuild: fetch newer base images and packages, and build again."""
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
            **if_set(secrets_file=secrets_file),
            **if_set(allow_downgrade=allow_downgrade),
            **if_set(take_over_archive=take_over_archive),
            **if_set(repair=repair),
            **if_set(rebuild=rebuild),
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
        secrets_file: Optional[SecretsFiles] = None,
        env: Optional[str] = None,
        reveal: bool = False,
    ) -> Document:
        """What `update` would do."""
        wanted = self._wanted(config, changes)
        env = env if wanted is None else env or self.env
        return self.manager.plan_update(self.id, wanted, changes=changes, secrets=secrets, env=env, reveal=reveal,
                                        **if_set(secrets_file=secrets_file))

    def _wanted(self, config: Optional[Config], changes: Optional[Changes]) -> Optional[Config]:
        """None: the configuration on record."""
        if config is not None:
            return _own(config)
        own: Config = self.config
        return own if changes is None and (own or self._knows_config) else None

    def backups(self) -> Document:
        """What can be restored: `backups` and `archive`."""
        return self.manager.get_backups(self.id)

    def delete(self, *, forget: bool = False, allow_data_loss: bool = False, wait: bool = True) -> Document:
        """Removes the deployment and everything that was made for it, its data too. forget: what can't be deleted is
        given up, and named in the result's "forgotten"."""
        return self.manager.delete_deployment(self.id, forget=forget, wait=wait,
                                              **if_set(allow_data_loss=allow_data_loss))

    # ---- As the manager has them. None of them changes self.config. ----

    roll_back = _with_own_id(DeploymentManager.roll_back_deployment)
    roll_back_to_release = _with_own_id(DeploymentManager.roll_back_to_release)
    plan_roll_back = _with_own_id(DeploymentManager.plan_roll_back)
    scale = _with_own_id(DeploymentManager.scale_deployment)
    autoscale = _with_own_id(DeploymentManager.autoscale_deployment)
    heal = _with_own_id(DeploymentManager.heal_deployment)
    plan_heal = _with_own_id(DeploymentManager.plan_heal)
    backup = _with_own_id(DeploymentManager.backup_deployment)
    restore = _with_own_id(DeploymentManager.restore_deployment)
    rotate = _with_own_id(DeploymentManager.rotate_deployment)
    restart = _with_own_id(DeploymentManager.restart_deployment)
    migrate = _with_own_id(DeploymentManager.migrate_deployment)
    undo_migration = _with_own_id(DeploymentManager.undo_migration)
    defragment = _with_own_id(DeploymentManager.defragment_deployment)
    set_maintenance = _with_own_id(DeploymentManager.set_maintenance)
    push = _with_own_id(DeploymentManager.push_deployment)
    pull = _with_own_id(DeploymentManager.pull_deployment)
    forget_state = _with_own_id(DeploymentManager.forget_state)
    get_actions = _with_own_id(DeploymentManager.get_actions)
    run_action = _with_own_id(DeploymentManager.run_action)
    stop = _with_own_id(DeploymentManager.stop_deployment)
    start = _with_own_id(DeploymentManager.start_deployment)
    resume = _with_own_id(DeploymentManager.resume_deployment)
    interrupt = _with_own_id(DeploymentManager.interrupt_deployment)
    wait_for = _with_own_id(DeploymentManager.wait_for_deployment)
    get_details = _with_own_id(DeploymentManager.get_deployment)
    get_cluster_status = _with_own_id(DeploymentManager.get_cluster_status)
    get_services = _with_own_id(DeploymentManager.get_services)
    get_environment = _with_own_id(DeploymentManager.get_environment)
    get_releases = _with_own_id(DeploymentManager.get_releases)
    get_config = _with_own_id(DeploymentManager.get_config)
    get_secret = _with_own_id(DeploymentManager.get_secret)
    get_events = _with_own_id(DeploymentManager.get_events)
    get_metrics = _with_own_id(DeploymentManager.get_metrics)
    logs = get_logs = _with_own_id(DeploymentManager.get_logs)
    log_lines = get_log_lines = _with_own_id(DeploymentManager.get_log_lines)
    get_exec_command = _with_own_id(DeploymentManager.get_exec_command)
    run_command = _with_own_id(DeploymentManager.run_command)
    run_in_release = _with_own_id(DeploymentManager.run_in_release)
    run_job = _with_own_id(DeploymentManager.run_job)


def _own(config: Config) -> Config:
    """A copy of a mapping, or the path of a file, which stays right when the working directory changes."""
    config = checked(config)
    if isinstance(config, (str, os.PathLike)):
        return os.path.join(os.getcwd(), config)
    return dict(config)
