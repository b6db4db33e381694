"""Elastic Load Balancing: Network Load Balancers whose targets are addresses.

Each target group that a listener uses is one balancer of ../common/balancer.py, which checks, forwards and lags.
"""

import ipaddress
import re
import time

import ec2
import instances
from account import ACCOUNT
from wire import Failure
from world import shows

NAME = re.compile(r"[A-Za-z0-9]([A-Za-z0-9-]{0,30}[A-Za-z0-9])?")
FREE_ADDRESSES_NEEDED = 8
CODES = {"loadBalancer": "LoadBalancerNotFound", "targetGroup": "TargetGroupNotFound", "listener": "ListenerNotFound"}
CHECK_DEFAULTS = {"HealthCheckProtocol": "TCP", "HealthCheckPort": "traffic-port", "HealthCheckPath": None,
                  "HealthCheckIntervalSeconds": "30", "HealthCheckTimeoutSeconds": "10", "HealthyThresholdCount": "5",
                  "UnhealthyThresholdCount": "2"}
TERMINATES = "target_health_state.unhealthy.connection_termination.enabled"
DRAINING_INTERVAL = "target_health_state.unhealthy.draining_interval_seconds"
ATTRIBUTES = {"deregistration_delay.timeout_seconds": "300", "preserve_client_ip.enabled": "false",
              "deregistration_delay.connection_termination.enabled": "false", TERMINATES: "true",
              "load_balancing.cross_zone.enabled": "use_load_balancer_configuration", DRAINING_INTERVAL: "0"}


# ---- Common to all kinds ----


def _with(world, kind, **members):
    return [one for one in world.kind(kind).values() if all(one[name] == value for name, value in members.items())]


def _find(world, kind, **members):
    found = [one for one in _with(world, kind, **members) if world.is_visible(one["id"])]
    if not found:
        raise Failure(CODES[kind], f"One or more of {list(members.values())} not found")
    return found[0]


def _add(world, kind, prefix, path, parameters, **members):
    thing = world.add(kind, prefix, **members)
    thing["arn"] = f"arn:aws:elasticloadbalancing:{world.region}:{ACCOUNT}:{path}/{thing['id'][-16:]}"
    thing["tags"] = _tags(parameters)
    return thing


def _tags(parameters):
    return {tag["Key"]: tag.get("Value", "") for tag in parameters.get("Tags", [])}


def _made_before(things, code, parameters, **settings):
    """A creation can be repeated with the same settings. Nothing says whether tags are among them: here they are."""
    for thing in things:
        if thing["tags"] != _tags(parameters) or any(thing[name] != value for name, value in settings.items()):
            raise Failure(code, "One with the same name or port exists, but with different settings")
    return things[0] if things else None


def _check_name(name):
    if not NAME.fullmatch(name) or name.startswith("internal-"):
        raise Failure("ValidationError", f"The name '{name}' is not valid")


def _page(world, parameters, things, view, name):
    asked = {"MaxResults": parameters.get("PageSize", 400), "NextToken": parameters.get("Marker")}
    page = ec2.pages(world, asked, [view(world, one) for one in things if world.is_visible(one["id"])], name)
    return {name: page[name], "NextMarker": page.get("nextToken")}


# ---- Load balancers ----


def _state(balancer):
    return "provisioning" if balancer["ready_at"] > time.time() else balancer["fate"]


def _interfaces(world, balancer):
    return [one for one in ec2.interfaces(world) if one.get("balancer") == balancer["id"] and not one["until"]]


def _balancer_view(world, balancer):
    state = _state(balancer)
    return {"LoadBalancerArn": balancer["arn"], "LoadBalancerName": balancer["name"], "DNSName": balancer["dns"],
            "Scheme": balancer["scheme"], "VpcId": balancer["vpc"], "Type": "network", "IpAddressType": "ipv4",
            "State": {"Code": state, "Reason": "An internal error occurred" if state == "failed" else None},
            "AvailabilityZones": [{"ZoneName": zone, "SubnetId": subnet} for zone, subnet in balancer["zones"].items()]}


def _subnets(world, identities):
    subnets = [ec2.find(world, "subnet", identity, "SubnetNotFound") for identity in identities]
    if len({one["vpc"] for one in subnets}) != 1:
        raise Failure("InvalidConfigurationRequest", "The subnets must be in one VPC")
    if len({one["zone"] for one in subnets}) != len(subnets):
        raise Failure("InvalidConfigurationRequest",
                      "A load balancer cannot be attached to multiple subnets in the same Availability Zone")
    return subnets


