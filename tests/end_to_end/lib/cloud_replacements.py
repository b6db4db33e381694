"""cloud_replacements.py - no machine is deleted before its disk and its successor are checked; see cloud_cases.py"""
import functools

from cloud_cases import CASES, TYPE_KEY, by_cloud, case, contains, equal, main

ARM = by_cloud("t4g.medium", "t2a-standard-1", "Standard_D2ps_v5")
ZONE, OTHER_ZONE = by_cloud(("us-west-2a", "us-west-2b"), ("us-central1-a", "us-central1-b"), ("1", "2"))
HEAL = ("heal", "site", "--node", "node1")
KEEPS, LOSES = True, False


def disks(**storage):
    return {"hardware": {"storage": storage}}


def update(*settings):
    return ("update", "site", *(word for one in settings for word in ("--set", one)))


# ---- The manual's tables of replacements: (the configuration, the command, whether the data stay) ----

SIZED = disks(root_volume={"size": 40}, data_volume={"size": 40})
SUBNET = ({}, update("network.cidr=10.9.0.0/16"), KEEPS)
ROWS = {
    "heal": ({}, HEAL, KEEPS),
    "architecture": ({}, update(f"{TYPE_KEY}={ARM}"), KEEPS),
    "smaller_first_disk": (SIZED, update("hardware.storage.root_volume.size=32"), KEEPS),
    "zone": ({"zone": ZONE}, update(f'zone="{OTHER_ZONE}"'), LOSES),
    "smaller_data_disk": (SIZED, update("hardware.storage.data_volume.size=32"), LOSES),
    **by_cloud(
        {"subnet": SUBNET,
         "key_name": ({}, update("key_name=mine"), KEEPS),
         "public_address": ({}, update("network.public_ip=false"), KEEPS),
         "data_volume_comes": (disks(keep_data=False), update("hardware.storage.data_volume.size=32"), LOSES)},
        {"subnet": SUBNET,
         "boot_disk_type": (SIZED, update("hardware.storage.root_volume.type=pd-ssd"), KEEPS),
         "network_name": ({}, update("network.vpc_name=other"), KEEPS),
         "data_disk_type": (SIZED, update("hardware.storage.data_volume.type=pd-ssd"), LOSES)},
        {"network_name": ({}, update("network.vnet_name=other"), KEEPS),
         "data_volume_comes": (disks(keep_data=False), update("hardware.storage.data_volume.size=32"), LOSES),
         "ultra_disk": ({**SIZED, "zone": "2"}, update("hardware.storage.data_volume.type=UltraSSD_LRS"), LOSES)}),
}


def take_row(config, command, keeps, site):
    console = site.console
    site.deploy(**config)
    machine, disk = console.machine(), console.attached_disk()
    identity = disk and console.identity(disk)
    if not keeps:
        contains(site.refuse(*command), "--allow-data-loss")
        command += ("--allow-data-loss",)

    console.limit(console.CREATION)
    contains(site.refuse(*command), console.CREATION)
    console.limit()

    if keeps:
        restored = console.exchange_disk()
        contains(site.refuse(*command), "not its recorded data disk", "--node node1 --disk", restored)
        console.detach_disk()
        console.attach_disk(disk)
    equal(site.document("status", "site")["status"], "running")

    site.run(*command)
    assert console.machine() != machine, "the machine is not replaced"
    equal(console.identity(console.attached_disk()) == identity, keeps)
    equal(site.document("plan", "site")["operations"], [])


CASES.update({name: functools.partial(take_row, *row) for name, row in ROWS.items()})


# ---- Can the successor be created? ----

@case("aws")
def key_pair_is_gone(site):
    site.deploy(key_name="mine")
    site.console.settings(missing_key_pairs=["mine", "typo"])
    contains(site.refuse(*HEAL), "no machine was deleted", "there is no key pair mine")
    contains(site.refuse(*update("key_name=typo")), "there is no key pair typo")


@case("aws")
def previous_policy_still_heals(site):
    site.deploy(key_name="mine")
    site.console.limit("ec2:DescribeKeyPairs", "Adoption")
    contains(site.run(*HEAL), "can't check that the key pair mine exists", "ec2:DescribeKeyPairs")

    restored = site.console.exchange_disk()
    site.console.call("CreateTags", ResourceId=[restored], Tag=[{"Key": "Name", "Value": "restored"}])
    site.cloud.ask("PUT", "untag", [restored])
    contains(site.refuse(*HEAL, "--disk", restored), "Adoption", "aws ec2 create-tags")


@case()
def withdrawn_image_is_followed_by_the_next(site):
    site.deploy()
    machine, disk = site.console.machine(), site.console.attached_disk()
    site.console.withdraw_image()
    site.run(*update("hardware.storage.root_volume.size=40"))
    site.run(*update("hardware.storage.data_volume.size=40", "hardware.storage.root_volume.size=32"))
    assert site.console.machine() != machine
    equal(site.console.attached_disk(), disk)


