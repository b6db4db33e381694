#!/usr/bin/env python3
"""Amazon Web Services, as far as the provider needs it, on a loopback port.

    simulator.py --port-file FILE [--models DIRECTORY] [--policy FILE] [--latency MS]
                 [--machines DIRECTORY [--machine-root ROOT]] [--hosts FILE]

Standard library only. It checks signatures, parameters (against the vendor's own description where --models has it),
states, dependencies, limits, tokens and tags, and gives errors as AWS does. The one account has the access key
AKIASIMULATOR with the secret "simulated secret".

A test steers it at /simulator/…: PUT faults (faults.py), PUT settings (account.py), PUT metrics ([[namespace, name, instance,
seconds ago, value]]), PUT logs ([[group, stream, seconds ago, text]]), PUT policy (a document of IAM), GET calls, DELETE
calls, GET state, GET world (what state leaves out, too), GET shown (the user data of
instances), DELETE world, PUT stranger ({"vpc": id}: a security group of
somebody else's in there, {"vpc": id, "group": id}: one whose rules name that group, {"vpc": id, "subnet": id, "group": id}: an
interface, with "others" for more addresses and "prefixes" for blocks; {}: they are gone), GET held (faults.py), GET
requests, PUT untag ([id]: it loses its tags), PUT terminate ([id, …]: by somebody else), PUT disassociate and PUT release
("address": the same), PUT deregister ("address": from the first target group), GET balancers (their members' health),
PUT profile ("name": an instance profile with a role of that name; null: all are gone), PUT detach ("id": a volume),
PUT console ([service, action, parameters]: a call by somebody whom the policy does not limit; replies with its result),
GET actions (that are simulated), GET permissions (that were needed; policy.py). It ends when its standard input is
closed. With --machines the instances are machines that run their user data (machines.py), with --machine-root booted ones that
ask their metadata service for it (metadata.py). The file of --hosts gets the names of load balancers, as /etc/hosts has them.
"""

import argparse
import json
import os
import sys
import time
import types

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [HERE, os.path.join(HERE, "..", "common")]

import addresses  # noqa: E402
import attachments  # noqa: E402
import balancer  # noqa: E402
import catalog  # noqa: E402
import ec2  # noqa: E402
import elb  # noqa: E402
import elsewhere  # noqa: E402
import evidence  # noqa: E402
import faults  # noqa: E402
import forms  # noqa: E402
import instances  # noqa: E402
import machines  # noqa: E402
import metadata  # noqa: E402
import model  # noqa: E402
import policy  # noqa: E402
import question  # noqa: E402
import refusals  # noqa: E402
import server  # noqa: E402
import services  # noqa: E402
import signature  # noqa: E402
import volumes  # noqa: E402
import wire  # noqa: E402
from account import KEYS, SETTINGS  # noqa: E402
from world import World  # noqa: E402

VERSIONS = {"2016-11-15": "ec2", "2011-06-15": "sts", "2010-05-08": "iam", "2010-03-31": "sns",
            "2015-12-01": "elasticloadbalancing"}
TARGETS = {"GraniteServiceVersion20100801": "monitoring", "Logs_20140328": "logs", "AmazonSSM": "ssm",
           "ServiceQuotasV20190624": "servicequotas", "AWSFreeTierService": "freetier"}
NAMESPACES = {"sts": "https://sts.amazonaws.com/doc/2011-06-15/", "iam": "https://iam.amazonaws.com/doc/2010-05-08/",
              "sns": "http://sns.amazonaws.com/doc/2010-03-31/",
              "elasticloadbalancing": "http://elasticloadbalancing.amazonaws.com/doc/2015-12-01/"}
UNSIGNED = {"AssumeRoleWithWebIdentity"}
REROUTING = {"RunInstances", "StartInstances", "StopInstances", "TerminateInstances", "AuthorizeSecurityGroupIngress",
             "RevokeSecurityGroupIngress", "AssociateAddress", "DisassociateAddress", "ModifyInstanceAttribute"}