def _check_room(world, subnets):
    for subnet in subnets:
        used = sum(one["subnet"] == subnet["id"] for one in ec2.interfaces(world))
        if ec2.network_of(subnet["cidr"]).num_addresses - 5 - used < FREE_ADDRESSES_NEEDED:
            raise Failure("InvalidSubnet", f"Not enough IP space available in {subnet['id']}. ELB requires at least "
                          f"{FREE_ADDRESSES_NEEDED} free IP addresses in each subnet.")


def _set_zones(world, balancer, subnets):
    """An interface stays for a while after the balancer has left its subnet."""
    is_public = balancer["scheme"] == "internet-facing"
    for interface in _interfaces(world, balancer):
        if interface["subnet"] not in [one["id"] for one in subnets]:
            interface["until"] = world.after("interface_ms")
    for subnet in subnets:
        if subnet["zone"] not in balancer["zones"]:
            interface = world.add("networkInterface", "eni", subnet=subnet["id"], vpc=subnet["vpc"], groups=[],
                                  address=instances.free_address(world, subnet), public=is_public, instance=None,
                                  until=None, balancer=balancer["id"], description=f"ELB net/{balancer['name']}")
            interface["ip"] = instances.public_address(world, {"id": interface["id"][2:]}) if is_public else None
    balancer["zones"] = {one["zone"]: one["id"] for one in subnets}


def _sees_gateway(world, vpc):
    """Elastic Load Balancing learns of EC2's changes later than EC2 itself."""
    for gateway in _with(world, "internetGateway", vpc=vpc):
        if not gateway.get("misses"):
            return True
        gateway["misses"] -= 1
    return False


def CreateLoadBalancer(world, parameters):
    name, scheme = parameters["Name"], parameters.get("Scheme", "internet-facing")
    _check_name(name)
    if parameters.get("Type") != "network":
        raise Failure("ValidationError", "Only Network Load Balancers are simulated")
    subnets = _subnets(world, parameters["Subnets"])
    vpc = subnets[0]["vpc"]
    balancer = _made_before(_with(world, "loadBalancer", name=name), "DuplicateLoadBalancerName", parameters,
                            scheme=scheme, zones={one["zone"]: one["id"] for one in subnets})
    if not balancer:
        if scheme == "internet-facing" and not _sees_gateway(world, vpc):
            raise Failure("InvalidSubnet", f"VPC {vpc} has no internet gateway")
        _check_room(world, subnets)
        balancer = _add(world, "loadBalancer", "lb", f"loadbalancer/net/{name}", parameters, name=name, scheme=scheme,
                        vpc=vpc, zones={}, ready_at=world.after("balancer_ms"),
                        fate="failed" if world.faults.take("balancer", is_call=False) else "active")
        balancer["dns"] = f"{name}-{balancer['id'][-16:]}.elb.{world.region}.invalid"
        _set_zones(world, balancer, subnets)
    return {"LoadBalancers": [_balancer_view(world, balancer)]}


def DescribeLoadBalancers(world, parameters):
    named = [_find(world, "loadBalancer", name=name) for name in parameters.get("Names", [])]
    return _page(world, parameters, named or _with(world, "loadBalancer"), _balancer_view, "LoadBalancers")


def SetSubnets(world, parameters):
    balancer = _find(world, "loadBalancer", arn=parameters["LoadBalancerArn"])
    subnets = _subnets(world, parameters["Subnets"])
    if subnets[0]["vpc"] != balancer["vpc"] or any(balancer["zones"].get(one["zone"], one["id"]) != one["id"]
                                                   for one in subnets):
        raise Failure("InvalidConfigurationRequest", "The subnet of a zone can't be changed in one request")
    _check_room(world, [one for one in subnets if one["zone"] not in balancer["zones"]])
    _set_zones(world, balancer, subnets)
    return {"AvailabilityZones": _balancer_view(world, balancer)["AvailabilityZones"]}


def DeleteLoadBalancer(world, parameters):
    for balancer in _with(world, "loadBalancer", arn=parameters["LoadBalancerArn"]):
        _set_zones(world, balancer, [])
        for listener in _with(world, "listener", balancer=balancer["id"]):
            del world.kind("listener")[listener["id"]]
        del world.kind("loadBalancer")[balancer["id"]]
    return {}


# ---- Target groups ----


def _balancer_of(world, group):
    listeners = _with(world, "listener", group=group["id"])
    return world.kind("loadBalancer")[listeners[0]["balancer"]] if listeners else None


