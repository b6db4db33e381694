"""Deploy services in one of four topologies on any of four providers, and manage them afterwards.

This package does what libmemories-core does, which has to be installed.
"""

from ._library import library_version
from .caretaker import Caretaker
from .consensus import ConsensusDeployment
from .deployment import Deployment
from .errors import Busy, Cancelled, Invalid, LibraryNotFound, MemoriesError, NotFound, TimedOut, Unsupported
from .manager import DeploymentManager
from .postgres import PostgresDeployment
from .standalone import StandaloneDeployment
from .swarmed import SwarmedDeployment

__version__ = "1.2.0"

__all__ = [
    "Busy",
    "Cancelled",
    "Caretaker",
    "ConsensusDeployment",
    "Deployment",
    "DeploymentManager",
    "Invalid",
    "LibraryNotFound",
    "MemoriesError",
    "NotFound",
    "PostgresDeployment",
    "StandaloneDeployment",
    "SwarmedDeployment",
    "TimedOut",
    "Unsupported",
    "library_version",
]
