"""azure_cloud.py - what the walks (cloud_walk.py, cloud_doubt.py) have to know of Azure and its simulator"""
import json
import re

from simulated_cloud import without_ids

REGION, ZONE, LARGER = "westeurope", "2", {"vm_size": "Standard_D4s_v5"}
OTHER_NAME = "old"  # the network would be another one under another name
LOGGING = {"log_analytics": {"enabled": True}}

# The calls that make something, all of which a deployment of cloud_doubt.py needs, and the one for several machines.
CREATING = ["resourceGroups.createOrUpdate", "networkSecurityGroups.createOrUpdate", "publicIPAddresses.createOrUpdate",
            "natGateways.createOrUpdate", "virtualNetworks.createOrUpdate", "actionGroups.createOrUpdate",
            "metricAlerts.createOrUpdate", "workspaces.createOrUpdate", "dataCollectionRules.createOrUpdate",
            "dataCollectionRuleAssociations.createOrUpdate", "extensions.createOrUpdate",
            "virtualMachines.createOrUpdate"]
LAUNCHES_SEVERAL = "deployments.createOrUpdate"
CREATING_BALANCER = ["loadBalancers.createOrUpdate", "backendAddressPools.createOrUpdate"]

OF_THE_RUN = {"etag", "resourceGuid", "ipAddress", "vmId", "uniqueId", "timeCreated", "memories-token", "immutableId",
              "principalId", "customerId", "createdDate", "modifiedDate"}
# The fingerprint of what a machine runs: comparable only where that does not name the deployment.
RUNS = "memories-runs"


def in_order(things):
    return sorted(things, key=lambda thing: json.dumps(thing, sort_keys=True))


def comparable(value, left_out):
    """Without what differs from run to run, as does the order in which nodes are made."""
    if isinstance(value, dict):
        given = {"privateIPAddress"} if value.get("privateIPAllocationMethod") == "Dynamic" else set()
        return {key: comparable(inner, left_out) for key, inner in value.items() if key not in left_out | given}
    if isinstance(value, list):
        return in_order(comparable(inner, left_out) for inner in value)
    if isinstance(value, str):
        value = re.sub(r"\bssh-ed25519 \S+ nobody", "KEY", value)
        # What comes with a machine has a name of its own.
        return re.sub(r"(_OsDisk_1|_disk\d+)_[0-9a-f]{32}\b|(-interface|-address)-[0-9a-f]{8}\b", r"\1\2", value)
    return value


def launched(cloud):
    """How many machines there ever were."""
    return cloud.ask("GET", "launched")


def world_of(cloud, runs_alike):
    """{collection: objects} in a comparable form"""
    left_out = OF_THE_RUN if runs_alike else OF_THE_RUN | {RUNS}
    return {collection: in_order(comparable(thing, left_out) for thing in things)
            for collection, things in without_ids(cloud.ask("GET", "state")).items()}


# The calls without which no machine can be stopped, or deleted.
NEEDED_TO_STOP = {"virtualMachines.deallocate"}
NEEDED_TO_DELETE = {"virtualMachines.delete"}


def only_reads(action):
    return action.rpartition(".")[2].startswith(("get", "list", "instanceView"))


def is_for_balancer(action):
    return action.startswith(("loadBalancers.", "backendAddressPools."))


def refusals(action):
    """Why Azure may refuse an action for good."""
    collection, _, verb = action.partition(".")
    if collection in ("virtualMachines", "deployments") and verb in ("createOrUpdate", "update", "start"):
        return ["permission", "quota", "capacity"]
    counted = ("resourceGroups", "disks", "publicIPAddresses", "natGateways", "networkSecurityGroups",
               "virtualNetworks", "loadBalancers")
    return ["permission", "quota"] if collection in counted and verb == "createOrUpdate" else ["permission"]


def machines(cloud):
    """{name: (size, whether it runs)}"""
    return {name: tuple(machine) for name, machine in cloud.ask("GET", "sizes").items()}