@case("aws")
def deprecated_image_still_serves(site):
    site.deploy(image="ami-0123456789abcdef0")
    site.console.settings(deprecated_images=True)
    site.run(*update("key_name=mine"))
    equal(site.console.instance()["key"], "mine")


@case("azure")
def ultra_disk_in_a_zone_without_any(site):
    site.deploy(zone="1")
    command = update("hardware.storage.data_volume.type=UltraSSD_LRS")
    contains(site.refuse(*command, "--allow-data-loss"), "does not support ultra disks")


@case()
def disk_that_would_go_with_its_machine(site):
    site.deploy()
    site.console.delete_disk_with_machine()
    contains(site.refuse(*HEAL), "would be deleted with the machine")
    contains(site.run("plan", "site"), "would be deleted with its machine")


# ---- Can it read the data? ----

@case()
def postgres_stays_on_its_architecture(site):
    site.deploy("postgres")
    for command in ("plan", "update"):
        error = site.refuse(command, "site", "--set", f"{TYPE_KEY}={ARM}")
        contains(error, "PostgreSQL's data files from x86_64", "memories backup")


@case()
def other_data_move_with_a_warning(site):
    site.deploy()
    contains(site.run("plan", "site", "--set", f"{TYPE_KEY}={ARM}"), "architecture x86_64 to arm64")


# ---- Restored disks ----

@case()
def attached_disk_is_adopted(site):
    console = site.console
    site.deploy()
    original = console.attached_disk()
    restored = console.exchange_disk()
    contains(site.run("status", "site"), restored, "not its recorded data disk")

    site.run(*HEAL, "--disk", restored)
    equal(console.attached_disk(), restored)
    equal(site.document("plan", "site").get("drift"), None)
    site.run(*HEAL)
    site.run(*update("hardware.storage.data_volume.size=64"))
    equal((console.attached_disk(), console.disks()[restored]), (restored, 64))

    site.recover()
    site.run("heal", site.id, "--node", "node1", *by_cloud([], ["--disk", restored], []))
    equal(console.attached_disk(), restored)
    site.run("delete", site.id)
    assert restored not in console.disks(), "the adopted disk is the deployment's"
    assert set(console.disks()) <= {original}


@case()
def detached_disk_is_adopted_by_a_lost_node(site):
    console = site.console
    site.deploy()
    original, restored = console.attached_disk(), console.restore_disk("restored")
    console.lose_machine()
    site.run(*HEAL, "--disk", restored)
    equal(console.attached_disk(), restored)

    site.run(*HEAL, "--disk", original)
    equal(console.attached_disk(), original)
    site.run(*HEAL, "--new-disk", "--allow-data-loss")
    assert console.attached_disk() != restored
    site.run("delete", "site")
    equal(list(console.disks()), by_cloud([], [restored], []))


@case()
def refused_heal_adopts_nothing(site):
    console = site.console
    site.deploy()
    original, restored = console.attached_disk(), console.restore_disk("restored")
    console.limit(console.CREATION)
    contains(site.refuse(*HEAL, "--disk", restored), console.CREATION)
    console.limit()

    equal(site.document("plan", "site")["operations"], [])
    site.run("update", "site")
    equal(console.attached_disk(), original)
    site.run("delete", "site")
    equal(list(console.disks()), [restored])


@case("aws")
def restored_disk_at_another_device(site):
    site.deploy()
    restored = site.console.restore_disk("restored")
    site.console.detach_disk()
    site.console.attach_disk(restored, "/dev/sdg")
    contains(site.refuse(*HEAL), "not its recorded data disk")
    site.run("update", "site")
    site.run(*HEAL, "--disk", restored)
    equal(site.console.attached_disk(), restored)


def lose_machine_after_an_exchange(look, site):
    site.deploy()
    restored = site.console.exchange_disk()
    site.run(look, "site")
    site.console.lose_machine()
    contains(site.refuse("heal", "site"), "not its recorded data disk")

    told = site.run(*HEAL, "--disk", restored)
    assert "keeps its data disk" not in told, told
    equal(site.console.attached_disk(), restored)


CASES.update({f"machine_is_lost_after_{look}": functools.partial(lose_machine_after_an_exchange, look)
              for look in ("status", "plan")})


@case()
def unfit_disks_are_not_adopted(site):
    site.deploy(zone=ZONE)
    contains(site.refuse(*HEAL, "--disk", by_cloud("vol-0123456789abcdef0", "typo", "typo")), "there is no disk")
    contains(site.refuse(*HEAL, "--disk", "../x y"), "there is no disk")
    contains(site.refuse(*HEAL, "--disk", site.console.restore_disk("far", elsewhere=True)), "is in the zone")
    contains(site.refuse("heal", "site", "--disk", "any"), "--node")


@case()
def delete_spares_copies(site):
    site.deploy()
    spare = site.console.restore_disk("spare")
    restored = site.console.exchange_disk()
    site.run("delete", "site")
    equal(set(site.console.disks()), {spare, restored})


