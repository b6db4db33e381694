#!/usr/bin/env python3
"""A machine with its own kernel and NVMe disks: the image of `scripts/cloud-root.sh --vm`, under QEMU.

    qemu_machine.py CLOUD IMAGE DIRECTORY ADDRESS LINK

DIRECTORY keeps its root disk and its console. cloud-init reads DIRECTORY/user-data from a seed, which is a small disk.
DIRECTORY/data-disk leads to the file of its data disk; one that appears later is plugged in while cloud-init runs. LINK
is the other end of its interface. SIGTERM shuts it down; when its standard input is closed, its power is cut.

QEMU's disks show nothing of a cloud but the serial numbers that they get here. tests/vm/cloud_disks does the rest.
"""

import json
import os
import select
import shutil
import signal
import socket
import subprocess
import sys

import host

# The second and third lines only spare an emulator work.
KERNEL_OPTIONS = ("root=LABEL=root ro console=ttyS0 quiet "
                  "norandmaps mitigations=off tsc=reliable cryptomgr.notests "
                  "systemd.ssh_auto=no systemd.mask=apparmor.service systemd.mask=ldconfig.service")
DATA_SERIALS = {"aws": "ebs-sdf", "gcp": "google-memories-data"}


class Machine:
    def __init__(self, cloud: str, image: str, directory: str, address: str, link: str) -> None:
        self.cloud, self.image, self.directory, self.address, self.link = cloud, image, directory, address, link
        self.name = os.path.basename(directory)
        self.data_disk, self.console = f"{directory}/data-disk", f"{directory}/console"
        self.has_data_disk = os.path.exists(self.data_disk)
        self.console_start = os.path.getsize(self.console) if os.path.exists(self.console) else 0

    def create_disks(self) -> None:
        if os.path.exists(f"{self.directory}/root.qcow2"):
            return
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", f"{self.image}/disk.raw",
                        f"{self.directory}/root.qcow2"], check=True)
        with open(f"{self.directory}/other-disk", "wb") as file:
            file.truncate(1 << 30)

    def write_seed(self) -> None:
        interface = {"match": {"macaddress": host.mac_of(self.address)}, "addresses": [f"{self.address}/32"],
                     "routes": [{"to": "0.0.0.0/0", "via": host.GATEWAY, "on-link": True}], "link-local": []}
        documents = {"meta-data": {"instance-id": self.name, "local-hostname": "of-the-cloud"},
                     "network-config": {"version": 2, "ethernets": {"first": interface}}}

        seed = f"{self.directory}/seed"
        os.makedirs(seed, exist_ok=True)
        shutil.copy(f"{self.directory}/user-data", seed)
        for name, document in documents.items():
            with open(f"{seed}/{name}", "w", encoding="ascii") as file:
                json.dump(document, file)

    def data_drive(self) -> str:
        return f"if=none,id=data,format=raw,file={self.data_disk},cache=unsafe,discard=unmap,detect-zeroes=unmap"

    def data_device(self) -> str:
        if self.cloud == "azure":
            return "nvme-ns,bus=remote,nsid=2,drive=data"
        return f"nvme,serial={DATA_SERIALS[self.cloud]},drive=data"

    def disk_options(self) -> list[str]:
        """An empty disk comes before the one for the data, and is as like it as the cloud allows."""
        drives = [f"if=none,id=root,file={self.directory}/root.qcow2,cache=unsafe",
                  f"if=none,id=other,format=raw,file={self.directory}/other-disk",
                  f"if=virtio,driver=vvfat,dir={self.directory}/seed,label=CIDATA,read-only=on"]
        devices = {"aws": ["nvme,serial=ebs-xvda,drive=root", "nvme,serial=ebs-sdg,drive=other"],
                   "gcp": ["nvme,serial=google-boot,drive=root", "nvme,serial=google-other,drive=other"],
                   "azure": ["nvme,id=local,serial=azure-local", "nvme-ns,bus=local,nsid=2,drive=other",
                             "nvme,id=remote,serial=azure-remote", "nvme-ns,bus=remote,nsid=1,drive=root"]}[self.cloud]
        if self.has_data_disk:
            drives.append(self.data_drive())
            devices.append(self.data_device())
        return [f"--drive={drive}" for drive in drives] + [f"--device={device}" for device in devices]

    def kernel_options(self) -> str:
        """On Azure, cloud-init knows the machine's id without asking, and then trusts its cache. So it does here."""
        if self.cloud == "azure":
            return f"{KERNEL_OPTIONS} ds=nocloud;i={self.name};dsmode=net"
        return KERNEL_OPTIONS

    def command(self) -> list[str]:
        disks = [word for option in self.disk_options() for word in option.split("=", 1)]
        accelerator = os.environ["MEMORIES_VM_ACCELERATOR"]
        return ["qemu-system-x86_64", "-accel", accelerator, "-accel", "tcg", "-cpu", "Nehalem", "-smp", "2",
                "-m", "1024", "-nodefaults", "-display", "none", "-device", "virtio-rng-pci", *disks,
                "-kernel", f"{self.image}/kernel", "-initrd", f"{self.image}/initrd", "-append", self.kernel_options(),
                "-nic", f"tap,ifname={self.link},script=no,downscript=no,model=virtio-net-pci,"
                        f"mac={host.mac_of(self.address)}",
                "-chardev", f"file,id=console,path={self.console},append=on", "-serial", "chardev:console",
                "-qmp", f"unix:{self.directory}/control,server=on,wait=off"]

    def monitor(self, *lines: str) -> None:
        requests = [{"execute": "qmp_capabilities"},
                    *({"execute": "human-monitor-command", "arguments": {"command-line": line}} for line in lines)]
        with socket.socket(socket.AF_UNIX) as control:
            control.connect(f"{self.directory}/control")
            answers = (message for message in map(json.loads, control.makefile()) if "return" in message)
            for request in requests:
                control.sendall(json.dumps(request).encode())
                answer = next(answers)["return"]
                if answer and answer.strip() != "OK":
                    raise OSError(f"QEMU refuses {request}: {answer}")

    def runs_cloud_init(self) -> bool:
        if not os.path.exists(self.console):
            return False
        with open(self.console, "rb") as file:
            file.seek(self.console_start)
            return b"running 'init' at" in file.read()

    def plug_in(self) -> None:
        if not self.has_data_disk and os.path.exists(self.data_disk) and self.runs_cloud_init():
            self.monitor(f"drive_add 0 {self.data_drive()}", f"device_add {self.data_device()}")
            self.has_data_disk = True

    def run(self) -> None:
        qemu = subprocess.Popen(self.command(), stdin=subprocess.DEVNULL)
        signal.signal(signal.SIGTERM, lambda *_: self.monitor("system_powerdown"))
        try:
            while qemu.poll() is None and not select.select([sys.stdin], [], [], 0.2)[0]:
                self.plug_in()
        finally:
            qemu.kill()
            qemu.wait()


def main() -> None:
    machine = Machine(*sys.argv[1:])
    machine.create_disks()
    machine.write_seed()
    host.add_tap(machine.address, machine.link)
    try:
        machine.run()
    finally:
        subprocess.run(["ip", "link", "delete", machine.link], check=True)


if __name__ == "__main__":
    main()
