"""One deployment: what the classes of all topologies have in common."""

from typing import Any, ClassVar, Dict, Iterable, List, Mapping, Optional

from ._call import Path
from .manager import Config, DeploymentManager, Document, LineCallback, LogCallback, Secrets


class Deployment:
    """A configuration, and after `deploy` the deployment that was made of it.

    For a third party's topology, make a class with its name:

        class PairDeployment(Deployment):
            topology = "pair"
    """

    topology: ClassVar[str]

    def __init__(
        self,
        provider: str = "local",
        config: Optional[Config] = None,
        *,
        name: Optional[str] = None,
        deployment_id: Optional[str] = None,
        manager: Optional[DeploymentManager] = None,
    ) -> None:
        """provider: "local", "aws", "gcp", "azure", or a third party's. deployment_id: of a deployment that is
        there already. manager: with other settings than the default ones."""
        self.provider = provider
        self.config: Dict[str, Any] = dict(config or {})
        self.name = name
        self.manager = manager or DeploymentManager()
        self._id = deployment_id
        self._knows_config = config is not None or deployment_id is None

    @property
    def id(self) -> str:
        """The deployment's id."""
        if self._id is None:
            raise RuntimeError("nothing is deployed yet: call deploy() first, or give deployment_id")
        return self._id

    def plan(self, *, reveal: bool = False) -> Document:
        """What `deploy` would do. Nothing is changed. reveal: see DeploymentManager.get_config."""
        return self.manager.plan(self.topology, self.provider, self.config, reveal=reveal)

    def deploy(
        self, *, secrets: Optional[Secrets] = None, keep_on_failure: bool = False, wait: bool = True
    ) -> Document:
        """Deploys the configuration, see DeploymentManager.deploy. Called again, it makes another deployment."""
        try:
            result = self.manager.deploy(
                self.topology,
                self.provider,
                self.config,
                name=self.name,
                secrets=secrets,
                keep_on_failure=keep_on_failure,
                wait=wait,
            )
        except BaseException as problem:  # what is left of it can be resumed or deleted
            self._id = getattr(problem, "deployment_id", None) or self._id
            raise
        self._id = result["id"]
        self._knows_config = True
        return result

    def update(
        self,
        config: Optional[Config] = None,
        *,
        secrets: Optional[Secrets] = None,
        allow_data_loss: bool = False,
        roll_back: Optional[bool] = None,
        wait: bool = True,
    ) -> Document:
        """Changes the deployment to a new configuration, or to self.config as it is now, see
        DeploymentManager.update_deployment. If this object was given a deployment_id and never a configuration, the
        one on record stays."""
        wanted: Optional[Dict[str, Any]] = self.config if config is None else dict(config)
        if config is None and not self.config and not self._knows_config:
            wanted = None
        result = self.manager.update_deployment(
            self.id, wanted, secrets=secrets, allow_data_loss=allow_data_loss, roll_back=roll_back, wait=wait
        )
        if wanted is not None:
            self.config, self._knows_config = wanted, True
        return result

    def get_releases(self) -> List[Document]:
        """The last configurations with which it has worked, see DeploymentManager.get_releases."""
        return self.manager.get_releases(self.id)

    def roll_back(self, release: Optional[int] = None, *, allow_data_loss: bool = False, wait: bool = True) -> Document:
        """Goes to an earlier release, see DeploymentManager.roll_back_to_release. self.config stays as it is."""
        return self.manager.roll_back_to_release(self.id, release, allow_data_loss=allow_data_loss, wait=wait)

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
        wanted = dict(nodes or {})
        if worker_nodes is not None:
            wanted["worker"] = worker_nodes
        if manager_nodes is not None:
            wanted["manager"] = manager_nodes
        return self.manager.scale_deployment(self.id, wanted, allow_data_loss=allow_data_loss, wait=wait)

    def heal(
        self,
        nodes: Optional[Iterable[str]] = None,
        *,
        force_new_cluster: Optional[str] = None,
        allow_data_loss: bool = False,
        wait: bool = True,
    ) -> Document:
        """Replaces nodes that are lost, or those that are named."""
        return self.manager.heal_deployment(
            self.id, nodes, force_new_cluster=force_new_cluster, allow_data_loss=allow_data_loss, wait=wait
        )

    def backup(self, file: Path, *, passphrase: Optional[str] = None, allow_data_loss: bool = False) -> Document:
        """Writes its data and configuration into a file, which a passphrase seals."""
        return self.manager.backup_deployment(self.id, file, passphrase=passphrase, allow_data_loss=allow_data_loss)

    def restore(self, file: Path, *, passphrase: Optional[str] = None, wait: bool = True) -> Document:
        """Gives it the data of a backup in place of its own."""
        return self.manager.restore_deployment(self.id, file, passphrase=passphrase, wait=wait)

    def rotate(self, *, ca: bool = False, wait: bool = True) -> Document:
        """Gives all nodes and clients new keys, the nodes in turns. ca: and a new certificate authority."""
        return self.manager.rotate_deployment(self.id, ca=ca, wait=wait)

    def restart(
        self,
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
        return self.manager.restart_deployment(self.id, nodes, service=service, at_once=at_once, wait=wait)

    def defragment(self, *, keep_revisions: bool = False) -> Document:
        """Gives free room in a cluster's databases back, in turns. A full cluster takes writes again."""
        return self.manager.defragment_deployment(self.id, keep_revisions=keep_revisions)

    def wait_for(self, status: str = "running") -> Document:
        """Returns the deployment as soon as it has this status."""
        return self.manager.wait_for_deployment(self.id, status)

    def stop(self, *, wait: bool = True) -> Document:
        """Switches all nodes off. They keep their data."""
        return self.manager.stop_deployment(self.id, wait=wait)

    def start(self, *, wait: bool = False) -> Document:
        """Switches them on again."""
        return self.manager.start_deployment(self.id, wait=wait)

    def resume(self, *, allow_data_loss: bool = False) -> Document:
        """Finishes what was interrupted, or what goes on in the background."""
        return self.manager.resume_deployment(self.id, allow_data_loss=allow_data_loss)

    def delete(self, *, wait: bool = False) -> Document:
        """Removes the deployment and everything that was made for it, its data too."""
        return self.manager.delete_deployment(self.id, wait=wait)

    def get_details(self) -> Document:
        """The deployment as it is now, with its resources."""
        return self.manager.get_deployment(self.id)

    def get_cluster_status(self) -> Document:
        """The cluster as its members tell."""
        return self.manager.get_cluster_status(self.id)

    def get_services(self) -> List[Document]:
        """What it runs: name, replicas, running, status of each service."""
        return self.manager.get_services(self.id)

    def get_environment(self) -> Document:
        """How programs connect to it, see DeploymentManager.get_environment."""
        return self.manager.get_environment(self.id)

    def get_metrics(
        self,
        metric_names: Optional[Iterable[str]] = None,
        start_time: Optional[str] = None,
        end_time: Optional[str] = None,
        period: int = 300,
    ) -> Dict[str, List[Document]]:
        """The points of each metric, see DeploymentManager.get_metrics."""
        return self.manager.get_metrics(self.id, metric_names, start_time, end_time, period)

    def logs(
        self,
        node: Optional[str] = None,
        lines: int = 0,
        follow: bool = False,
        on_log: Optional[LogCallback] = None,
    ) -> Dict[str, str]:
        """The text of each node's logs, see DeploymentManager.get_logs."""
        return self.manager.get_logs(self.id, node, lines, follow, on_log)

    def log_lines(
        self,
        *,
        node: Optional[str] = None,
        service: Optional[str] = None,
        since: Optional[str] = None,
        until: Optional[str] = None,
        lines: int = 0,
        follow: bool = False,
        on_line: Optional[LineCallback] = None,
    ) -> List[Document]:
        """The lines of all logs in the order of their times, see DeploymentManager.get_log_lines."""
        return self.manager.get_log_lines(
            self.id, node=node, service=service, since=since, until=until, lines=lines, follow=follow, on_line=on_line
        )