# Services whose actions are the functions of modules; the others are in services.py.
MODULES = {"ec2": (ec2, instances, volumes, attachments, addresses, catalog), "elasticloadbalancing": (elb,)}


class Account(World):
    """The world, and what the requests to it have in common."""

    def __init__(self, options):
        super().__init__(SETTINGS)
        self.keys = dict(KEYS)
        self.faults = faults.Faults(wire.is_change)
        self.models = model.Models(options.models)
        self.policy = policy.Policy(options.policy) if options.policy else None
        self.permissions = set()  # that the calls so far needed
        self.latency_s = options.latency / 1000
        self.calls = []       # (service, action, code)
        self.requests = []    # {"service", "action", "parameters"}
        self.caller = None
        self.machines = machines.Machines(options.machines, options.machine_root) if options.machines else None
        self.balancers = balancer.Balancers(self, bool(self.machines), fails_open=True)
        self.hosts_file, self.hosts = options.hosts, None
        self.alarms_busy_until = 0
        self.evidence = evidence.Evidence(HERE)
        self.late = []        # zones where the next launch fails after its reply

    def zones(self):
        return [self.region + letter for letter in self.settings["zones"]]

    def take_late_failure(self, zone):
        rule = self.faults.take("launch", zone)
        return rule and rule.get("code", "Server.InsufficientInstanceCapacity")

    def handler(self, service, action):
        if service in MODULES:
            for module in MODULES[service]:
                if action[:1].isupper() and hasattr(module, action):
                    return getattr(module, action)
            return None
        return getattr(services, f"{service}_{action}", None)

    @staticmethod
    def actions():
        """All that are simulated: [service, action]."""
        own = [[service, name] for service, modules in MODULES.items() for module in modules
               for name, thing in vars(module).items()
               if name[:1].isupper() and isinstance(thing, types.FunctionType) and thing.__module__ == module.__name__]
        return own + [name.split("_") for name in vars(services) if name.count("_") == 1 and name.split("_")[1][:1].isupper()]

    def zone_of(self, action, parameters):
        if action == "CreateVolume":
            return parameters.get("AvailabilityZone")
        if action != "RunInstances":
            return None
        try:
            return self.kind("subnet")[parameters["NetworkInterface"][0]["SubnetId"]]["zone"]
        except (KeyError, IndexError):
            return None

    def perform(self, service, action, parameters, region, rule):
        handler = self.handler(service, action)
        if not handler:
            raise wire.Failure("InvalidAction", f"The action {action} is not simulated.")
        self.hide_ms = rule.get("ms", 0) if rule and rule["kind"] in ("invisible", "reset_after", "hold") else 0
        self.shown = rule.get("shown", 0) if rule else 0
        if service == "ec2":
            catalog.fill(self)
        if "Volume" in action:
            self.settle_instances()
        if parameters.get("DryRun") == "true":
            raise wire.Failure("DryRunOperation", "Request would have succeeded, but DryRun flag is set.", 412)
        result = handler(self, parameters)
        if wire.is_change(action):
            elb.follow(self)
        if action in REROUTING:
            self.reroute()
        return result

    def settle_instances(self):
        """One that has ended by now lets its volumes go."""
        for instance in self.kind("instance").values():
            if instance["state"] == "shutting-down" or "fate" in instance:
                instances.settle(self, instance)

    def reroute(self):
        if self.machines:
            self.machines.apply_rules(instances.machines(self))