def _group_view(world, group):
    balancer = _balancer_of(world, group)
    return {"TargetGroupArn": group["arn"], "TargetGroupName": group["name"], "Protocol": "TCP", "Port": group["port"],
            "VpcId": group["vpc"], "TargetType": "ip", **group["check"],
            "LoadBalancerArns": [balancer["arn"]] if balancer else []}


def CreateTargetGroup(world, parameters):
    name = parameters["Name"]
    _check_name(name)
    if (parameters.get("TargetType"), parameters.get("Protocol")) != ("ip", "TCP"):
        raise Failure("ValidationError", "Only TCP to addresses is simulated")
    check = {key: parameters.get(key, default) for key, default in CHECK_DEFAULTS.items()}
    if int(check["HealthCheckTimeoutSeconds"]) > int(check["HealthCheckIntervalSeconds"]):
        raise Failure("ValidationError", "Health check timeout must be smaller than or equal to the interval")
    if check["HealthCheckPath"] and check["HealthCheckProtocol"] == "TCP":
        raise Failure("InvalidConfigurationRequest", "Health check paths are not supported for TCP health checks")
    if parameters["VpcId"] not in world.kind("vpc"):
        raise Failure("ValidationError", f"The VPC ID '{parameters['VpcId']}' is not found")
    settings = {"vpc": parameters["VpcId"], "port": int(parameters["Port"]), "check": check}
    group = _made_before(_with(world, "targetGroup", name=name), "DuplicateTargetGroupName", parameters, **settings)
    group = group or _add(world, "targetGroup", "tg", f"targetgroup/{name}", parameters, name=name, targets={},
                          attributes=dict(ATTRIBUTES), **settings)
    return {"TargetGroups": [_group_view(world, group)]}


def DescribeTargetGroups(world, parameters):
    return _page(world, parameters, _with(world, "targetGroup"), _group_view, "TargetGroups")


def ModifyTargetGroupAttributes(world, parameters):
    group = _find(world, "targetGroup", arn=parameters["TargetGroupArn"])
    attributes = {**group["attributes"], **{one["Key"]: one["Value"] for one in parameters["Attributes"]}}
    for key in attributes.keys() - ATTRIBUTES.keys():
        raise Failure("ValidationError", f"Target group attribute key '{key}' is not recognized")
    if attributes[TERMINATES] == "true" and attributes[DRAINING_INTERVAL] != "0":
        raise Failure("InvalidConfigurationRequest", f"{DRAINING_INTERVAL} needs {TERMINATES} to be false")
    group["attributes"] = attributes
    return {"Attributes": [{"Key": key, "Value": value} for key, value in attributes.items()]}


def DeleteTargetGroup(world, parameters):
    for group in _with(world, "targetGroup", arn=parameters["TargetGroupArn"]):
        if _balancer_of(world, group) or group.get("until", 0) > time.time():
            raise Failure("ResourceInUse", f"Target group '{group['arn']}' is currently in use by a listener or a rule")
        del world.kind("targetGroup")[group["id"]]
    return {}


# ---- Listeners ----


def _listener_view(world, listener):
    action = {"Type": "forward", "TargetGroupArn": world.kind("targetGroup")[listener["group"]]["arn"]}
    return {"ListenerArn": listener["arn"], "LoadBalancerArn": world.kind("loadBalancer")[listener["balancer"]]["arn"],
            "Port": listener["port"], "Protocol": "TCP", "DefaultActions": [action]}


def CreateListener(world, parameters):
    balancer = _find(world, "loadBalancer", arn=parameters["LoadBalancerArn"])
    group = _find(world, "targetGroup", arn=parameters["DefaultActions"][0]["TargetGroupArn"])
    if parameters["Protocol"] != "TCP" or group["vpc"] != balancer["vpc"]:
        raise Failure("InvalidConfigurationRequest", "The target group has another protocol or VPC")
    if _balancer_of(world, group) not in (None, balancer):
        raise Failure("TargetGroupAssociationLimit", "A target group can't be used by more than one load balancer")
    place = {"balancer": balancer["id"], "port": int(parameters["Port"])}
    listener = _made_before(_with(world, "listener", **place), "DuplicateListener", parameters, group=group["id"])
    path = "listener/" + balancer["arn"].partition("loadbalancer/")[2]
    listener = listener or _add(world, "listener", "listener", path, parameters, group=group["id"], **place)
    return {"Listeners": [_listener_view(world, listener)]}


def DescribeListeners(world, parameters):
    balancer = _find(world, "loadBalancer", arn=parameters["LoadBalancerArn"])
    return _page(world, parameters, _with(world, "listener", balancer=balancer["id"]), _listener_view, "Listeners")