@case()
def delete_spares_a_copy_that_would_go_with_the_machine(site):
    site.deploy()
    site.console.exchange_disk()
    site.console.delete_disk_with_machine()
    contains(site.refuse("delete", "site"), "would be deleted with the machine")


@case()
def recover_does_not_adopt(site):
    site.deploy()
    restored = site.console.exchange_disk()
    site.recover()
    contains(site.refuse("heal", site.id, "--node", "node1"), "not its recorded data disk")
    site.run("delete", site.id)
    equal(list(site.console.disks()), [restored])


# ---- Images ----

UBUNTU = by_cloud("noble-24.04", "2404-noble", "ubuntu-24_04")


@case()
def system_is_the_default_of_its_time(site):
    site.deploy()
    contains(site.console.image(), UBUNTU)
    site.write(defaults="1.2")
    site.run("update", "site", site.file)
    site.run(*HEAL)
    contains(site.console.image(), UBUNTU)
    site.delete()

    site.deploy(defaults="1.2")
    system = by_cloud("debian-13", UBUNTU, "debian-13")
    contains(site.console.image(), system)
    site.recover()
    site.run("heal", site.id, "--node", "node1")
    contains(site.console.image(), system)


@case()
def changed_image_arrives_with_heal(site):
    image, name = by_cloud(("debian-13", "debian-13"),
                           ("projects/ubuntu-os-cloud/global/images/family/ubuntu-2204-lts", "2204"),
                           ("debian-13", "debian-13"))
    site.deploy()
    machine, disk = site.console.machine(), site.console.attached_disk()
    contains(site.run(*update("image=" + image)), "keep their previous image", "--node node1")
    equal(site.console.machine(), machine)

    site.run(*HEAL)
    contains(site.console.image(), name)
    equal(site.console.attached_disk(), disk)
    equal(site.document("plan", "site")["operations"], [])


@case("aws")
def only_a_named_node_gets_the_newest_image(site):
    site.deploy()
    first = site.console.image()
    site.console.settings(newer_image=True)
    site.console.lose_machine()
    site.run("heal", "site")
    equal(site.console.image(), first)
    site.run(*HEAL)
    equal(site.console.image(), first + ".1")


@case("gcp")
def google_has_no_debian_with_cloud_init(site):
    site.write(image="debian-13")
    contains(site.refuse("deploy", site.file), "no image of debian-13 with cloud-init")


# ---- The bill ----

def billed(plan):
    return {one["text"].partition(",")[0]: one["count"] for one in plan["billed"]}


@case()
def plan_lists_what_is_billed(site):
    larger = by_cloud("t3.large", "e2-standard-4", "Standard_D4s_v5")
    site.write(**{TYPE_KEY: larger}, storage={"size": 100}, network={"public_ip": False})
    items = billed(site.document("plan", site.file))
    equal([items.get(text) for text in (f"machine {larger}", "first disk of 100 GB", "data disk of 100 GB")], [1, 1, 1])
    assert any("NAT" in text for text in items), items
    contains(site.run("plan", site.file), f"1 x machine {larger}\n", "by use: traffic")


@case()
def storage_buys_one_large_disk(site):
    site.deploy(defaults="1.2", storage={"size": 100})
    sizes = (by_cloud(20, 20, 30), [100])
    equal((site.console.first_disk_gb(), list(site.console.disks().values())), sizes)
    site.recover()
    equal(site.document("plan", site.id)["operations"], [])

    site.run("update", site.id, "--set", "storage.size=120")
    equal((site.console.first_disk_gb(), list(site.console.disks().values())), (sizes[0], [120]))
    site.delete()

    site.deploy(storage={"size": 100})
    site.write(defaults="1.2", storage={"size": 100})
    machine = site.console.machine()
    site.run("update", "site", site.file)
    equal((site.console.machine(), site.console.first_disk_gb()), (machine, 100))


@case()
def protect_refuses_each_loss(site):
    site.deploy(protect=True, zone=ZONE)
    for command in (("delete", "site"), (*HEAL, "--new-disk"), (*HEAL, "--new-disk", "--allow-data-loss"),
                    (*update(f'zone="{OTHER_ZONE}"', "protect=false"), "--allow-data-loss")):
        contains(site.refuse(*command), "protect: true")
    site.run(*HEAL)
    site.run(*update("protect=false"))
    site.delete()


@case()
def gpu_gets_a_driver(site):
    site.write(defaults="1.2", hardware={"gpu": {"count": 1}})
    node, = [one for one in site.document("plan", site.file)["resources"] if one["key"] == "node/node1"]
    equal(node["inputs"].get("gpu_driver"), True)
    site.write(hardware={"gpu": {"count": 1}}, workload={"command": ["sleep", "1d"], "commands": [["true"]]})
    contains(site.run("plan", site.file), "no driver is installed")


main()
