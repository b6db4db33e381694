"""Who may do what: service accounts (IAM), the project's policy (Cloud Resource Manager), and the services that it uses
(Service Usage)."""

import re
import time

import filters
from project import NUMBER, PROJECT, fingerprint
from wire import Failure

ACCOUNT_MAX = 100
SERVICES = ("cloudresourcemanager", "compute", "iam", "iamcredentials", "logging", "monitoring", "serviceusage")


def _refused(message, status=400):
    return Failure("badRequest", message, status)


def page(project, things, query, member):
    """One page of a list, as the newer APIs give it."""
    most = min(int(query.get("pageSize") or 0) or 100, project.settings["page_max"])
    begin = int(query["pageToken"][5:]) if re.fullmatch(r"page-\d+", query.get("pageToken") or "") else 0
    if query.get("pageToken") and not begin:
        raise _refused("Invalid page token.")
    shown = {member: things[begin:begin + most]} if things[begin:begin + most] else {}
    return {**shown, "nextPageToken": f"page-{begin + most}"} if len(things) > begin + most else shown


# ---- Service accounts ----

def _account(project, name):
    """Known late, and not at once for good: as long as it is not, there is one error or the other."""
    found = [one for one in project.things("serviceAccounts").values() if name in (one["email"], one["uniqueId"])]
    if not found or not project.is_visible(found[0]["id"]):
        raise Failure("notFound", f"Unknown service account: {name}", 404)
    if found[0]["_known_at"] > time.time():
        project.counter += 1
        if project.counter % 2:
            raise Failure("forbidden", "Permission 'iam.serviceAccounts.get' denied on resource (or it may not exist).",
                          403)
        raise Failure("notFound", f"Unknown service account: {name}", 404)
    return found[0]


def serviceAccounts_create(project, call):
    identity, given = call.body.get("accountId", ""), call.body.get("serviceAccount", {})
    if not re.fullmatch(r"[a-z](?:[-a-z0-9]{4,28}[a-z0-9])", identity):
        raise _refused("Invalid account id: 6 to 30 lowercase letters, digits and dashes, the first one a letter.")
    email = f"{identity}@{'.'.join(reversed(PROJECT.split(':')))}.iam.gserviceaccount.com"
    accounts = project.things("serviceAccounts")
    if email in accounts:
        raise Failure("alreadyExists", f"Service account {identity} already exists within project projects/{PROJECT}.",
                      409)
    if len(accounts) >= ACCOUNT_MAX:
        raise Failure("rateLimitExceeded", "Maximum number of service accounts on project reached.", 429)
    number = project.new_number()
    account = {"name": f"projects/{PROJECT}/serviceAccounts/{email}", "projectId": PROJECT, "uniqueId": number,
               "email": email, "oauth2ClientId": number, "etag": fingerprint(number),
               **{key: given[key] for key in ("displayName", "description") if key in given}}
    accounts[email] = {**account, "id": number, "_known_at": project.after("account_ms")}
    project.hide(accounts[email])
    return account


def _shown(account):
    return {key: value for key, value in account.items() if key != "id" and key[0] != "_"}


def serviceAccounts_get(project, call):
    return _shown(_account(project, call.name))


def serviceAccounts_list(project, call):
    known = [_shown(one) for one in project.things("serviceAccounts").values()
             if one["_known_at"] <= time.time() and project.is_visible(one["id"])]
    return page(project, known, call.query, "accounts")


def remove_account(project, account):
    """In the project's policy it stays, under another name."""
    del project.things("serviceAccounts")[account["email"]]
    for binding in project.policy["bindings"]:
        binding["members"] = [f"deleted:{one}?uid={account['uniqueId']}" if one == "serviceAccount:" +
                              account["email"] else one for one in binding["members"]]


def serviceAccounts_delete(project, call):
    remove_account(project, _account(project, call.name))
    return {}


# ---- The project ----

def _check_project(call):
    if call.project not in (PROJECT, NUMBER):
        raise Failure("forbidden", "The caller does not have permission", 403)


