"""Holds the command's words, the library's functions and the package's methods together; words.sh runs it."""

import ast
import inspect
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import memories.deployments
from memories.deployments import Deployment, DeploymentManager, _library, _options
from memories.deployments._words import METHODS, keyword_for, method_for, reword

SOURCES = pathlib.Path(__file__).parents[2]
GENERATOR = "sdk/python/generate_options.py"

# What has no method or keyword of its own, and why.
OTHER_COMMANDS = {"agent": "a program of its own", "help": "help()", "version": "library_version"}
OTHER_OPTIONS = {
    **dict.fromkeys(("json", "json-lines", "timestamps", "plot", "report"), "results are dictionaries"),
    **dict.fromkeys(("spec", "resources", "calls", "exit-code", "detailed-exitcode"), "results have all fields"),
    **dict.fromkeys(("quiet", "verbose", "events"), "on_event"),
    **dict.fromkeys(("trace-plugin", "trace-file", "fault"), "trace_plugin, fault_plugin"),
    **dict.fromkeys(("help", "yes"), "for people"),
    "interactive": "stdin and input of run_command",
}
FIXED_BY_THE_RECORD = {("update", "topology"), ("update", "provider")}
READ_A_FILE = {"deploy", "plan", "validate", "update", "migrate", "recover"}
ONLY_FOR_THE_EXIT_CODE = {("plan", "repair")}
# Functions of the library that the package does not call, and the one by which it does the same.
SAME_AS = {
    "archive_describe": "backups_describe", "archive_open": "backups_open", "audit": "events", "audit_last": "events",
    "config_load_backup": "config_load_backup_file", "config_set_backup": "config_set_backup_file",
    "config_yaml": "config_json", "restore": "restore_file", "version_number": "version", "code_name": "error_json",
    "exec": "exec_command", "run": "run_command", "run_job": "job_command", "remark_about": "remark",
    "drift": "plan_update", "import": "import_as",
}
ACCESSOR = r"(error|deployment|cluster_status|services|metrics)_(?!get$)"  # their objects' JSON has it all
OTHER_FLAGS = {"ACTION_FROM_TEXT": "Python's values have types", "BACKUP_NAME_BY_CONTENT": "the agent's names"}
# Methods without a command line of their own.
OTHER_METHODS = {"read_config": "validate", "get_details": "show", "get_exec_command": "exec --json",
                 "plan_heal": "heal asks", "list_backups": "backups", "trace_plugin": "--trace-plugin",
                 "fault_plugin": "--fault"}


def read_all(pattern, but=()):
    return "".join(file.read_text(encoding="utf-8") for file in SOURCES.glob(pattern) if file.name not in but)


HEADERS = re.sub(r"(?s)/\*.*?\*/", "", read_all("include/memories/*.h", but=["plugin.h", "kit.h", "version.h"]))
PACKAGE = read_all("sdk/python/memories/deployments/*.py", but=["_library.py", "_words.py"])


def output(*words):
    return subprocess.run(["memories", *words], capture_output=True, text=True, check=True).stdout


def completions(*words):
    return [line.split("\t")[0] for line in output("__complete", *words).splitlines()]


def parameters(function):
    return list(inspect.signature(function).parameters)[1:]


def texts_of_the_sources():
    """The string literals that may name a command or an option, with an id for each placeholder."""
    for folder in ("core", "operations", "plugins", "sdk/kit"):
        for file in (SOURCES / folder).rglob("*.c"):
            for literals in re.findall(r'(?:"(?:[^"\\\n]|\\.)*"\s*)+', file.read_text(encoding="utf-8")):
                text = "".join(re.findall(r'"((?:[^"\\]|\\.)*)"', literals))
                if "memories " in text or " --" in text:
                    yield re.sub(r"%(\.\*)?[a-z]+", "a-1", text.replace('\\"', '"'))


