"""replay.py REPORT SIMULATED - replays the report of a trial, and compares it with one that was made on the simulator.

replay.sh runs it. It ends with 1 if the provider fails on a reply or comes to another result than in the trial, and
with 2 if a report can't be read.
"""

import json
import os
import re
import sys
import tempfile

import host as hosts
import recorded
import report as reports
import rows
import shapes

# The core tries again after these.
PASSING = ("throttled", "transient", "timeout")


def enter_account(report, home):
    """Replaces the environment, so that the provider finds the report's account, and none of the user's credentials."""
    def first(pattern):
        match = re.search(pattern, json.dumps([report["slots"], report["calls"]]))
        return match[1] if match else ""

    project, region = first(r' /compute/v1/projects/(?!ubuntu-os-cloud)([^/"]+)'), first(r'"region": "([\w-]+)"')
    subscription, plugins = first(r"/subscriptions/([\w-]+)"), os.environ.get("MEMORIES_PLUGIN_PATH", "")
    os.environ.clear()
    os.environ.update(
        HOME=home, PATH=home, MEMORIES_PLUGIN_PATH=plugins, MEMORIES_ADDRESS_URL=recorded.URL + "/address",
        AWS_ACCESS_KEY_ID="replayed", AWS_SECRET_ACCESS_KEY="replayed", AWS_ENDPOINT_URL=recorded.URL,
        AWS_REGION=region, AWS_EC2_METADATA_DISABLED="true", NO_GCE_CHECK="true", ARM_USE_MSI="false",
        GOOGLE_OAUTH_ACCESS_TOKEN="replayed", CLOUDSDK_CORE_PROJECT=project, CLOUDSDK_COMPUTE_REGION=region,
        AZURE_SUBSCRIPTION_ID=subscription, AZURE_TENANT_ID=subscription, AZURE_CLIENT_ID=subscription,
        AZURE_CLIENT_SECRET="replayed", AZURE_DEFAULTS_LOCATION=region, AZURE_AUTHORITY_HOST=recorded.URL,
        ARM_ENDPOINT=recorded.URL, AZURE_LOG_ANALYTICS_ENDPOINT=recorded.URL)


def findings_of(slot, outcomes, cloud):
    request = slot.get("request")
    is_batch = isinstance(request, list)
    names = hosts.OUTCOMES if is_batch else {**hosts.OUTCOMES, 0: "ok"}
    for index, (outcome, message) in enumerate(outcomes):
        former = outcome if "code" not in slot else slot["answers"][index] if is_batch else slot["code"]
        if outcome == former and (outcome >= 0 or names[outcome] in PASSING):
            continue
        subject = f"{slot['slot']} {request[index]['key']}" if is_batch else slot["slot"]
        then = "as in the trial" if outcome == former else f"in the trial {names[former]}"
        yield (f"slot {slot['index']}, calls {cloud.used}: {subject}: {names[outcome]}, {then}" +
               "".join(f"; {text}" for text in (message, *(f"not recorded: {one}" for one in cloud.missing)) if text))


def replay(report, cloud, home):
    """Calls the provider's slots as the core did, and yields what goes wrong."""
    enter_account(report, home)
    host, instances = hosts.Host(report["provider"], cloud), {}
    for slot in report["slots"]:
        cloud.begin(slot)
        request = cloud.translate(slot.get("request"))
        if slot["slot"] == "open":
            (request.get("config") or {}).pop("profile", None)
            instances[slot["index"]], outcome = host.open({**request, "state_dir": home})
            yield from findings_of(slot, [outcome], cloud)
        elif instances.get(slot["opened_by"]):
            yield from findings_of(slot, host.call(slot["slot"], instances[slot["opened_by"]], request), cloud)


def tell(lines):
    """Returns their number. A stranger's report must not steer the terminal."""
    count = 0
    for count, line in enumerate(lines, 1):
        print("".join(letter if letter.isprintable() else " " for letter in line), flush=True)
    return count


def main(paths):
    try:
        report, simulated = map(reports.load, paths)
        if report["provider"] != simulated["provider"]:
            raise ValueError("the two reports are of different providers")
    except (OSError, ValueError) as error:
        print(f"replay: {error}", file=sys.stderr)
        return 2
    print("# The provider on the recorded replies")
    cloud = recorded.Cloud(report)
    with tempfile.TemporaryDirectory() as home:
        findings = tell(replay(report, cloud, home))
    calls = sum(call.get("omitted") != "credentials" for call in report["calls"]) + report["calls_omitted"]
    print(f"{len(cloud.fed)} of {calls} replies fed, findings: {findings}")
    print("\n# Shapes of replies")
    tell(shapes.lines(report, simulated))
    print("\n# Rows of evidence.toml")
    tell(rows.lines(report))
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