class Handler(server.Handler):
    account = None

    # ---- Replies ----

    def reply(self, status, body, content_type="text/xml", headers=()):
        super().reply(status, body, content_type, headers, self.account.now())

    def fail(self, failure, service, protocol, request_id):
        headers = [("x-amzn-RequestId", request_id)]
        if protocol == "json":
            if service == "monitoring":
                kind = "Sender" if failure.status < 500 else "Receiver"
                headers.append(("x-amzn-query-error", f"{failure.code};{kind}"))
            self.reply(failure.status, wire.json_error(failure), "application/x-amz-json-1.1", headers)
        elif service == "ec2":
            self.reply(failure.status, wire.ec2_error(failure, request_id), headers=headers)
        else:
            self.reply(failure.status, wire.query_error(failure, request_id, NAMESPACES.get(service, "")), headers=headers)

    def succeed(self, result, service, action, protocol, request_id):
        headers = [("x-amzn-RequestId", request_id)]
        if protocol == "json":
            self.reply(200, wire.json_reply(result), "application/x-amz-json-1.1", headers)
        elif service == "ec2":
            self.reply(200, wire.ec2_reply(action, result, request_id), headers=headers)
        else:
            self.reply(200, wire.query_reply(action, result, request_id, NAMESPACES[service]), headers=headers)

    # ---- Calls ----

    def read_call(self, body, headers):
        """(service, action, parameters, protocol)"""
        target = headers.get("x-amz-target")
        if target:
            prefix, _, action = target.partition(".")
            try:
                return TARGETS[prefix], action, json.loads(body or b"{}"), "json"
            except (KeyError, ValueError):
                raise wire.Failure("UnknownOperationException", f"{target} is not known") from None
        parameters = wire.parse_form(body.decode())
        action, version = parameters.pop("Action", None), parameters.pop("Version", None)
        if version not in VERSIONS:
            raise wire.Failure("InvalidAction", f"version {version} is not simulated")
        return VERSIONS[version], action, parameters, "ec2" if VERSIONS[version] == "ec2" else "query"

    def do_POST(self):
        account = self.account
        body = self.read_body()
        path, _, query = self.path.partition("?")
        if path == "/simulator/ask":
            self.reply(*question.answer(body, self.look), "text/plain")
            return
        self.due = time.monotonic() + account.latency_s
        if elsewhere.answer(self, "POST", path, query, body):
            return
        headers = {name.lower(): value for name, value in self.headers.items()}
        service = action = None
        protocol = "query"
        with account.lock:
            request_id = account.new_id("request")
        try:
            service, action, parameters, protocol = self.read_call(body, headers)
            result = self.call(service, action, parameters, protocol, path, query, headers, body)
            code = "ok"
        except wire.Failure as failure:
            code, result = "refused" if isinstance(failure, refusals.Refusal) else failure.code, failure
        except faults.Reset as reset:
            account.calls.append((service, action, "reset"))
            if isinstance(reset, faults.Hold):
                self.await_hang_up(account.faults)
            self.hang_up()
            return
        account.calls.append((service, action, code))
        if isinstance(result, wire.Failure):
            self.fail(result, service, protocol, request_id)
        else:
            self.succeed(result, service, action, protocol, request_id)

    def call(self, service, action, parameters, protocol, path, query, headers, body):
        account = self.account
        with account.lock:
            region = "us-east-1"
            if action not in UNSIGNED:
                account.caller, region, signed_for = signature.check(account, "POST", path, query, headers, body)
                if signed_for != service:
                    raise wire.Failure("SignatureDoesNotMatch", f"signed for {signed_for}, not {service}", 403)
            if region in account.settings["disabled_regions"]:
                raise wire.Failure("AuthFailure" if service == "ec2" else "InvalidClientTokenId",
                                   "The security token included in the request is invalid.", 403)
            if service in ("iam", "freetier") and region != "us-east-1":
                raise wire.Failure("SignatureDoesNotMatch", "Credential should be scoped to us-east-1", 403)
            account.region = "global" if service == "iam" else region
            account.evidence.check(headers.get("user-agent"), f"{service} {action}", forms.of(parameters))
            account.models.check(service, action, parameters, protocol)
            account.requests.append({"service": service, "action": action, "parameters": parameters})
            if account.policy:
                account.permissions |= account.policy.check(account, service, action, parameters)
            rule = account.faults.take(action, account.zone_of(action, parameters))
        if rule and rule["kind"] == "slow":
            time.sleep(rule["ms"] / 1000)
        if rule and rule["kind"] == "reset_before":
            raise faults.Reset
        if rule and rule["kind"] == "refuse":
            refusals.refuse(rule, service, action)
        if rule:
            wire.raise_error(rule)
        try:
            with account.lock:
                account.region = "global" if service == "iam" else region
                return account.perform(service, action, parameters, region, rule)
        finally:
            if rule and rule["kind"] in ("reset_after", "hold"):
                raise faults.Hold if rule["kind"] == "hold" else faults.Reset

    # ---- Steering, and what is no POST ----

    def do_GET(self):
        path, _, query = self.path.partition("?")
        if path.startswith("/simulator/"):
            self.steer(path.rpartition("/")[2])
        elif not elsewhere.answer(self, "GET", path, query, b""):
            self.reply(404, "not found", "text/plain")

    def do_PUT(self):
        path = self.path.partition("?")[0]
        body = self.read_body()
        if not path.startswith("/simulator/"):
            if not elsewhere.answer(self, "PUT", path, "", body):
                self.reply(404, "not found", "text/plain")
            return
        given, account = json.loads(body), self.account
        with account.lock:
            if path.endswith("/faults"):
                account.faults.set(given)
            elif path.endswith("/settings"):
                unknown = set(given) - set(account.settings) - {"latency"}
                if unknown:
                    self.reply(400, f"unknown settings: {unknown}", "text/plain")
                    return
                account.latency_s = given.pop("latency", account.latency_s * 1000) / 1000
                account.settings.update(given)
            elif path.endswith("/console"):
                account.region = "us-west-2"
                self.reply(200, json.dumps(account.perform(*given, account.region, None)), "application/json")
                return
            elif path.endswith("/terminate"):  # by somebody else
                account.region = "us-west-2"
                instances.TerminateInstances(account, {"InstanceId": given})
            elif path.endswith("/detach"):  # by somebody else
                account.region = "us-west-2"
                volumes.detach_by_hand(account, given)
            elif path.endswith(("/disassociate", "/release")):  # by somebody else
                account.region = "us-west-2"
                addresses.take_by_hand(account, given, path.endswith("/release"))
                account.reroute()
            elif path.endswith("/profile"):  # of the user's own
                self.add_profile(given)
            elif path.endswith("/deregister"):  # by somebody else
                account.region = "us-west-2"
                next(iter(account.kind("targetGroup").values()))["targets"].pop(given)
            elif path.endswith("/stranger"):
                self.set_stranger(given)
            elif path.endswith("/metrics"):
                account.metrics += [(space, name, (("InstanceId", instance),), account.now() - ago, value)
                                    for space, name, instance, ago, value in given]
            elif path.endswith("/policy"):
                account.policy.statements = given["Statement"]
            elif path.endswith("/logs"):
                self.add_logs(given)
            elif path.endswith("/untag"):  # ids: somebody takes the marks off
                for thing in [things[one] for things in account.objects.values() for one in given if one in things]:
                    thing["tags"].clear()
        self.reply(200, "", "text/plain")

    def set_stranger(self, given):
        """Something that somebody else has made."""
        account, vpc, group = self.account, given.get("vpc"), given.get("group")
        account.region = "us-west-2"
        if "subnet" in given:
            account.add("networkInterface", "eni", subnet=given["subnet"], vpc=vpc,
                        address=given.get("address", "10.0.0.99"), groups=[group], public=False,
                        instance=None, until=None, description="AWS Lambda VPC ENI-stranger", others=given.get("others", []),
                        prefixes=given.get("prefixes", []))
        elif vpc:
            rules = [["tcp", "22", "22", group]] if group else []
            account.add("securityGroup", "sg", vpc=vpc, name="stranger", description="of somebody else's", rules=rules)
        for kind, mark in (("securityGroup", ("name", "stranger")), ("networkInterface", ("instance", None))):
            for thing in [] if given else list(account.kind(kind).values()):
                if thing[mark[0]] == mark[1]:
                    del account.kind(kind)[thing["id"]]

    def add_profile(self, name):
        self.account.region = "global"
        if name is None:
            self.account.kind("role").clear()
            self.account.kind("instanceProfile").clear()
            return
        services.iam_CreateRole(self.account, {"RoleName": name, "AssumeRolePolicyDocument": "{}"})
        services.iam_CreateInstanceProfile(self.account, {"InstanceProfileName": name})
        services.iam_AddRoleToInstanceProfile(self.account, {"InstanceProfileName": name, "RoleName": name})

    def add_logs(self, given):
        self.account.region = "us-west-2"
        for group, stream, ago, text in given:
            services.logs_PutLogEvents(self.account, {
                "logGroupName": group, "logStreamName": stream,
                "logEvents": [{"timestamp": int((self.account.now() - ago) * 1000), "message": text}]})

    def do_DELETE(self):
        with self.account.lock:
            self.account.calls.clear()
            self.account.requests.clear()
            if self.path.endswith("/world"):
                self.account.clear()
        self.reply(200, "", "text/plain")

    def steer(self, what):
        answer = self.look(what)
        if answer is None:
            self.reply(404, "not found", "text/plain")
        else:
            self.reply(200, json.dumps(answer, default=repr), "application/json")

    def look(self, what):
        account = self.account
        with account.lock:
            if what == "calls":
                return [{"service": service, "action": action, "result": code} for service, action, code in account.calls]
            if what == "requests":
                return account.requests
            if what == "permissions":
                return sorted(account.permissions)
            if what == "balancers":
                elb.follow(account)
                return account.balancers.shown()
            if what == "actions":
                return account.actions()
            if what == "state":
                return self.state()
            if what == "world":
                return self.state(True)
            if what == "shown":
                return [machines.read_user_data(thing["data"]) for (_, kind), things in account.objects.items()
                        if kind == "instance" for thing in things.values()
                        if instances.settle(account, thing) != "terminated"]
            return account.faults.held if what == "held" else None

    def state(self, whole=False):
        """What costs something or stands in the way: {kind: [{id, tags, state}]}, without what is on its way out. The whole
        is that with what comes and goes with other things, and what has ended."""
        account, seen = self.account, {}
        for account.region in [region for region, kind in account.objects if kind == "instance"]:
            account.settle_instances()
        for (region, kind), things in account.objects.items():
            account.region = region
            for thing in things.values():
                state = instances.settle(account, thing) if kind == "instance" else thing.get("state")
                state = ec2.nat_state(thing) if kind == "natGateway" else state
                state = volumes.settle(account, thing) if kind == "volume" else state
                own = thing.get("main") or thing.get("ends_with_instance") or (kind == "securityGroup" and thing["name"] == "default")
                left_out = kind == "networkInterface" or own or state in ("terminated", *ec2.NAT_GONE)
                if kind != "image" and (whole or not left_out):
                    seen.setdefault(kind, []).append({**{key: value for key, value in thing.items()
                                                         if key not in ("data", "hidden_parts")},
                                                      "state": state, "region": region})
        return seen


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--port-file", required=True)
    parser.add_argument("--models")
    parser.add_argument("--machines", help="directory of their disks")
    parser.add_argument("--machine-root", help="what they boot; the metadata service is at its address then")
    parser.add_argument("--hosts", help="file for the names of load balancers")
    parser.add_argument("--policy", help="document of IAM: all that the caller may do")
    parser.add_argument("--latency", type=float, default=0, help="milliseconds that each call takes")
    options = parser.parse_args()
    Handler.account = Account(options)
    if options.machine_root:
        metadata.serve(Handler.account)
    server.serve(Handler, options.port_file)


if __name__ == "__main__":
    main()
