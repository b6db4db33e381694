#!/usr/bin/env python3
"""A hosting company whose machines are booted containers on the bridge `hosts`, with real cloud-init.

    hoster.py DIRECTORY         writes its URL to DIRECTORY/url, and a line for each request to DIRECTORY/requests

It picks a machine's address after the creation, and always the lowest free one, so addresses are reused.

    GET, POST /machines; DELETE /machines/ID; POST /machines/ID/on, /machines/ID/off
    POST /faults                sets members of FAULTS

A machine whose name has "idle" is listed, and never boots.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
import uuid
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

DIRECTORY = sys.argv[1]
ROOT = os.environ.get("MEMORIES_MACHINE_ROOT", "")
BOOT = os.path.join(os.path.dirname(__file__), "../../simulators/common/nspawn_machine.py")
FAULTS = {
    "lose": 0,  # so many creations take effect and get no answer
    "drop": 0,  # so many creations get no answer and have no effect
    "hold": False,  # a creation takes effect, and its answer waits until this is false again
    "lag_s": 0,  # a new machine is missing in lists for so long
    "throttle": 0,  # so many requests get status 429
    "list_status": 200,
    "delete_status": 202,  # with another one, nothing is deleted
    "omit": "",  # lists lack the machines with this in their names
    "account": None,  # another one has no machines
    "ignores_shutdown": False,  # only a forced request switches a machine off
    "force_status": 202,  # with another one, a forced request has no effect
    "moves": False,  # a machine gets another address at each start
    "names": {},  # {id: the name that somebody has given the machine}
    "shown": {},  # {address: what lists have in its place}
}
lock = threading.Lock()
machines = {}
serials = iter(range(101, 10000))


class Machine:
    def __init__(self, order):
        self.id, self.order = str(next(serials)), order
        self.directory = f"{DIRECTORY}/machine{self.id}"
        self.listed_at = time.monotonic() + FAULTS["lag_s"]
        self.state, self.address, self.process = "pending", None, None
        self.lock = threading.Lock()

    def describe(self):
        address = FAULTS["shown"].get(self.address, self.address)
        return {"id": self.id, "name": FAULTS["names"].get(self.id, self.order["name"]),
                "labels": self.order["labels"], "state": self.state, "address": address,
                "private_address": self.private_address()}

    def private_address(self):
        """The deploying machine has no route there."""
        return self.address.replace("10.0.", "10.110.", 1) if self.address else None

    def write(self, path, text):
        path = f"{self.directory}/{path}"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as file:
            file.write(text)

    def install(self):
        os.makedirs(self.directory)
        subprocess.run(["cp", "-a", f"{ROOT}/var/lib", f"{self.directory}/data"], check=True)
        self.write("upper/etc/machine-id", uuid.uuid4().hex + "\n")
        self.write("upper/etc/hosts", f"127.0.0.1 localhost {self.order['name']}\n")
        self.write("upper/etc/cloud/cloud.cfg.d/99-seed.cfg",
                   "datasource_list: [NoCloud]\nnetwork: {config: disabled}\n")
        self.write("data/cloud/seed/nocloud/user-data", self.order["user_data"])
        self.write("data/cloud/seed/nocloud/meta-data",
                   f"instance-id: i{self.id}\nlocal-hostname: {self.order['name']}\n")

    def take_address(self):
        with lock:
            taken = {machine.address for machine in machines.values()}
            if not self.address or FAULTS["moves"]:
                self.address = next(f"10.0.0.{n}" for n in range(11, 250) if f"10.0.0.{n}" not in taken)

    def switch_on(self):
        with self.lock:
            self.take_address()
            if "idle" not in self.order["name"] and not self.process:
                self.boot()
            self.state = "running"

    def boot(self):
        if not os.path.exists(self.directory):
            self.install()
        self.write("upper/etc/cloud/cloud.cfg.d/99-private.cfg",
                   f"bootcmd: [ip address add {self.private_address()}/24 dev eth0]\n")
        link = f"machine{self.id}"
        subprocess.run(["ip", "link", "delete", link], stderr=subprocess.DEVNULL)
        subprocess.run(["ip", "neighbour", "flush", "dev", "hosts"], check=True)
        words = [sys.executable, "-S", BOOT, "--bridged", ROOT, self.directory, self.address, link]
        self.process = subprocess.Popen(words, stdin=subprocess.PIPE)
        self.write("pid", str(self.process.pid))

    def switch_off(self, is_orderly=True):
        with self.lock:
            if self.process and is_orderly:
                self.process.send_signal(signal.SIGTERM)
                self.process.wait()
            if self.process:
                subprocess.run(["ip", "link", "delete", f"machine{self.id}"], stderr=subprocess.DEVNULL)
                self.process.communicate()
            self.process, self.state = None, "stopped"

    def delete(self):
        self.switch_off(is_orderly=False)
        shutil.rmtree(self.directory, ignore_errors=True)
        with lock:
            machines.pop(self.id, None)


def later(machine, work):
    machine.state = "pending"
    threading.Thread(target=work, daemon=True).start()


def happens(fault):
    with lock:
        if not FAULTS[fault]:
            return False
        FAULTS[fault] -= 1
        return True


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *arguments):
        pass

    def answer(self, status, document=None):
        body = json.dumps(document or {}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        if status == 429:
            self.send_header("Retry-After", "1")
        with suppress(BrokenPipeError):
            self.end_headers()
            self.wfile.write(body)

    def list(self, is_console):
        with lock:
            shown = list(machines.values())
        if not is_console:
            shown = [machine for machine in shown if machine.listed_at <= time.monotonic() and not FAULTS["account"]
                     and not (FAULTS["omit"] and FAULTS["omit"] in machine.order["name"])]
        status = 200 if is_console else FAULTS["list_status"]
        self.answer(status, {"machines": [machine.describe() for machine in shown] if status == 200 else [],
                             "account": FAULTS["account"] or "first"})

    def create(self, order):
        if happens("drop"):
            return
        machine = Machine(order)
        with lock:
            machines[machine.id] = machine
        later(machine, machine.switch_on)
        while FAULTS["hold"]:
            time.sleep(0.1)
        if not happens("lose"):
            self.answer(201, {"id": machine.id})

    def change(self, identifier, verb, is_forced):
        machine = machines.get(identifier)
        if not machine:
            return self.answer(404, {"error": "no such machine"})
        if verb == "delete" and FAULTS["delete_status"] != 202:
            return self.answer(FAULTS["delete_status"])
        if is_forced and FAULTS["force_status"] != 202:
            return self.answer(FAULTS["force_status"])
        if verb == "off" and FAULTS["ignores_shutdown"] and not is_forced:
            return self.answer(202)
        later(machine, {"on": machine.switch_on, "off": machine.switch_off, "delete": machine.delete}[verb])
        self.answer(202)

    def serve(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        _, subject, identifier, verb, *_ = self.path.split("/") + ["", ""]
        is_console = "Authorization" not in self.headers
        if not is_console:
            with open(f"{DIRECTORY}/requests", "a") as log:
                print(self.command, self.path, file=log)
        if subject == "faults":
            FAULTS.update(body)
            self.answer(200)
        elif not is_console and happens("throttle"):
            self.answer(429, {"error": "slow down"})
        elif identifier:
            self.change(identifier, verb or "delete", body.get("force"))
        elif self.command == "POST":
            self.create(body)
        else:
            self.list(is_console)

    do_GET = do_POST = do_DELETE = serve


def end(*arguments):
    for machine in list(machines.values()):
        machine.delete()
    os._exit(0)


os.umask(0o022)
signal.signal(signal.SIGTERM, end)
server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
with open(f"{DIRECTORY}/url.new", "w") as url:
    print(f"http://127.0.0.1:{server.server_port}", file=url)
os.rename(url.name, f"{DIRECTORY}/url")
server.serve_forever()
