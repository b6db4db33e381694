"""What a request asks for: the resource or collection that its path names, and what is done with it.

An action is called by the last type in the path and by what is done: virtualMachines.createOrUpdate,
virtualMachines.list, virtualMachines.start.
"""

import urllib.parse

import wire

# Names as they are written, whatever a request makes of them; those of kinds.py are added.
NAMES = {name.lower(): name for name in (
    "subscriptions", "resourceGroups", "resources", "providers", "locations", "operations", "operationResults",
    "usages", "skus", "versions", "offers", "publishers", "artifactTypes", "vmSizes", "instanceView", "metrics", "tags",
    "validate", "exportTemplate", "register", "powerOff", "deallocate", "start", "restart", "subnets",
    "backendAddressPools", "retrieveBootDiagnosticsData")}
# GET of these is no list.
VIEWS = ("instanceView",)


def proper(word):
    return NAMES.get(word.lower(), word)


VERBS = {"PUT": "createOrUpdate", "PATCH": "update", "HEAD": "checkExistence"}


class Target:
    """A resource, or a collection of them, by its id."""

    def __init__(self, path):
        words = [word for word in path.split("/") if word]
        if [word.lower() for word in words[2:5:2]] == ["resourcegroups", "deployments"]:
            words[4:4] = ["providers", "Microsoft.Resources"]  # it may be left out there
        lowered = [word.lower() for word in words]
        self.subscription = words[1] if lowered[:1] == ["subscriptions"] and len(words) > 1 else None
        self.group = words[3] if lowered[2:3] == ["resourcegroups"] and len(words) > 3 else None
        at = max((index for index, word in enumerate(lowered) if word == "providers"), default=None)
        if at is None:
            self.namespace, pairs = "Microsoft.Resources", words if len(words) < 3 else words[2:]
            self.scope = "/" + "/".join(words[:2]) if len(words) > 2 else ""
        else:
            self.namespace, pairs = (words[at + 1] if len(words) > at + 1 else None), words[at + 2:]
            self.scope = "/" + "/".join(words[:at]) if at else ""
        self.types, self.names = [proper(word) for word in pairs[::2]], pairs[1::2]
        self.type = "/".join([self.namespace or "", *self.types])
        self.name = self.names[-1] if self.names else None
        self.is_one = bool(pairs) and len(pairs) % 2 == 0
        # Of a resource group it is /subscriptions/S/resourceGroups/G, whatever the case it was asked for in.
        self.id = "/" + "/".join(proper(word) if word.lower() == "resourcegroups" else word for word in words)

    @property
    def key(self):
        return self.id.lower()

    def parent(self):
        """Of a resource within another one: the other."""
        return Target(self.id.rsplit("/", 2)[0])


class Call(Target):
    def __init__(self, method, url):
        path, _, query = url.partition("?")
        super().__init__(urllib.parse.unquote(path))
        self.method, self.path = method, urllib.parse.unquote(path)
        self.query = dict(urllib.parse.parse_qsl(query, keep_blank_values=True))
        self.version = self.query.get("api-version")
        self.headers, self.body, self.rule = {}, {}, None
        self.is_of_logs = self.path.startswith("/logs/")  # a service of its own: Log Analytics
        self.action = self._action()

    def parent_of_action(self):
        """The resource that something is done with, or that is looked at."""
        return Target(self.id.rpartition("/")[0])

    def _action(self):
        if not self.types:  # of a resource provider itself
            return "providers." + ("get" if self.namespace else "list")
        last = self.types[-1]
        if self.method == "POST" and last == "metrics":
            return "metrics.listAtSubscription"
        if self.method == "POST" and not self.is_one:
            return f"{self.types[-2] if len(self.types) > 1 else 'providers'}.{last}"
        if last in VIEWS:
            return f"{self.types[-2]}.{last}"
        verb = "list" if self.method == "GET" and not self.is_one else VERBS.get(self.method, self.method.lower())
        if (last, verb) == ("virtualMachines", "list") and not self.group:
            verb = "listAll"
        if "deployments" in self.types[:-1] and last == "operations":
            last = "deploymentOperations"
        return f"{'images' if last == 'versions' else last}.{verb}"


def refer(identity, member):
    """The resource that a member of a request names."""
    target = Target(identity or "")
    if not target.is_one or not target.subscription:
        raise wire.Failure("LinkedInvalidPropertyId", f"Property id '{identity}' at path '{member}' is invalid. Expect "
                           "fully qualified resource Id that start with '/subscriptions/{subscriptionId}' or "
                           "'/providers/{resourceProviderNamespace}/'.", 400)
    return target
