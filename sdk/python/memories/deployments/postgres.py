"""Topology postgres."""

from .deployment import Deployment


class PostgresDeployment(Deployment):
    """PostgreSQL with automatic failover (Patroni)."""

    topology = "postgres"
