"""EC2: EBS volumes, those of a launch and those that are attached later, and their modifications."""

import time
from typing import Any, Optional

from ec2 import find, listed, once, pages, select, tag_set, tags_of
from wire import Failure

Thing = dict[str, Any]

SIZES = {"gp3": (1, 65536), "gp2": (1, 16384), "io1": (4, 16384), "io2": (4, 65536), "st1": (125, 16384),
         "sc1": (125, 16384), "standard": (1, 1024)}
DATA_DEVICE = "/dev/sdf"
MODIFICATIONS_A_DAY = 4


def shape_of(kind: str, size: Any, iops: Any, throughput: Any) -> Thing:
    """What a volume with these parameters has; a Failure if EC2 has no such volume."""
    least, most = SIZES[kind]
    if not least <= int(size) <= most:
        raise Failure("InvalidParameterValue", f"Volume of {size}GiB is not allowed for {kind}")
    if throughput and kind != "gp3":
        raise Failure("InvalidParameterCombination", f"The parameter Throughput is not supported for {kind} volumes.")
    if iops and kind not in ("gp3", "io1", "io2"):
        raise Failure("InvalidParameterCombination", f"The parameter iops is not supported for {kind} volumes.")
    if not iops and kind in ("io1", "io2"):
        raise Failure("MissingParameter", f"The parameter iops must be specified for {kind} volumes.")
    if kind == "gp3":
        iops, throughput = iops or 3000, throughput or 125
        if not 3000 <= int(iops) <= 80000:
            raise Failure("InvalidParameterValue", f"Volume iops of {iops} is not allowed")
        if not 125 <= int(throughput) <= 2000:
            raise Failure("InvalidParameterValue", f"Throughput of {throughput} is not allowed")
    if kind == "gp2":
        iops = min(max(100, 3 * int(size)), 16000)
    return {"type": kind, "size": int(size), "iops": iops and int(iops), "throughput": throughput and int(throughput)}


def shape_of_mapping(mapping: Thing) -> Thing:
    ebs = mapping.get("Ebs", {})
    kind = ebs.get("VolumeType", "gp2")
    return shape_of(kind, ebs.get("VolumeSize", max(8, SIZES[kind][0])), ebs.get("Iops"), ebs.get("Throughput"))


def disk_of(world: Any, volume: Thing) -> Any:
    return world.machines.disk(volume["id"], volume["size"] << 30)


def attached_to(world: Any, instance: Thing) -> list[Thing]:
    return [one for one in map(world.kind("volume").get, dict.fromkeys(instance["volume_ids"]))
            if one and settle(world, one) and one["instance"] == instance["id"]]


def detach_by_hand(world: Any, identity: str) -> None:
    world.kind("volume")[identity].update(state="detaching", ready_at=world.after("detach_ms"))


def add_of_launch(world: Any, instance: Thing, tags: Thing) -> None:
    for mapping in instance["volumes"]:
        ebs = mapping.get("Ebs", {})
        volume = world.add("volume", "vol", **shape_of_mapping(mapping), zone=instance["zone"], state="in-use",
                           encrypted=ebs.get("Encrypted") == "true", instance=instance["id"], ready_at=0,
                           device=mapping["DeviceName"], modifications=[],
                           snapshot="snap-1" if mapping["DeviceName"] == instance["root"] else "",
                           ends_with_instance=ebs.get("DeleteOnTermination") != "false")
        volume["tags"] = dict(tags)
        instance["volume_ids"].append(volume["id"])


def set_deletion(world: Any, instance: Thing, mappings: list[Thing]) -> None:
    attached = {one["device"]: one for one in attached_to(world, instance)}
    for mapping in mappings:
        attached[mapping["DeviceName"]]["ends_with_instance"] = mapping["Ebs"]["DeleteOnTermination"] == "true"


def remove(world: Any, volume: Thing) -> None:
    if world.machines and volume["id"] in world.machines.disks:
        disk_of(world, volume).delete()
    del world.kind("volume")[volume["id"]]


def release(world: Any, instance: Thing) -> None:
    """The instance has ended. The volumes that outlive it are free a while later."""
    for volume in attached_to(world, instance):
        if volume["ends_with_instance"]:
            remove(world, volume)
        else:
            volume.update(state="detaching", ready_at=instance["ready_at"] + world.settings["detach_ms"] / 1000)
    instance["volume_ids"] = []


def modification_state(modification: Thing) -> str:
    if time.time() < modification["optimizes_at"]:
        return "modifying"
    if modification["failure"]:
        return "failed"
    return "optimizing" if time.time() < modification["ends_at"] else "completed"


def settle(world: Any, volume: Thing) -> str:
    """Takes the steps that are due by now."""
    if volume["state"] in ("creating", "detaching") and volume["ready_at"] <= time.time():
        volume.update(state="available", instance=None, device=None)
        volume.pop("attachment", None)
    for latest in volume["modifications"][-1:]:
        if modification_state(latest) in ("optimizing", "completed") and not latest["is_applied"]:
            latest["is_applied"] = True
            volume.update(latest["target"])
            if world.machines and volume["id"] in world.machines.disks:
                disk_of(world, volume).grow(volume["size"] << 30)
    return "in-use" if volume["state"] == "detaching" else str(volume["state"])


def attachment_view(volume: Thing, status: Optional[str] = None) -> Thing:
    status = status or ("detaching" if volume["state"] == "detaching" else volume.get("attachment", "attached"))
    return {"volumeId": volume["id"], "status": status, "deleteOnTermination": volume["ends_with_instance"]}