def DeleteListener(world, parameters):
    listener = _find(world, "listener", arn=parameters["ListenerArn"])
    world.kind("targetGroup")[listener["group"]]["until"] = world.after("interface_ms")
    del world.kind("listener")[listener["id"]]
    return {}


# ---- Targets ----


def _zone_of(world, group, address):
    for subnet in _with(world, "subnet", vpc=group["vpc"]):
        if ipaddress.ip_address(address) in ec2.network_of(subnet["cidr"]):
            return subnet["zone"]
    raise Failure("InvalidTarget", f"The IP address '{address}' is not within a subnet of the VPC")


def RegisterTargets(world, parameters):
    group = _find(world, "targetGroup", arn=parameters["TargetGroupArn"])
    for address, zone in [(one["Id"], _zone_of(world, group, one["Id"])) for one in parameters["Targets"]]:
        if address not in group["targets"]:
            group["targets"][address] = zone
            world.hide_part(group, address)
    return {}


def DeregisterTargets(world, parameters):
    group = _find(world, "targetGroup", arn=parameters["TargetGroupArn"])
    for target in parameters["Targets"]:
        group["targets"].pop(target["Id"], None)
    return {}


def _health_view(group, state):
    if state == "unhealthy":
        state = "unhealthy" if group["attributes"][DRAINING_INTERVAL] == "0" else "unhealthy.draining"
        return {"State": state, "Reason": "Target.FailedHealthChecks", "Description": "Health checks failed"}
    reason, description = {
        "healthy": (None, None), "initial": ("Elb.RegistrationInProgress", "Target registration is in progress"),
        "draining": ("Target.DeregistrationInProgress", "Target deregistration is in progress"),
        "unused": ("Target.NotInUse", "Target is in a group or an Availability Zone that no load balancer uses")}[state]
    return {"State": state, "Reason": reason, "Description": description}


def DescribeTargetHealth(world, parameters):
    group = _find(world, "targetGroup", arn=parameters["TargetGroupArn"])
    follow(world)
    states = {**dict.fromkeys(group["targets"], "unused"), **world.balancers.health(group["id"])}
    return {"TargetHealthDescriptions": [
        {"Target": {"Id": address, "Port": group["port"], "AvailabilityZone": group["targets"].get(address)},
         "HealthCheckPort": group["check"]["HealthCheckPort"], "TargetHealth": _health_view(group, state)}
        for address, state in states.items() if shows(group, address)]}


# ---- Traffic ----


def _is_routed(world, interface):
    """Whether clients in the internet get answers from this interface."""
    tables = _with(world, "routeTable", vpc=interface["vpc"])
    own = [one for one in tables if interface["subnet"] in one["subnets"].values()]
    return "gatewayId" in (own or [one for one in tables if one["main"]])[0]["routes"].get("0.0.0.0/0", {})


def addresses_of(world, balancer):
    """At which its clients reach it."""
    return [one["ip"] or one["address"] for one in _interfaces(world, balancer)
            if not one["ip"] or _is_routed(world, one)]


def _described(world, listener):
    balancer, group = world.kind("loadBalancer")[listener["balancer"]], world.kind("targetGroup")[listener["group"]]
    running = {(one["address"], one["zone"]) for one in _with(world, "instance", vpc=group["vpc"])
               if instances.settle(world, one) == "running"}
    port = group["check"]["HealthCheckPort"]
    return {"id": group["id"], "addresses": addresses_of(world, balancer), "ports": [(listener["port"], group["port"])],
            "check": {"port": int(port) if port.isdigit() else group["port"], "path": group["check"]["HealthCheckPath"],
                      "source": _interfaces(world, balancer)[0]["address"]},
            "members": {address: {"address": address, "running": (address, zone) in running}
                        for address, zone in group["targets"].items() if zone in balancer["zones"]}}


def follow(world):
    """After a change: tells the part that checks and forwards, and the file in which names are looked up."""
    asked_in, described, hosts = world.region, [], "127.0.0.1 localhost\n"
    for world.region in [region for region, kind in world.objects if kind == "loadBalancer"]:
        described += [_described(world, listener) for listener in _with(world, "listener")]
        hosts += "".join(f"{address} {one['dns']}\n" for one in _with(world, "loadBalancer")
                         for address in addresses_of(world, one))
    world.region = asked_in
    world.balancers.update(described)
    if world.hosts_file and hosts != world.hosts:
        world.hosts = hosts
        with open(world.hosts_file, "r+", encoding="ascii") as file:  # never empty, for those who are reading it
            file.write(hosts)
            file.truncate()
