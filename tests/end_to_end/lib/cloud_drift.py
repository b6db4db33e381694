"""cloud_drift.py - `plan` shows what was changed in the console, and `update --repair` undoes it; see cloud_cases.py"""
from cloud_cases import TYPE_KEY, by_cloud, case, contains, equal, main
from cloud_console import OPENED_PORT

WEB = {"security": {"rules": [{"name": "web", "protocol": "tcp", "ports": ["80"], "source_ranges": ["0.0.0.0/0"]}]}}


def drift(site):
    return site.document("plan", "site").get("drift", [])


def only_drift(site, text, opens_port, repairable=True):
    change, = drift(site)
    contains(change["text"], text)
    equal((change["opens_port"], change["repairable"]), (opens_port, repairable))


def repair(site, *options):
    site.run("update", "site", "--repair", *options)
    plan = site.document("plan", "site")
    equal((plan.get("drift"), plan["operations"]), (None, []))


@case()
def nothing_is_drift_at_first(site):
    site.deploy(workload={"command": ["sleep", "infinity"], "ports": [80]},
                network={**WEB, "static_ips": True, "load_balancer": {"drain_s": 0}}, storage={"size": 40})
    equal(drift(site), [])
    site.run("stop", "site")
    equal(drift(site), [])


@case()
def opened_port(site):
    site.deploy(network=WEB)
    machine, rules = site.console.machine(), site.console.firewall()
    site.console.open_port()
    only_drift(site, str(OPENED_PORT), opens_port=True)
    contains(site.run("plan", "site"), str(OPENED_PORT), "--repair")
    equal(site.attempt("plan", "site", "--detailed-exitcode").returncode, 0)
    equal(site.attempt("plan", "site", "--detailed-exitcode", "--repair").returncode, 2)

    site.run("update", "site")
    only_drift(site, str(OPENED_PORT), opens_port=True)
    repair(site)
    equal((site.console.machine(), site.console.firewall()), (machine, rules))
    site.delete()


@case("aws")
def port_opened_to_a_group_and_a_prefix_list(site):
    site.deploy()
    rules = site.console.firewall()
    group = site.console.instance()["groups"][0]
    site.console.open_port(Groups=[{"GroupId": group}], PrefixListIds=[{"PrefixListId": "pl-1"}])
    equal(sorted(one["text"] for one in drift(site)),
          [f"tcp {OPENED_PORT} from {source} was opened" for source in ("pl-1", group)])
    repair(site)
    equal(site.console.firewall(), rules)


@case("aws")
def added_security_group(site):
    site.deploy()
    instance = site.console.instance()
    added = site.console.call("CreateSecurityGroup", VpcId=instance["vpc"], GroupName="more", GroupDescription="more")
    site.console.call("ModifyInstanceAttribute", InstanceId=instance["id"],
                      GroupId=[*instance["groups"], added["groupId"]])
    only_drift(site, added["groupId"], opens_port=True)
    repair(site)
    equal(site.console.instance()["groups"], instance["groups"])


@case()
def closed_ports(site):
    site.deploy(network=WEB)
    rules = site.console.firewall()
    site.console.close_ports()
    equal({one["opens_port"] for one in drift(site)}, {False})
    repair(site)
    equal(site.console.firewall(), rules)


@case()
def machine_type(site):
    site.deploy()
    machine, wanted = site.console.machine(), site.console.machine_type()
    larger = by_cloud("t3.large", "e2-standard-4", "Standard_D4s_v5")
    site.console.resize_machine(larger)
    only_drift(site, f"{TYPE_KEY} is {larger} instead of {wanted}", opens_port=False)
    repair(site)
    equal((site.console.machine(), site.console.machine_type()), (machine, wanted))
    equal(site.document("status", "site")["status"], "running")


@case()
def larger_disk_stays(site):
    site.deploy()
    disk = site.console.attached_disk()
    site.console.grow_disk(64)
    only_drift(site, "64 GB", opens_port=False, repairable=False)
    contains(site.run("update", "site", "--repair"), "not repaired")
    equal(site.console.disks(), {disk: 64})


@case()
def detached_disk(site):
    site.deploy()
    disk = site.console.attached_disk()
    site.console.detach_disk()
    equal([one["key"] for one in site.document("plan", "site")["operations"]], ["node/node1"])
    contains(site.run("update", "site"), "attaching the node's data disk")
    equal(site.console.attached_disk(), disk)


@case("aws")
def disk_that_stays_attaching(site):
    site.deploy()
    disk = site.console.attached_disk()
    site.console.settings(stuck_attachments=True)
    site.console.detach_disk()
    site.console.attach_disk(disk)
    equal([one["key"] for one in site.document("plan", "site")["operations"]], ["node/node1"])
    contains(site.refuse("update", "site", "--timeout", "3"), "the data disk is still attaching")


@case()
def exchanged_disk_stays(site):
    site.deploy()
    restored = site.console.exchange_disk()
    only_drift(site, restored, opens_port=False, repairable=False)
    site.run("update", "site", "--repair")
    equal(site.console.attached_disk(), restored)


@case()
def port_added_to_the_balancer(site):
    site.deploy(workload={"command": ["sleep", "infinity"], "ports": [80]}, network={"load_balancer": {"drain_s": 0}})
    site.console.change_balancer()
    only_drift(site, str(OPENED_PORT), opens_port=True)
    repair(site, "--no-wait")
    equal(site.console.balancer_ports(), [80])
    site.delete()


@case("gcp")
def suspended_instance(site):
    site.deploy()
    for command in ("start", "update"):
        site.console.act("suspend")
        site.run(command, "site")
        equal(site.console.instance()["status"], "RUNNING")


@case("gcp")
def previous_role(site):
    site.deploy()
    site.console.limit("compute.instances.attachDisk")
    site.console.detach_disk()
    contains(site.refuse("update", "site"), "compute.instances.attachDisk", "gcp-role.json")


@case("gcp")
def firewall_for_other_instances(site):
    site.deploy()
    site.console.open_port()
    added, = [one for one in site.console.things("firewalls") if one["name"] == "by-hand"]
    site.console.call("PATCH", added["selfLink"], {"targetTags": ["other"]})
    equal(drift(site), [])

    own = site.console.instance()["tags"]
    site.console.act("setTags", {**own, "items": [*own["items"], "other"]})
    only_drift(site, "by-hand", opens_port=True, repairable=False)


@case("gcp")
def firewall_gets_other_targets(site):
    site.deploy()
    site.console.call("PATCH", site.console.things("firewalls")[0]["selfLink"], {"targetTags": ["other"]})
    only_drift(site, "other instances", opens_port=False)
    repair(site)


@case("azure")
def rule_that_the_portal_has_respelled(site):
    def respell(rule):
        properties = rule["properties"]
        for several, one in (("destinationPortRanges", "destinationPortRange"),
                             ("sourceAddressPrefixes", "sourceAddressPrefix")):
            if len(properties.get(several, [])) == 1:
                properties[one] = properties.pop(several)[0]
        return rule

    site.deploy(network=WEB)
    site.console.rewrite("networkSecurityGroups", "securityRules", lambda rules: list(map(respell, rules)))
    equal(drift(site), [])


@case("azure")
def faster_disk(site):
    site.deploy(hardware={"storage": {"data_volume": {"size": 32, "type": "PremiumV2_LRS", "iops": 4000}}})
    disk = site.console.id_of(site.console.attached_disk())
    site.console.call("PATCH", disk, {"properties": {"diskIOPSReadWrite": 5000}})
    only_drift(site, "iops is 5000 instead of 4000", opens_port=False)
    repair(site)


main()