def volume_view(world: Any, volume: Thing, status: Optional[str] = None) -> Thing:
    status = status or settle(world, volume)
    attachment = {**attachment_view(volume), "instanceId": volume["instance"], "device": volume["device"]}
    return {"volumeId": volume["id"], "status": status, "size": volume["size"], "volumeType": volume["type"],
            "iops": volume["iops"], "throughput": volume["throughput"], "availabilityZone": volume["zone"],
            "encrypted": volume["encrypted"], "attachmentSet": [attachment] if volume["instance"] else [],
            "snapshotId": volume["snapshot"], "tagSet": tag_set(volume)}


def CreateVolume(world: Any, parameters: Thing) -> Any:
    def make() -> tuple[Thing, str]:
        zone = parameters.get("AvailabilityZone")
        if zone not in world.zones():
            raise Failure("InvalidZone.NotFound", f"The zone '{zone}' does not exist.")
        if "Size" not in parameters:
            raise Failure("MissingParameter", "The request must contain the parameter size or snapshotId")
        shape = shape_of(parameters.get("VolumeType", "gp2"), parameters["Size"], parameters.get("Iops"),
                         parameters.get("Throughput"))
        volume = world.add("volume", "vol", **shape, zone=zone, state="creating", ready_at=world.after("volume_ms"),
                           encrypted=parameters.get("Encrypted") == "true", instance=None, device=None,
                           ends_with_instance=False, modifications=[], snapshot=parameters.get("SnapshotId", ""))
        volume["tags"] = tags_of(parameters, "volume")
        view = volume_view(world, volume, "creating")
        if world.settings["without_key"] == "gone":
            remove(world, volume)
        elif world.settings["without_key"]:
            volume["state"] = "deleting"
        return view, volume["id"]

    def again(identity: str) -> Thing:
        volume = world.kind("volume").get(identity)
        if not volume:
            raise Failure("IdempotentParameterMismatch", "The volume of this client token has been deleted")
        return volume_view(world, volume)

    return once(world, "CreateVolume", parameters, make, again)


def DescribeVolumes(world: Any, parameters: Thing) -> Any:
    return listed(world, parameters, "volume", "VolumeId", "InvalidVolume.NotFound",
                  lambda volume: volume_view(world, volume), "volumeSet")


def DeleteVolume(world: Any, parameters: Thing) -> Thing:
    volume = find(world, "volume", parameters["VolumeId"], "InvalidVolume.NotFound")
    if settle(world, volume) == "in-use":
        raise Failure("VolumeInUse", f"Volume {volume['id']} is currently attached to {volume['instance']}")
    if volume["state"] == "creating":
        raise Failure("IncorrectState", f"The volume '{volume['id']}' is 'creating'.")
    remove(world, volume)
    return {"return": True}


def modification_view(volume: Thing, state: Optional[str] = None) -> Thing:
    latest = volume["modifications"][-1]
    target, state = latest["target"], state or modification_state(latest)
    return {"volumeId": volume["id"], "modificationState": state, "targetSize": target["size"],
            "targetVolumeType": target["type"], "targetIops": target["iops"], "targetThroughput": target["throughput"],
            "statusMessage": latest["failure"] if state == "failed" else None}


def ModifyVolume(world: Any, parameters: Thing) -> Thing:
    """A rule for the action "modification" lets it fail after the reply, with its code as the reason."""
    volume = find(world, "volume", parameters["VolumeId"], "InvalidVolume.NotFound")
    if settle(world, volume) == "creating":
        raise Failure("IncorrectState", f"The volume '{volume['id']}' is 'creating'.")
    for state in map(modification_state, volume["modifications"][-1:]):
        if state in ("modifying", "optimizing"):
            raise Failure("IncorrectModificationState",
                          f"Volume {volume['id']} cannot be modified in modification state {state.upper()}")
    if sum(one["optimizes_at"] > time.time() - 86400 for one in volume["modifications"]) >= MODIFICATIONS_A_DAY:
        raise Failure("VolumeModificationRateExceeded", "You've reached the maximum modification rate per volume.")
    kind, size = parameters.get("VolumeType", volume["type"]), int(parameters.get("Size", volume["size"]))
    if size < volume["size"]:
        raise Failure("InvalidParameterValue", "New size cannot be smaller than existing size")
    kept = volume if kind == volume["type"] else {"iops": 3000, "throughput": None}
    iops = parameters.get("Iops", kept["iops"] if kind in ("gp3", "io1", "io2") else None)
    target = shape_of(kind, size, iops, parameters.get("Throughput", kept["throughput"]))
    optimizes_at = world.after("modifying_ms")
    volume["modifications"].append({"target": target, "optimizes_at": optimizes_at, "is_applied": False,
                                    "ends_at": optimizes_at + world.settings["optimizing_ms"] / 1000,
                                    "failure": (world.faults.take("modification", is_call=False) or {}).get("code")})
    return {"volumeModification": modification_view(volume, "modifying")}


def DescribeVolumesModifications(world: Any, parameters: Thing) -> Any:
    """Asked for by its id, a volume that was never modified fails the request; a filter leaves it out."""
    for identity in parameters.get("VolumeId", []):
        if not find(world, "volume", identity, "InvalidVolume.NotFound")["modifications"]:
            raise Failure("InvalidVolumeModification.NotFound", f"Modification for volume '{identity}' does not exist.")
    modified = [one for one in world.kind("volume").values()
                if one["modifications"] and one["id"] in parameters.get("VolumeId", [one["id"]]) and settle(world, one)]
    return pages(world, parameters, [modification_view(one) for one in select(parameters, modified, modification_view)],
                 "volumeModificationSet")