def projects_get(_project, call):
    _check_project(call)
    return {"projectId": PROJECT, "projectNumber": NUMBER, "lifecycleState": "ACTIVE", "name": "Tests of memories",
            "createTime": "2020-01-01T00:00:00.000Z"}


def projects_testIamPermissions(project, call):
    _check_project(call)
    asked = call.body.get("permissions", [])
    for one in asked:
        if not re.fullmatch(r"[a-z]+\.[A-Za-z]+\.[A-Za-z]+", one):
            raise _refused(f"Permission {one} is not valid for this resource.")
    held = [one for one in asked if project.role is None or one in project.role]
    return {"permissions": held} if held else {}


def _policy(project):
    return {**project.policy, "etag": fingerprint(project.policy["bindings"])}


def projects_getIamPolicy(project, call):
    """Who does not ask for version 3 is shown no conditions, and roles of other names."""
    _check_project(call)
    policy = _policy(project)
    if call.body.get("options", {}).get("requestedPolicyVersion") == 3:
        return policy
    return {**policy, "version": 1, "bindings": [
        {"role": one["role"] + "_withcond_2b17cc25d2cd9e2c54d8", "members": one["members"]} if "condition" in one
        else one for one in policy["bindings"]]}


def projects_setIamPolicy(project, call):
    _check_project(call)
    given = call.body.get("policy", {})
    if given.get("etag") not in (None, _policy(project)["etag"]):
        raise Failure("aborted", "There were concurrent policy changes. Please retry the whole read-modify-write with "
                      "exponential backoff.", 409)
    if given.get("version") != 3 and any("condition" in one
                                         for one in project.policy["bindings"] + given.get("bindings", [])):
        raise _refused("Specified policy version (1) cannot be less than the existing policy version (3).")
    for binding in given.get("bindings", []):
        if not binding.get("members"):
            raise _refused("Each binding must contain at least one principal.")
        if not re.fullmatch(r"(roles|projects/[^/]+/roles)/[A-Za-z0-9_.]+", binding.get("role", "")):
            raise _refused(f"Role {binding.get('role')} is not supported for this resource.")
        for member in binding.get("members", []):
            kind, _, name = member.partition(":")
            if kind == "serviceAccount" and not project.knows_account(name):
                raise _refused(f"Service account {name} does not exist.")
            if kind not in ("user", "group", "serviceAccount", "domain", "deleted"):
                raise _refused(f"Invalid member {member}.")
    bindings = given.get("bindings", [])
    project.policy = {"version": 3 if any("condition" in one for one in bindings) else 1, "bindings": bindings}
    return _policy(project)


# ---- Services ----

def _service(project, name):
    if name.partition(".")[0] not in SERVICES:
        raise Failure("forbidden", f"Not found or permission denied for service(s): {name}.", 403)
    return {"name": f"projects/{NUMBER}/services/{name}", "parent": f"projects/{NUMBER}", "config": {"name": name},
            "state": "DISABLED" if name in project.settings["disabled"] else "ENABLED"}


def services_get(project, call):
    return _service(project, call.name)


def services_list(project, call):
    shown = [_service(project, name + ".googleapis.com") for name in SERVICES]
    return page(project, filters.choose(shown, call.query.get("filter")), call.query, "services")


def _enable(project, names):
    """What it takes until then is said by nothing but the operation."""
    for name in names:
        _service(project, name)
    operation = {"name": f"operations/acat.p2-{NUMBER}-{project.new_number()}", "done": False}

    def finish():
        project.settings["disabled"] = [name for name in project.settings["disabled"] if name not in names]
        operation.update(done=True,
                         response={"@type": "type.googleapis.com/google.api.serviceusage.v1.EnableServiceResponse"})

    project.things("serviceOperations")[operation["name"]] = operation
    project.later(project.after("operation_ms"), finish)
    return operation


def services_enable(project, call):
    return _enable(project, [call.name])


def services_batchEnable(project, call):
    return _enable(project, call.body.get("serviceIds", []))


def operations_get(project, call):
    operation = project.things("serviceOperations").get("operations/" + call.name)
    if not operation:
        raise Failure("notFound", "The operation was not found.", 404)
    return operation
