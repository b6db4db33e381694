"""The package for Python, with the fake topology and provider of tests/plugins; package.sh runs it."""

import concurrent.futures
import contextlib
import ctypes
import datetime
import io
import json
import logging
import os
import pathlib
import pickle
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import unittest
from unittest import mock

from memories.deployments.standalone import StandaloneDeployment
from memories.deployments import (
    Busy,
    Cancelled,
    Caretaker,
    Deployment,
    DeploymentManager,
    Invalid,
    MemoriesError,
    NotFound,
    SwarmedDeployment,
    TimedOut,
    Unsupported,
)
from memories.deployments import _background, _library, _options

HANGS = {"fake_converge_ms": 600000}


class FakeDeployment(Deployment):
    topology = "fake"


def wait_until(condition):
    deadline = time.monotonic() + 20 * int(os.environ.get("CK_TIMEOUT_MULTIPLIER", "5"))
    while not condition():
        if time.monotonic() > deadline:
            raise AssertionError("it did not become true")
        time.sleep(0.02)


def status(deployment):
    return deployment.get_details()["status"]


class PackageTest(unittest.TestCase):
    def deployed(self, config=None, **options):
        deployment = FakeDeployment("fake", config, **options)
        deployment.deploy()
        self.addCleanup(self.remove, deployment)
        return deployment

    def remove(self, deployment):
        try:
            deployment.delete(wait=True)
        except NotFound:
            pass

    def directory(self):
        made = tempfile.TemporaryDirectory()
        self.addCleanup(made.cleanup)
        return pathlib.Path(made.name)

    def test_shared_state(self):
        place = pathlib.Path(self.directory()) / "team"
        ann = DeploymentManager(state_dir=self.directory())
        job = DeploymentManager(state_dir=self.directory(), state=place, state_passphrase="first words")
        self.assertNotIn("words", repr(job))
        deployment = self.deployed(manager=ann)
        with self.assertRaisesRegex(MemoriesError, r"join_state\(ADDRESS\)"):
            deployment.push()
        with self.assertRaisesRegex(Invalid, "a single line"):
            ann.init_state(place, "first words\n")
        ann.init_state(place, "first words")
        deployment.push()
        job.rekey_state("second words")
        self.assertEqual(job.get_state()["deployments"], [{"id": deployment.id, "name": None, "shared": True}])
        ann.join_state(place, "second words")
        deployment.stop()
        shutil.rmtree(place / "catalog")
        with self.assertRaisesRegex(MemoriesError, r"push_deployment\(from_cache=True\)"):
            deployment.start()
        deployment.start(from_cache=True)
        ann.push_deployment(from_cache=True)
        job.reset_state()
        deployment.pull()
        ann.leave_state()
        self.assertIsNone(ann.get_state()["address"])
        self.assertEqual((status(deployment), job.list_deployments()), ("running", []))

    def test_a_configuration_in_a_file(self):
        file = self.directory() / "site.yaml"
        head = "topology: fake\nprovider: fake\nname: filed\n"
        file.write_text(head + "config: {fake_files: [beside.txt]}\n")
        with self.assertRaisesRegex(MemoriesError, f"site.yaml:4: .*{file.parent}/beside"):
            Deployment.from_file(file).validate()
        file.with_name("beside.txt").write_text("one")
        manager = DeploymentManager()
        self.assertEqual(manager.validate(config=str(file))["provider"], "fake")
        self.assertEqual(len(manager.plan(config=file, changes={"fake_nodes": 4})["operations"]), 5)
        with self.assertRaisesRegex(Invalid, "site.yaml: the deployment's topology is fake, not swarmed"):
            SwarmedDeployment(config=file)
        self.assertRaises(NotFound, Deployment.from_file, file.with_name("none.yaml"))

        here = os.getcwd()
        self.addCleanup(os.chdir, here)
        os.chdir(file.parent)
        deployment = Deployment.from_file("site.yaml")
        os.chdir(here)
        with deployment:
            self.assertEqual(repr(deployment), f"<Deployment 'filed' (fake) on fake: {deployment.id}>")
            self.assertFalse(deployment.plan_update()["has_effect"])
            file.write_text(head + "config: {fake_files: [beside.txt], fake_nodes: 2}\n")
            deployment.update()
            deployment.update(changes={"fake_witnesses": 1})
            deployment.update(changes={"fake_patience_ms": 5})
            config = deployment.get_config()["config"]
            self.assertEqual([config[f"fake_{key}"] for key in ("nodes", "witnesses", "patience_ms")], [2, 1, 5])

    def test_provider_and_name_follow_the_file(self):
        file = self.directory() / os.fsdecode(b"caf\xe9.yaml")
        file.write_text("{topology: fake, provider: none, name: first}")
        following, named, renamed = (Deployment.from_file(file, name=name) for name in (None, "own", None))
        renamed.name = "later"
        file.write_text("{topology: fake, provider: fake, name: second}")
        for deployment, name in ((following, "second"), (named, "own"), (renamed, "later")):
            with deployment:
                self.assertEqual((deployment.get_details()["name"], deployment.name), (name, name))
        file.write_text("{topology: swarmed, provider: fake}")
        self.assertRaisesRegex(Invalid, "the deployment's topology is swarmed, not fake", following.validate)

    def test_environments(self):
        config = {"topology": "fake", "name": "shop", "environments": {"test": {"provider": "fake"}, "live": None}}
        with Deployment(config=config, env="test") as deployment:
            self.assertEqual((deployment.get_details()["name"], deployment.provider), ("shop-test", "fake"))
            self.assertFalse(deployment.plan_update()["has_effect"])
            deployment.update(changes={"fake_nodes": 2})
            self.assertRaisesRegex(Invalid, 'env="test"', deployment.update, env="live")
            self.assertRaisesRegex(Invalid, 'env="test"', deployment.manager.update_deployment, deployment.id, config)

    def test_an_export_is_a_configuration(self):
        deployment = self.deployed({"fake_nodes": 1})
        exported = deployment.get_config()
        exported["config"]["fake_nodes"] = 2
        deployment.update(exported)
        self.assertEqual(deployment.get_config(), exported)
        self.assertEqual(Deployment(config=exported).validate()["provider"], "fake")
        self.assertRaisesRegex(Invalid, "the deployment's topology is fake, not swarmed", SwarmedDeployment,
                               config=exported)

    def test_arguments_in_the_wrong_place_or_form(self):
        manager = DeploymentManager()
        for config in ("site.yaml", pathlib.Path("site"), {"fake_nodes": 1}):
            self.assertRaisesRegex(Invalid, "pass the configuration as config=", manager.deploy, config)
            self.assertRaisesRegex(Invalid, "pass the configuration as config=", FakeDeployment(config).deploy)
        self.assertRaisesRegex(TypeError, "config must be a mapping or", Deployment.from_file, io.StringIO("a: b"))
        self.assertRaisesRegex(TypeError, "config must be a mapping or", manager.update_deployment, "any", [])
        self.assertRaisesRegex(TypeError, "changes must be a mapping", manager.validate, "fake", changes=["a=b"])
        self.assertRaisesRegex(TypeError, "worker_nodes=3", manager.scale_deployment, "any", 3)

    def test_times(self):
        for given, seconds in ((0.2, 1), (datetime.timedelta(minutes=2), 120), (2**32 + 1, 2**32 - 1)):
            self.assertEqual(repr(DeploymentManager(timeout=given)), f"DeploymentManager(timeout={seconds})")
        self.assertEqual(DeploymentManager(timeout=None, busy_timeout=1.5).list_deployments(), [])
        self.assertRaisesRegex(TypeError, "busy_timeout must be a number", DeploymentManager, busy_timeout="3")
        with self.assertRaisesRegex(ValueError, "timeout can't be -1"):
            DeploymentManager().wait_for_deployment("any", timeout=-1)

    def test_a_deploy_is_interrupted_from_another_thread(self):
        deployment = FakeDeployment("fake", HANGS, manager=DeploymentManager(timeout=100))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            deploying = pool.submit(deployment.deploy)
            wait_until(lambda: "not deployed" not in repr(deployment))
            self.addCleanup(self.remove, deployment)
            deployment.interrupt()
            self.assertRaises(Cancelled, deploying.result)
        failing = FakeDeployment("fake", HANGS, manager=DeploymentManager(timeout=1))
        self.assertRaises(TimedOut, failing.deploy)
        self.assertIn("not deployed", repr(failing))

    def test_work_in_the_background_is_ended_for_its_deployment_only(self):
        working, manager = self.deployed(), DeploymentManager()
        self.deployed(name="fake")  # the beginning of both ids
        working.update(HANGS, wait=False)
        (job,) = _background._jobs
        manager.stop_deployment("fake")
        for wrong in ("fake-", "", None):
            self.assertRaises(MemoriesError, manager.stop_deployment, wrong)
        self.assertEqual(_background._jobs, [job])
        manager.delete_deployment("fake", wait=True)
        self.assertEqual(manager.stop_deployment("fake-")["status"], "stopped")

    def test_ctrl_c_while_waiting_for_work_in_the_background(self):
        def is_waiting():
            stack = traceback.extract_stack(sys._current_frames()[threading.main_thread().ident])
            return any(frame.name == "settle" for frame in stack) and stack[-1].filename == threading.__file__

        def press():
            wait_until(is_waiting)
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)

        deployment = self.deployed()
        deployment.update(HANGS, wait=False)
        with self.assertRaises(KeyboardInterrupt):
            threading.Thread(target=press).start()
            deployment.resume()
        self.assertEqual(deployment.stop()["status"], "stopped")

    def test_with_deploys_and_deletes(self):
        manager = DeploymentManager()
        deployment = FakeDeployment("fake", {"fake_content": "secret:pw"}, name="brief", secrets={"pw": "hunter2"})
        self.assertEqual(repr(deployment), "<FakeDeployment 'brief' on fake: not deployed>")
        with self.assertRaises(ZeroDivisionError), deployment:
            self.assertEqual(deployment.get_secret("pw"), "hunter2")
            self.assertRaisesRegex(RuntimeError, "already", deployment.deploy)
            with self.assertRaisesRegex(RuntimeError, "outside of the block"), FakeDeployment(deployment_id="brief"):
                pass
            self.assertEqual(status(deployment), "running")
            raise ZeroDivisionError
        self.assertEqual(manager.list_deployments(), [])
        with deployment:
            self.assertEqual(deployment.delete()["status"], "deleted")

        def interrupt(event):
            if event.get("operation") == "create":
                raise KeyboardInterrupt

        with self.assertRaises(KeyboardInterrupt):
            with FakeDeployment("fake", manager=DeploymentManager(on_event=interrupt)):
                pass
        self.assertEqual(manager.list_deployments(), [])

    def test_the_class_is_that_of_the_topology(self):
        deployment = self.deployed(name="classy")
        for meant in ("classy", deployment.id, deployment.id[:-1]):
            with self.assertRaisesRegex(Invalid, f"{deployment.id}: the deployment's topology is fake, not swarmed"):
                SwarmedDeployment(deployment_id=meant)
        self.assertEqual(repr(FakeDeployment(deployment_id="classy")), "<FakeDeployment on fake: classy>")
        self.assertEqual(repr(DeploymentManager(timeout=5)), "DeploymentManager(timeout=5)")

    def test_hints_name_methods_and_keywords(self):
        first = self.deployed(name="again")
        with self.assertRaises(MemoriesError) as caught:
            first.deploy()
        self.assertEqual(caught.exception.hint,
                         'choose another `name`, or update the existing deployment: update_deployment("again", FILE)')
        self.assertIn(caught.exception.hint, str(caught.exception))
        self.assertIn("--name", caught.exception.command_hint)

    def test_a_name_is_free_after_its_deletion(self):
        def held(*arguments, **keywords):
            may_go_on.wait(100)
            return make_call(*arguments, **keywords)

        def noticed(*arguments):
            may_go_on.set()
            wait_for_name(*arguments)

        may_go_on, make_call, wait_for_name = threading.Event(), _background.make_call, _background.wait_for_name
        self.deployed(name="again")
        with DeploymentManager() as manager:
            with mock.patch.multiple(_background, make_call=held, wait_for_name=noticed):
                manager.delete_deployment("again")
                elsewhere = DeploymentManager(state_dir=self.directory())
                self.assertRaises(NotFound, elsewhere.stop_deployment, "again")  # it does not end this deletion
                self.deployed(name="again")
            self.assertEqual(manager.delete_deployment("again")["status"], "deleting")
        self.assertEqual(manager.list_deployments(), [])

    def test_a_secret_from_a_file(self):
        file = self.directory() / "password"
        file.write_text("hunter2")
        deployment = self.deployed({"fake_content": "secret:pw"}, secrets={"pw": file})
        self.assertEqual(deployment.get_secret("pw"), "hunter2")
        self.assertRaises(NotFound, deployment.get_secret, "other")
        self.assertRaisesRegex(TypeError, "the secret pw must be", deployment.update, secrets={"pw": 1234})

    def test_secrets_from_a_dotenv_file(self):
        file = self.directory() / ".env"
        file.write_text("PW='hunter$2'\nOTHER=x\n")
        deployment = self.deployed({"fake_content": "secret:PW"})
        with self.assertLogs("memories", logging.WARNING) as logs:
            deployment.update(secrets_file=file)
        self.assertIn("does not use them: OTHER", "".join(logs.output))
        self.assertEqual(deployment.get_secret("PW"), "hunter$2")
        deployment.update(secrets_file=[file, io.StringIO("PW=second")])
        self.assertEqual(deployment.get_secret("PW"), "second")
        with self.assertRaisesRegex(Invalid, "secrets_file:2") as caught:
            deployment.plan_update(secrets_file=io.BytesIO(b"PW=a\nhunter2"))
        self.assertNotIn("hunter2", str(caught.exception))

    def test_a_dropped_change_is_named(self):
        deployment = self.deployed({"fake_nodes": 1})
        deployment.update(changes={"fake_content": "hunter2"})
        with self.assertLogs("memories", logging.WARNING) as logs:
            deployment.update()
        self.assertIn("drops the value of fake_content that was given with `changes`", "".join(logs.output))

    def test_a_maintenance_page_needs_a_gateway(self):
        deployment = self.deployed()
        self.assertRaisesRegex(Unsupported, "requires a gateway", deployment.set_maintenance, True, message="soon")
        self.assertRaises(TypeError, deployment.set_maintenance, "off")
        self.assertEqual(deployment.set_maintenance(False)["changed"], False)

    def test_the_load_decides(self):
        scaling = {"target_cpu_utilization": 50}
        with self.assertLogs("memories", logging.WARNING):  # no agent runs
            deployment = self.deployed({"fake_nodes": 1, "fake_nodes_max": 2, "scaling": scaling,
                                        "fake": {"load": {"node1": 100}}})
        decision = deployment.autoscale(dry_run=True, period=30, on_decision=lambda _: True)
        self.assertEqual([decision[key] for key in ("action", "wanted", "period_s")], ["up", 2, 30])
        self.assertEqual(deployment.get_config()["config"]["fake_nodes"], 1)
        deployment.autoscale(once=True)
        self.assertEqual(deployment.get_config()["config"]["fake_nodes"], 2)
        self.assertRaises(TimedOut, deployment.wait_for, "stopped", timeout=1)

    def test_a_deployment_is_recovered(self):
        config, before, after = {"fake_nodes": 2}, self.directory(), self.directory()
        lost = DeploymentManager(state_dir=before).deploy("fake", "fake", config)["id"]
        (before / "fake").rename(after / "fake")  # the provider's objects
        manager = DeploymentManager(state_dir=after)
        (found,) = manager.discover_deployments("fake")
        self.assertEqual((found["deployment_id"], found["recorded"]), (lost, False))
        manager.recover_deployment(lost, config, topology="fake", provider="fake", name="found")
        self.assertEqual(manager.delete_deployment("found", wait=True)["id"], lost)

    def test_plugins(self):
        manager = DeploymentManager()
        self.assertIn(("provider", "local"), [(one["kind"], one["name"]) for one in manager.list_plugins()])
        self.assertIn("fake_nodes", manager.get_schema("fake", "fake")["properties"]["config"]["properties"])
        self.assertRaises(Unsupported, manager.check_provider, "fake")
        self.assertRaises(NotFound, DeploymentManager(isolate=["none"]).validate, "fake", "fake")
        trace = self.directory() / "trace"
        code, out, err = self.program(
            f"""
from memories.deployments import DeploymentManager, MemoriesError
print("ready")
manager = DeploymentManager()
manager.trace_plugin("provider-fake", {str(trace)!r})
manager.fault_plugin("provider-fake:lower:1:denied")
try:
    manager.plan("fake", "fake")
except MemoriesError as error:
    print(error.code)
""",
            [],
        )
        self.assertEqual((code, out), (0, "denied\n"), err)
        self.assertIn('"prepare"', trace.read_text())

    def test_a_compose_file_is_imported(self):
        file = pathlib.Path(os.environ["MEMORIES_STATE_DIR"] + "-compose.yaml")
        file.write_text("services: {web: {image: web, privileged: true}}")
        result = DeploymentManager().import_compose(file)
        self.assertEqual(result["configuration"]["config"]["services"], [{"name": "web", "image": "web"}])
        self.assertEqual([note["key"] for note in result["notes"]], ["services.web.privileged"])

        file.write_text("services: {web: {image: nginx, ports: ['8000:80']}}")
        result = DeploymentManager().import_compose(file, topology="standalone")
        self.assertEqual(result["configuration"]["config"]["workload"],
                         {"ports": [8000], "services": {"web": {"image": "nginx", "port": 80}}})

    def test_structures_are_those_of_the_header(self):
        with open(os.environ["STRUCTURES"], encoding="utf-8") as file:
            expected = json.load(file)
        names = ("KEEP_ON_FAILURE", "NO_WAIT", "ALLOW_DATA_LOSS", "ROLL_BACK", "ROTATE_AUTHORITY", "TRIAL_DRY_RUN",
                 "LOG_FOLLOW", "LOG_CONSOLE", "ROLL_BACK_UNHEALTHY", "RESTART_AT_ONCE", "HEAL_NEW_DISKS",
                 "EXEC_INPUT", "EXEC_TERMINAL",
                 "AUTOSCALE_ONCE", "AUTOSCALE_DRY_RUN", "FORGET", "FROM_CACHE")
        flags = [getattr(_options, name) for name in names]
        self.assertEqual(expected.pop("flags"), flags)
        for name, layout in expected.items():
            structure = getattr(_library, name)
            offsets = [getattr(structure, field).offset for field, _ in structure._fields_]
            self.assertEqual([_library.ctypes.sizeof(structure), offsets], layout, name)

    def test_a_life(self):
        deployment = FakeDeployment("fake", {"fake_nodes": 3}, name="life")
        with self.assertRaisesRegex(RuntimeError, "nothing is deployed yet"):
            deployment.get_cluster_status()
        self.assertEqual(len(deployment.plan()["operations"]), 4)
        result = deployment.deploy()
        self.addCleanup(self.remove, deployment)
        self.assertEqual((result["leader_node"], result["follower_nodes"]), ("node1", ["node2", "node3"]))
        self.assertEqual((result["status"], result["name"]), ("running", "life"))
        self.assertEqual(result["deployment_id"], deployment.id)
        manager = DeploymentManager()
        self.assertEqual([found["id"] for found in manager.list_deployments()], [deployment.id])
        self.assertEqual(len(manager.list_deployments(name="li*", status="running")), 1)
        self.assertEqual(manager.list_deployments(name="li*", topology="swarmed"), [])
        self.assertEqual(len(manager.get_deployment("life")["resources"]), 4)
        self.assertEqual(deployment.get_cluster_status()["leader"], "node1")
        self.assertEqual(deployment.get_environment()["variables"]["MEMORIES_DEPLOYMENT"], deployment.id)
        self.assertEqual(deployment.update({"fake_nodes": 3, "fake_content": "new"})["status"], "running")
        self.assertEqual(deployment.config["fake_content"], "new")
        self.assertEqual(deployment.stop()["status"], "stopped")
        self.assertEqual(deployment.start(wait=True)["status"], "running")
        plan = manager.plan_heal("life", ["node2"])
        self.assertEqual((plan["replaced"], plan["data_loss"]), (["node2"], []))
        self.assertEqual(deployment.heal(["node2"])["status"], "running")
        self.assertEqual(deployment.restart(["node3"])["status"], "running")
        with self.assertRaisesRegex(NotFound, 'has no service "web"'):
            deployment.restart(service="web")
        self.assertEqual(deployment.wait_for("running")["id"], deployment.id)
        with self.assertRaisesRegex(Unsupported, "nodes of .* have no certificates"):
            deployment.rotate(ca=True)
        with self.assertRaisesRegex(Unsupported, "has nothing to defragment"):
            deployment.defragment()
        self.assertEqual(deployment.get_actions()["actions"], {})
        with self.assertRaisesRegex(Exception, r'has no action "switch"\s+list the actions with: get_actions'):
            deployment.run_action("switch", {"to": "node2"})
        metrics = deployment.get_metrics("cpu_utilization", period=60)
        self.assertEqual(list(metrics), ["cpu_utilization"])
        self.assertEqual(set(metrics["cpu_utilization"][0]), {"timestamp", "value", "unit"})
        self.assertEqual(set(deployment.logs()), {"node1", "node2", "node3"})
        self.assertEqual(deployment.delete(wait=True)["status"], "deleted")
        with self.assertRaises(NotFound):
            deployment.get_details()

    def test_events_are_followed_until_it_is_deleted(self):
        deployment = self.deployed({"fake_nodes": 2}, name="followed")
        manager = DeploymentManager()
        done = [(entry["event"], (entry["detail"] or {}).get("key")) for entry in manager.get_events("followed")]
        self.assertIn(("create", "node/node2"), done)
        seen, begun = [], threading.Event()

        def take(entry):
            seen.append(entry["event"])
            begun.set()

        follower = threading.Thread(target=manager.get_events, args=("followed", 1, True, take))
        follower.start()
        self.assertTrue(begun.wait(100))
        deployment.delete(wait=True)
        follower.join(100)
        self.assertFalse(follower.is_alive())
        self.assertEqual(seen[0], "running")
        self.assertIn("deleted", seen)

    def test_programs_run_on_a_node(self):
        workload = {"workload": {"command": ["sleep", "infinity"]}, "isolation": "process"}
        manager = DeploymentManager()
        manager.deploy("standalone", "local", workload, name="entered")
        self.addCleanup(manager.delete_deployment, "entered", wait=True)
        words = manager.get_exec_command("entered", ["sh", "-c", 'cat; echo "$1"; exit 3', "sh", "it's  *"])
        run = subprocess.run(words, input="typed ", stdout=subprocess.PIPE, text=True, check=False)
        self.assertEqual((run.returncode, run.stdout), (3, "typed it's  *\n"))
        entered = Deployment(deployment_id="entered")
        run = entered.run_command(["sh", "-c", 'cat; echo "$0"', pathlib.Path("a b")], input=b"c ", capture_output=True)
        self.assertEqual((run.returncode, run.stdout), (0, b"c a b\n"))
        self.assertRaises(subprocess.CalledProcessError, entered.run_command, pathlib.Path("false"), check=True)
        with self.assertRaises(NotFound):
            manager.get_exec_command("entered", ["true"], node="node2")
        with self.assertRaisesRegex(ValueError, "no program"):
            manager.get_exec_command("entered", [])

        hasty = DeploymentManager(timeout=2)
        hasty.run_command("entered", ["sleep", "3"], check=True)
        manager.update_deployment("entered", {**workload, "defaults": "1.2"})
        self.assertRaises(subprocess.TimeoutExpired, hasty.run_command, "entered", ["sleep", "30"])

    def test_commands_and_jobs_of_an_application(self):
        jobs = {"greet": {"at": "0 0 29 2 *", "command": "printenv WORD"}}
        workload = {"command": ["sleep", "infinity"], "environment": {"WORD": "hello"}, "jobs": jobs}
        manager = DeploymentManager()
        manager.deploy("standalone", "local", {"workload": workload, "isolation": "process"}, name="timed")
        self.addCleanup(manager.delete_deployment, "timed", wait=True)
        timed = Deployment(deployment_id="timed")
        run = timed.run_in_release(["sh", "-c", "cat; echo $WORD; exit 3"], input=b"say ", capture_output=True)
        self.assertEqual((run.returncode, run.stdout), (3, b"say hello\n"))
        self.assertEqual(timed.run_job("greet", capture_output=True, check=True).stdout, b"hello\n")
        self.assertRaises(NotFound, timed.run_job, "other")

    def test_a_provider_is_tried(self):
        manager = DeploymentManager()
        offer = manager.try_provider("local", {"isolation": "process"}, dry_run=True)
        self.assertEqual((offer["name"], offer["cost"]), ("trial-local", {"currency": "USD", "per_hour": 0}))
        self.assertEqual(manager.list_deployments(), [])
        report = manager.try_provider("local", {"isolation": "process"})
        self.assertEqual([step["status"] for step in report["steps"]], ["ok"] * 8, report)
        self.assertTrue(report["well"])
        self.assertEqual(manager.list_deployments(), [])

    def test_stages_of_a_trial_are_chosen(self):
        manager = DeploymentManager()
        offer = manager.try_provider("local", {"isolation": "process"}, dry_run=True, stages=["private", "server"])
        self.assertEqual([stage["stage"] for stage in offer["stages"]], ["server", "private"])
        with self.assertRaisesRegex(Invalid, "the list of stages is empty"):
            manager.try_provider("local", stages=[])

    def test_a_trial_that_is_stopped_leaves_nothing(self):
        texts = []

        def stop(event):
            texts.append(event["text"])
            if texts[-1] == "stopping the node":
                raise RuntimeError("that was enough")

        manager = DeploymentManager(on_event=stop)
        with self.assertRaisesRegex(RuntimeError, "that was enough"):
            manager.try_provider("local", {"isolation": "process"})
        self.assertEqual(manager.list_deployments(), [])

    def test_a_secret_that_is_refused_is_not_shown(self):
        deployment = self.deployed({"fake_content": "secret:pw"})
        causes = ("hunter2\0", "contains NUL"), (b"hunter2\xe9", "is not UTF-8"), ("hunter2\udce9", "is not")
        for value, cause in causes:
            with self.assertRaisesRegex(Invalid, f"the secret pw {cause}") as caught:
                deployment.update(secrets={"pw": value})
            self.assertNotIn("hunter2", str(caught.exception))

    def test_a_path_names_files_to_be_kept(self):
        own = pathlib.Path(__file__)
        deployment = self.deployed({"fake_files": [own]})
        manager = DeploymentManager()
        (reference,) = manager.get_config(deployment.id)["config"]["fake_files"]
        self.assertRegex(reference, "^bundle:[0-9a-f]{64}$")
        plan = manager.plan_update(deployment.id, changes={"fake_files[0]": pathlib.Path(os.path.relpath(own))})
        self.assertEqual(plan["config_changes"], [])

    def test_the_configuration_on_record(self):
        deployment = self.deployed({"fake_nodes": 2, "fake_content": "hunter2"}, name="kept")
        manager = DeploymentManager()
        exported = manager.get_config("kept")
        reference = exported["config"]["fake_content"]  # it may be a secret
        self.assertRegex(reference, f"^secret:{deployment.id}/[0-9a-f]{{16}}$")
        config = {"fake_nodes": 2, "fake_content": reference}
        self.assertEqual(exported, {"topology": "fake", "provider": "fake", "name": "kept", "config": config})
        manager.update_deployment("kept", config)
        self.assertEqual(manager.get_config("kept"), exported)
        self.assertEqual(manager.plan_update("kept")["operations"], [])
        FakeDeployment(deployment_id="kept").update()
        self.assertEqual(manager.get_config("kept"), exported)
        (operation,) = manager.plan_update("kept", changes={"fake_content": "hunter3"})["operations"][:1]
        self.assertEqual([change["secret"] for change in operation["changes"]], [True])
        self.assertNotIn("hunter", json.dumps(operation))
        manager.update_deployment("kept", changes={"fake_nodes": 3})
        self.assertEqual(manager.get_config(deployment.id)["config"], {"fake_nodes": 3, "fake_content": reference})
        manager.update_deployment("kept", changes={"fake_content": "1e3 \U0001f600"})
        with self.assertRaisesRegex(Invalid, "no longer has"):
            manager.update_deployment("kept", config)
        manager.update_deployment("kept", changes={"fake_content": "hunter2"})
        self.assertEqual(manager.get_config("kept")["config"]["fake_content"], reference)
        with self.assertRaises(Invalid):
            manager.update_deployment("kept", changes={"fake_nodse": 1})
        with self.assertRaises(NotFound):
            manager.get_config("nothing")

    def test_logs_as_they_come(self):
        deployment = self.deployed({"fake_nodes": 2})
        pieces = []
        self.assertEqual(deployment.logs("node2", on_log=lambda node, text: pieces.append((node, text))), {})
        self.assertEqual({node for node, _ in pieces}, {"node2"})
        self.assertEqual("".join(text for _, text in pieces), deployment.logs("node2")["node2"])
        # True was enough, though more would come for ever.
        deployment.logs(follow=True, on_log=lambda node, text: True)
        with self.assertRaises(ZeroDivisionError):
            deployment.logs(follow=True, on_log=lambda node, text: 1 // 0)

    def test_lines_of_logs_in_order(self):
        deployment = self.deployed({"fake_nodes": 2})
        found = deployment.log_lines(service="db", lines=2)
        self.assertEqual([(line["node"], line["line"]) for line in found], [
            ("node1", "line 1"), ("node2", "line 1"), ("node1", "==> line 2 <=="), ("node2", "==> line 2 <==")])
        self.assertEqual(found[0]["time"], "1970-01-01T00:16:40.011Z")
        self.assertEqual(deployment.log_lines(service="db", since=found[2]["time"], until=found[3]["time"]), found[2:3])
        since = datetime.datetime.fromisoformat(found[2]["time"].replace("Z", "+00:00")).astimezone(
            datetime.timezone(datetime.timedelta(hours=2)))
        self.assertEqual(deployment.get_log_lines(service="db", since=since)[:2], found[2:])
        new = []
        deployment.log_lines(follow=True, on_line=lambda line: new.append(line) or line["line"].startswith("new"))
        self.assertEqual(new[-1]["line"], "new 1")
        with self.assertRaises(ZeroDivisionError):
            deployment.log_lines(on_line=lambda line: 1 // 0)
        with self.assertRaises(Invalid):
            deployment.log_lines(since="yesterday")

    def test_errors_say_all(self):
        with self.assertRaises(Invalid) as caught:
            FakeDeployment("fake", {"fake_nodse": 3, "fake_nodes": "x"}).deploy()
        error = caught.exception
        self.assertEqual((error.code, error.where), ("invalid", "config.fake_nodse"))
        self.assertIn("fake_nodes", error.hint)
        self.assertEqual([other.where for other in error.others], ["config.fake_nodes"])
        for part in (error.message, error.where, error.hint, error.others[0].message):
            self.assertIn(part, str(error))
        self.assertIsInstance(error, ValueError)
        copy = pickle.loads(pickle.dumps(error))
        self.assertEqual((type(copy), str(copy), copy.hint), (Invalid, str(error), error.hint))
        self.assertEqual(copy.others[0].where, "config.fake_nodes")
        with self.assertRaises(NotFound):
            DeploymentManager().stop_deployment("nothing")
        deployment = self.deployed()
        with self.assertRaises(Unsupported):
            deployment.get_services()
        with self.assertRaisesRegex(Invalid, "no group of nodes \"worker\""):
            deployment.scale(worker_nodes=2)
        with self.assertRaises(ValueError):
            deployment.scale(worker_nodes=-1)
        with self.assertRaisesRegex(ValueError, "NUL"):
            DeploymentManager().get_deployment(deployment.id + "\0")
        with self.assertRaises(ValueError):
            deployment.update({"fake_nodes": float("nan")})

    def test_progress(self):
        events = []
        deployment = self.deployed({"fake_nodes": 3}, manager=DeploymentManager(on_event=events.append))
        self.assertEqual({event["deployment_id"] for event in events if "key" in event}, {deployment.id})
        done = [event["progress"] for event in events if "progress" in event]
        self.assertEqual(done, sorted(done))
        self.assertGreater(done[-1], 0.5)

    def test_what_a_callback_raises_ends_the_call(self):
        def refuse(event):
            raise ZeroDivisionError(event["event"])

        deployment = FakeDeployment("fake", HANGS, manager=DeploymentManager(on_event=refuse))
        with self.assertRaises(ZeroDivisionError) as caught:
            deployment.deploy()
        left = caught.exception.__cause__.deployment_id  # as after Ctrl-C
        self.assertEqual(DeploymentManager().delete_deployment(left, wait=True)["status"], "deleted")

    def test_time_limit(self):
        deployment = self.deployed()
        impatient = DeploymentManager(timeout=1)
        with self.assertRaises(TimedOut) as caught:
            impatient.update_deployment(deployment.id, HANGS)
        self.assertEqual(caught.exception.deployment_id, deployment.id)
        self.assertIsInstance(caught.exception, TimeoutError)

    def test_what_does_not_work_is_taken_back(self):
        deployment = self.deployed({"fake_nodes": 2})
        impatient = DeploymentManager(timeout=1)
        with self.assertRaises(TimedOut) as caught:
            impatient.update_deployment(deployment.id, HANGS, roll_back=True)
        self.assertIn("was rolled back to its last working configuration", caught.exception.hint)
        self.assertIsNone(caught.exception.deployment_id)
        self.assertEqual(status(deployment), "running")
        manager = DeploymentManager()
        self.assertEqual(manager.get_config(deployment.id)["config"], {"fake_nodes": 2})
        manager.update_deployment(deployment.id, {"fake_nodes": 1})
        self.assertEqual(deployment.roll_back()["status"], "running")
        self.assertEqual(manager.get_config(deployment.id)["config"], {"fake_nodes": 2})
        self.assertEqual([(one["number"], one["reason"]) for one in deployment.get_releases()],
                         [(1, "deploy"), (2, "update"), (3, "rollback")])
        self.assertEqual(manager.plan_roll_back(deployment.id, 2)["config_changes"][0]["text"], "fake_nodes: 2 -> 1")
        self.assertRaises(ValueError, deployment.roll_back_to_release, 2**32 + 2)
        deployment.roll_back_to_release(2)
        self.assertEqual(manager.get_config(deployment.id, reveal=True)["config"], {"fake_nodes": 1})

    def test_several_threads(self):
        deployment = self.deployed({"fake_nodes": 2})
        problems = []

        def look():
            try:
                for _ in range(5):
                    self.assertEqual(status(deployment), "running")
                    other = FakeDeployment("fake")
                    other.deploy()
                    other.delete(wait=True)
            except BaseException as problem:
                problems.append(problem)

        threads = [threading.Thread(target=look) for _ in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(problems, [])

    def test_work_in_the_background(self):
        deployment = self.deployed()
        deployment.stop()
        self.assertEqual(deployment.start()["status"], "starting")
        self.assertEqual(deployment.resume()["status"], "running")
        self.assertEqual(deployment.update(HANGS, wait=False)["status"], "starting")
        # It keeps others out, and stop ends it.
        wait_until(lambda: "holder" in deployment.get_details())
        other = subprocess.run(["memories", "stop", deployment.id], capture_output=True, text=True, check=False)
        self.assertEqual(other.returncode, 5, other.stderr)
        self.assertEqual(deployment.stop()["status"], "stopped")
        deployment.update({})
        self.assertEqual(deployment.delete(wait=False)["status"], "deleting")
        wait_until(lambda: deployment.id not in [found["id"] for found in DeploymentManager().list_deployments()])

    def test_a_backup_comes_after_work_in_the_background(self):
        deployment = self.deployed()
        deployment.update({"fake_converge_ms": 300}, wait=False)
        with self.assertRaises(Unsupported):  # the topology has no backups
            deployment.backup(pathlib.Path(os.environ["MEMORIES_STATE_DIR"]) / "one.backup")
        self.assertEqual(status(deployment), "running")

    def test_backups_are_listed_and_chosen_by_a_time(self):
        folder = pathlib.Path(os.environ["MEMORIES_STATE_DIR"]).parent / "by-time"
        folder.mkdir()
        config = {"isolation": "process", "workload": {"command": ["sleep", "infinity"]},
                  "backup": {"every": "1d", "to": folder}}
        one = StandaloneDeployment(provider="local", config=config)
        one.deploy()
        self.addCleanup(one.manager.delete_deployment, one.id, wait=True)
        one.backup(folder / f"{one.id}.000001.20250101T100000Z.backup", passphrase="sesame")
        self.assertEqual([entry["at"] for entry in one.backups()["backups"]], ["2025-01-01T10:00:00Z"])
        self.assertEqual(one.manager.get_backups(folder)["backups"], one.backups()["backups"])
        one.restore(at=datetime.datetime(2025, 6, 1), passphrase="sesame")
        one.restore(f"file://{folder}", passphrase="sesame")
        with self.assertRaisesRegex(Invalid, "the oldest is from"):
            one.manager.deploy_backup(folder, at="2024-01-01T00:00:00Z")
        with self.assertRaises(TypeError):
            one.restore()

    def test_a_backup_brings_its_secrets_to_another_state_directory(self):
        directory = pathlib.Path(os.environ["MEMORIES_STATE_DIR"]).parent
        plain, sealed, key = directory / "plain.backup", directory / "sealed.backup", b"a line\r\n"
        workload = {"command": ["sleep", "infinity"], "files": [{"path": "%c/key", "content": "secret:key"}]}
        config = {"isolation": "process", "workload": workload}
        here, there = DeploymentManager(), DeploymentManager(state_dir=directory / "another")
        here.deploy("standalone", "local", config, name="saved", secrets={"key": key})
        self.addCleanup(here.delete_deployment, "saved", wait=True)
        self.assertEqual(len(here.backup_deployment("saved", plain)["keep"]), 1)
        self.assertEqual(here.backup_deployment("saved", sealed, passphrase="open")["keep"], [])
        with self.assertRaisesRegex(TypeError, "the passphrase must be str, not bytes"):
            here.backup_deployment("saved", sealed, passphrase=b"open")

        with self.assertRaisesRegex(MemoriesError, "is encrypted with a passphrase"):
            there.deploy_backup(sealed, config=config)
        with self.assertRaisesRegex(MemoriesError, "can't be decrypted with this state directory's key: key"):
            there.deploy_backup(plain, config=config)
        for file, options in ((sealed, {"passphrase": "open"}), (plain, {"config": config, "secrets": {"key": key}})):
            made = there.deploy_backup(file, **options)["id"]
            try:
                with self.assertLogs("memories", logging.WARNING) as logs, contextlib.redirect_stderr(io.StringIO()):
                    there.restore_deployment(made, sealed, passphrase="open")
                self.assertIn("is a backup of another deployment", "".join(logs.output))
                files = (directory / "another" / "local" / made).rglob("key")
                self.assertEqual([found.read_bytes() for found in files], [key])
            finally:
                there.delete_deployment(made, wait=True)

    def test_what_fails_in_the_background_is_logged(self):
        deployment = self.deployed(manager=DeploymentManager(timeout=1))
        with self.assertLogs("memories", logging.ERROR) as logs:
            deployment.update(HANGS, wait=False)
            wait_until(lambda: logs.records)
        self.assertIn(f'resume_deployment("{deployment.id}")', logs.output[0])

    def test_busy(self):
        deployment = self.deployed()
        with subprocess.Popen(
            ["memories", "update", deployment.id, "-", "--quiet"], stdin=subprocess.PIPE, stderr=subprocess.DEVNULL
        ) as other:
            other.stdin.write(json.dumps(HANGS).encode())
            other.stdin.close()
            wait_until(lambda: "holder" in deployment.get_details())
            with self.assertRaises(Busy) as caught:
                deployment.stop()
            self.assertEqual(caught.exception.holder["pid"], other.pid)
            deployment.interrupt()
        self.assertEqual(status(deployment), "interrupted")

    def test_a_caretaker_learns_what_is_asked_for(self):
        backup = {"every": "2h", "to": pathlib.Path("backups"), "passphrase": "secret:a", "copy": ["cp", "secret:a"]}
        config = {"isolation": "process", "workload": {"command": ["sleep", "1000"]}, "backup": backup}
        caretaker = Caretaker()
        with self.assertLogs("memories", "WARNING") as logged:
            made = caretaker.deploy("standalone", "local", config, secrets={"a": "val%fue\n"})["id"]
        self.addCleanup(caretaker.delete_deployment, made, wait=True)
        self.assertIn("no agent is running, but the agent is needed for `backup`", "".join(logged.output))
        self.assertEqual(caretaker.state_dir, os.environ["MEMORIES_STATE_DIR"])
        self.assertEqual(
            caretaker.get_care(made)["backup"],
            {"every_s": 7200, "keep": 24, "prove_every_s": 86400, "to": os.path.realpath("backups"),
             "passphrase": "val%fue", "copy": ["cp", "val%%fue"], "copy_timeout_s": 3600},
        )
        with caretaker.looking_after():
            self.assertNotIn("warnings", caretaker.get_cluster_status(made))
            caretaker.set_warnings(made, ["look at it"])
            shown = subprocess.run(["memories", "status", made], capture_output=True, text=True, check=True).stdout
            self.assertIn("Warning: look at it\n", shown)
            for wrong in ((made, [""]), (made, ["many"] * 21), (made[:-1], ["of a part of the id"])):
                with self.assertRaises(Invalid):
                    caretaker.set_warnings(*wrong)
            with self.assertRaises(Busy), Caretaker().looking_after():
                pass
        [warning] = caretaker.get_cluster_status(made)["warnings"]
        self.assertIn("no agent is running", warning)

    def test_work_with_a_purpose(self):
        deployment = self.deployed()
        caretaker = Caretaker()
        deployment.stop()
        [record] = [one for one in caretaker.get_records() if one["id"] == deployment.id]
        self.assertEqual(record["goal"], "stopped")
        starter = caretaker.with_purpose("robot", "starting it", record["revision"])
        starter.start_deployment(deployment.id, wait=False)
        wait_until(lambda: status(deployment) == "running")
        with self.assertRaises(Busy):
            starter.stop_deployment(deployment.id)
        with self.assertRaises(Invalid):
            caretaker.with_purpose("robot", "").stop_deployment(deployment.id)
        self.assertEqual(caretaker.get_alerts(deployment.id), {"alerts": []})
        caretaker.add_remark(deployment.id, "robot", "it runs")
        remarks = [one["detail"]["text"] for one in caretaker.get_events(deployment.id) if one["event"] == "remark"]
        self.assertEqual((remarks[0], remarks[-1]), ("starting it", "it runs"))

    def test_a_restore_test_is_found_by_its_fields(self):
        def remark_about(*texts):
            library = ctypes.CDLL(os.environ["MEMORIES_LIBRARY"])
            library.memories_context_new.restype = ctypes.c_void_p
            context = ctypes.c_void_p(library.memories_context_new(None, None))
            self.addCleanup(library.memories_context_free, context)
            self.assertEqual(library.memories_remark_about(context, *(text.encode() for text in texts), None), 0)

        with tempfile.TemporaryDirectory() as vault:
            config = {"isolation": "process", "workload": {"command": ["sleep", "infinity"]},
                      "backup": {"to": vault, "every": "1d"}}
            deployment, caretaker = StandaloneDeployment("local", config), Caretaker()
            deployment.deploy()
            self.addCleanup(self.remove, deployment)
            paths = [f"{vault}/one.{deployment.id}.00000{number}.20200101T000000Z.backup" for number in (1, 2, 3)]
            for path in paths:
                open(path, "w").close()

            remark_about(deployment.id, "agent", "restore_test", paths[0], "a reworded message")
            caretaker.add_remark(deployment.id, "agent", f"tested {paths[1]}: as an older agent wrote it")
            remark_about(deployment.id, "agent", "notification", paths[2], f"tested {paths[2]}: it failed")
            tested = {one["path"] for one in deployment.backups()["backups"] if "tested_at" in one}
            self.assertEqual(tested, set(paths[:2]))

    def test_commands_show_work_with_a_purpose_and_interrupt_it(self):
        def command(*words):
            done = subprocess.run(["memories", *words], capture_output=True, text=True, check=True)
            return done.stdout + done.stderr

        deployment = self.deployed()
        Caretaker().with_purpose("robot", "trying \033[1m").update_deployment(deployment.id, HANGS, wait=False)
        wait_until(lambda: "holder" in deployment.get_details())
        self.assertRegex(command("list"), rf"(?m)ACTIVITY\n(.*\n)*{deployment.id} .*  robot: trying .\[1m$")
        for look in ("status", "show"):
            self.assertIn(f"[1m (process {os.getpid()}, since ", command(look, deployment.id))
        self.assertIn("In progress: the robot is trying", command("status", deployment.id))
        self.assertIn("Z  robot: trying", command("events", deployment.id))
        self.assertNotIn("\033", command("list") + command("status", deployment.id) + command("events", deployment.id))
        with self.assertLogs("memories", "ERROR") as logged:
            self.assertIn("interrupting the robot, which is trying", command("stop", deployment.id))
            wait_until(lambda: logged.output)
        self.assertNotIn("ACTIVITY", command("list"))

    def program(self, text, signals):
        """Runs a program that prints "ready" before what the signals are to interrupt."""
        with subprocess.Popen(
            [sys.executable, "-u", "-c", text], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        ) as process:
            self.assertEqual(process.stdout.readline(), "ready\n")
            for number in signals:
                process.send_signal(number)
            out, err = process.communicate(timeout=100)
        return process.returncode, out, err

    def test_ctrl_c(self):
        deployment = self.deployed()
        code, out, err = self.program(
            f"""
from memories.deployments import DeploymentManager
def tell(event):
    if event.get("operation") == "converge" and event["event"] == "progress" and not told:
        told.append(event)
        print("ready")
told = []
try:
    DeploymentManager(on_event=tell).update_deployment({deployment.id!r}, {HANGS!r})
except KeyboardInterrupt as interrupt:
    print(type(interrupt.__cause__).__name__, interrupt.__cause__.deployment_id)
""",
            [signal.SIGINT],
        )
        self.assertEqual((code, out), (0, f"{Cancelled.__name__} {deployment.id}\n"), err)
        self.assertEqual(status(deployment), "interrupted")

    def test_an_interrupted_deploy_can_be_resumed(self):
        def interrupt(event):
            if event.get("operation") == "create" and not told:
                told.append(event)
                raise KeyboardInterrupt

        told = []
        deployment = FakeDeployment("fake", {"fake_nodes": 2}, manager=DeploymentManager(on_event=interrupt))
        with self.assertRaises(KeyboardInterrupt) as caught:
            deployment.deploy()
        self.addCleanup(self.remove, deployment)
        self.assertEqual(caught.exception.deployment_id, deployment.id)
        self.assertEqual(deployment.resume()["status"], "running")

    def test_a_program_ends_when_its_work_has(self):
        deployment = self.deployed({"fake_nodes": 2})
        code, out, err = self.program(
            f"print('ready')\nfrom memories.deployments import DeploymentManager as M\n"
            f"print(M().delete_deployment({deployment.id!r})['status'])",
            [],
        )
        self.assertEqual((code, out, err), (0, "deleting\n", ""))
        self.assertNotIn(deployment.id, [found["id"] for found in DeploymentManager().list_deployments()])

    def test_a_library_that_is_not_there(self):
        for path, words in (("/nowhere/lib.so", "can't load /nowhere/lib.so"), ("libc.so.6", "is too old")):
            found = subprocess.run(
                [sys.executable, "-c", "from memories.deployments import *; DeploymentManager().list_deployments()"],
                env={**os.environ, "MEMORIES_LIBRARY": path},
                capture_output=True,
                text=True,
                check=False,
            )
            self.assertIn(f"LibraryNotFound: {path}" if "old" in words else f"LibraryNotFound: {words}", found.stderr)
            self.assertIn(words, found.stderr)

    def test_every_error_is_a_memories_error(self):
        for kind in (Busy, Cancelled, Invalid, NotFound, TimedOut, Unsupported):
            self.assertTrue(issubclass(kind, MemoriesError))


if __name__ == "__main__":
    # What a shell starts in the background ignores Ctrl-C, and so would all that is started here.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    unittest.main()
