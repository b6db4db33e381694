"""EC2: elastic IP addresses on instances. ec2.py allocates and releases them."""

from ec2 import find
from instances import public_address, set_public, settle
from wire import Failure


def _detach(world, address):
    """A running instance gets an address of AWS's choice again."""
    instance = world.kind("instance").get(address["user"])
    address.update(user=None, association=None)
    if instance:
        gets_other = instance["wants_public"] and settle(world, instance) in ("pending", "running")
        set_public(world, instance, public_address(world, instance) if gets_other else None)


def AssociateAddress(world, parameters):
    address = find(world, "address", parameters["AllocationId"], "InvalidAllocationID.NotFound")
    instance = find(world, "instance", parameters["InstanceId"], "InvalidInstanceID.NotFound")
    if settle(world, instance) not in ("running", "stopped"):
        raise Failure("InvalidInstanceID", f"The instance '{instance['id']}' is not in a valid state.")
    if not any(gateway["vpc"] == instance["vpc"] for gateway in world.kind("internetGateway").values()):
        raise Failure("Gateway.NotAttached", f"Network {instance['vpc']} is not attached to any internet gateway")
    if address["user"] not in (None, instance["id"]) and parameters.get("AllowReassociation") == "false":
        raise Failure("Resource.AlreadyAssociated", f"resource {address['id']} is already associated")
    for other in world.kind("address").values():
        if other is address or other["user"] == instance["id"]:
            _detach(world, other)
    address.update(user=instance["id"], association=world.new_id("eipassoc"))
    set_public(world, instance, address["ip"])
    return {"return": True, "associationId": address["association"]}


def DisassociateAddress(world, parameters):
    wanted = parameters["AssociationId"]
    address = next((one for one in world.kind("address").values() if one["association"] == wanted), None)
    if not address:
        raise Failure("InvalidAssociationID.NotFound", f"The association ID '{wanted}' does not exist")
    _detach(world, address)
    return {"return": True}


def take_by_hand(world, ip, releases):
    """Somebody else disassociates the address, and may release it."""
    address = next(one for one in world.kind("address").values() if one["ip"] == ip)
    _detach(world, address)
    if releases:
        del world.kind("address")[address["id"]]