class WordsTest(unittest.TestCase):
    def test_each_command_has_a_method_and_each_option_a_keyword(self):
        commands = [command for command in completions("") if command not in OTHER_COMMANDS]
        self.assertEqual(set(commands), {key.split()[0] for key in METHODS} - {"interrupt"})
        for command in commands:
            methods = [getattr(DeploymentManager, METHODS[key]) for key in METHODS if key.split()[0] == command]
            known = {name for method in methods + [DeploymentManager.__init__] for name in parameters(method)}
            options = [word[2:] for word in completions(command, "--")]
            self.assertIn("state-dir", options)
            for option in options:
                if option in OTHER_OPTIONS or (command, option) in FIXED_BY_THE_RECORD | ONLY_FOR_THE_EXIT_CODE:
                    continue
                if option == "env" and command not in READ_A_FILE:  # it only selects the deployment of memories.yaml
                    continue
                with self.subTest(command=command, option=option):
                    has_method = method_for(command, 1, [option]) != METHODS[command]
                    self.assertTrue(has_method or keyword_for(command, option) in known)
                    self.assertNotRegex(reword(f"memories {command} a-1 --{option}"), "memories|--")

    def test_each_method_has_a_command(self):
        methods = {name for name in vars(DeploymentManager) if not name.startswith("_")}
        self.assertEqual(methods - set(METHODS.values()), set(OTHER_METHODS))

    def test_the_package_has_each_function_of_the_library(self):
        symbols = subprocess.check_output(["nm", "-D", "--defined-only", os.environ["MEMORIES_LIBRARY"]], text=True)
        exported = {name for name in re.findall(r" T memories_(\w+)", symbols) if not re.match(ACCESSOR, name)}
        declared = {name.removeprefix("memories_") for name in _library._FUNCTIONS}
        self.assertEqual(exported - declared, set(SAME_AS))
        self.assertLessEqual(set(SAME_AS.values()), declared)
        for name in declared & set(re.findall(r"memories_(\w+)\(memories_context", HEADERS)):
            self.assertTrue(re.search(rf'"{name}"|memories_{name}\(', PACKAGE), f"no method calls {name}")

    def test_the_package_has_each_flag_and_option_of_the_library(self):
        for name, value in re.findall(r"#define MEMORIES_(?!EVENT_)(\w+) (\d+)u", HEADERS):
            if name not in OTHER_FLAGS:
                self.assertEqual(getattr(_options, name), int(value))
                self.assertGreater(len(re.findall(rf"\b{name}\b", PACKAGE)), 1, name)
        for name, body in re.findall(r"(?s)struct memories_(\w+)_options {(.*?)}", HEADERS):
            fields = getattr(_library, name.title() + "Options")._fields_
            self.assertEqual([field for field, _ in fields], re.findall(r"(\w+);", body))

    def test_each_keyword_is_read(self):
        for function in ast.walk(ast.parse(PACKAGE)):
            if isinstance(function, ast.FunctionDef):
                given = {one.arg for one in ast.walk(function.args) if isinstance(one, ast.arg) and one.arg[0] != "_"}
                read = {one.id for one in ast.walk(function) if isinstance(one, ast.Name)}
                self.assertEqual(given - read - {"self"}, set(), function.name)

    def test_a_deployment_has_the_methods_of_the_manager(self):
        for name, method in vars(DeploymentManager).items():
            if not name.startswith("_") and parameters(method)[:1] == ["deployment"] and name != "get_deployment":
                with self.subTest(name):
                    own = getattr(Deployment, name.replace("_deployment", ""))
                    self.assertEqual(parameters(own), parameters(method)[1:])
        self.assertEqual((Deployment.logs, Deployment.log_lines), (Deployment.get_logs, Deployment.get_log_lines))

    def test_hints(self):
        for hint, expected in (
            ("go on with: memories resume a-1", 'go on with: resume_deployment("a-1")'),
            ("choose another --name, or: memories update web FILE",
             'choose another `name`, or: update_deployment("web", FILE)'),
            ("finish with: memories state push web", 'finish with: push_deployment("web")'),
            ("to look into it, deploy with --keep-on-failure", "to look into it, deploy with keep_on_failure=True"),
            ("stop it with memories_interrupt; then", "stop it with interrupt_deployment(); then"),
            ("`memories update a-1 --rollback`", '`roll_back_deployment("a-1")`'),
            ("memories deploy FILE --from BACKUP --set a.b=2 --set c=d",
             'deploy_backup(config=FILE, file=BACKUP, changes={"a.b": 2, "c": "d"})'),
            ("give it with --secret pw=FILE, or --secret pw",
             'give it with secrets={"pw": Path(FILE)}, or secrets={"pw": None}'),
            ("memories restart a-1 --node n1 --node n2 --no-wait",
             'restart_deployment("a-1", nodes=["n1", "n2"], wait=False)'),
            ("when `memories exec a-1 -- true` works", 'when `run_command("a-1", command=["true"])` works'),
            ("give --region us-west-2 or another", 'give changes={"region": "us-west-2"} or another'),
            ("with: az group delete --name größe", "with: az group delete --name größe"),
        ):
            self.assertEqual(reword(hint), expected)

    def test_the_calls_in_all_hints_can_be_made(self):
        commands, methods, count = "|".join(key for key in METHODS if " " not in key), "|".join(METHODS.values()), 0
        for text in texts_of_the_sources():
            with self.subTest(text):
                self.assertNotRegex(reword(text), rf"(?<!\$\()\bmemories ({commands})(?![\w-])")
                for found in re.finditer(rf"\b({methods})\((?:[^()]|\([^()]*\))*\)", reword(text)):
                    call = ast.parse(re.sub(r"`(\w+)`", r"\1=VALUE", found[0]), mode="eval").body
                    signature = inspect.signature(getattr(DeploymentManager, found[1]))
                    signature.bind_partial(None, *call.args, **{keyword.arg: None for keyword in call.keywords})
                    count += 1
        self.assertGreater(count, 100)

    def test_all_hints_are_parsed_whole_and_name_options_of_their_commands(self):
        taken = {command: completions(command, "--") for command in completions("")}
        count = 0
        for text in texts_of_the_sources():
            with self.subTest(text):
                parts = json.loads(_library.take_text(_library.library().memories_hint_parts(text.encode())))
                self.assertEqual("".join(part["text"] for part in parts), text)
                for part, following in zip(parts, parts[1:] + [{"text": ""}]):
                    if "command" not in part:
                        continue
                    self.assertNotRegex(following["text"], r"^ --[a-z]")
                    for name in {option["name"] for option in part["options"]} - {"command"}:
                        self.assertIn(f"--{name}", taken[part["command"].split()[0]])
                        count += 1
        self.assertGreater(count, 50)

    def test_the_table_of_options_names_only_commands(self):
        table = re.sub(r'"\n +"', "", read_all("common/product/options.def"))
        named = set(" ".join(re.findall(r'\.commands = "(.*?)"', table)).split())
        self.assertIn("heal", named)
        self.assertLessEqual(named, set(completions("")))

    def test_the_package_is_up_to_date_with_the_table(self):
        subprocess.run([sys.executable, SOURCES / GENERATOR, "--check"], check=True)

    def test_a_new_row_becomes_a_keyword(self):
        row = """DECLARE_OPTION(GENTLY, "gently", 0, NULL, WORDS_NONE, "take more time",
                                .commands = "heal delete", COMMON_FLAG(MEMORIES_FROM_CACHE))"""
        program = """if True:
            from memories.deployments import DeploymentManager, StandaloneDeployment
            DeploymentManager._change = lambda self, title, work, wait, flags, after=None: print(title, flags)
            StandaloneDeployment.id = "one"
            StandaloneDeployment().heal(gently=True, forget=True)
            StandaloneDeployment().delete(gently=True)
            DeploymentManager.delete_deployment = lambda self, id, forget, wait: None
            StandaloneDeployment().delete()"""

        with tempfile.TemporaryDirectory() as directory:
            copy = pathlib.Path(directory)
            for folder in "common/product", "include", "sdk/python":
                shutil.copytree(SOURCES / folder, copy / folder, copy_function=shutil.copyfile)
            with open(copy / "common/product/options.def", "a") as table:
                table.write(row)

            checked = subprocess.run([sys.executable, copy / GENERATOR, "--check"], capture_output=True, text=True)
            self.assertIn("is out of date", checked.stderr)
            subprocess.run([sys.executable, copy / GENERATOR], check=True)
            printed = subprocess.check_output([sys.executable, "-c", program], cwd=copy / "sdk/python", text=True)
        self.assertEqual(printed, "heal 160\ndelete 128\n")

    def test_a_manager_written_for_1_1_gets_no_later_keyword(self):
        class Earlier(DeploymentManager):
            def deploy(self, topology, provider, config, name, changes, secrets, env, keep_on_failure, wait):
                return {"id": "one"}

            def update_deployment(self, id, config, changes, secrets, env, allow_data_loss, roll_back, reveal, wait):
                return {"id": id}

        deployment = memories.deployments.StandaloneDeployment(manager=Earlier())
        self.assertEqual(deployment.deploy(), deployment.update())
        self.assertRaisesRegex(TypeError, "take_over_archive", deployment.update, take_over_archive=True)

    def test_only_a_hint_for_logs_names_a_node_without_its_command(self):
        """Alone, --node becomes `node`, but heal and restart take `nodes`."""
        alone = [text for text in texts_of_the_sources() if re.search(r"with (node=|`node`)", reword(text))]
        self.assertEqual([text for text in alone if "memories " in text and "logs" not in text], [])

    def test_versions(self):
        told = json.loads(output("version", "--json"))
        self.assertEqual(memories.deployments.__version__, told["version"])
        self.assertEqual(memories.deployments.library_version(), told["library_version"])


if __name__ == "__main__":
    unittest.main()
