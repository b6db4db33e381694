"""What goes over the wire: errors as Azure gives them, and ids of resources, whose case never matters."""

# The errors that a fault plan asks for by name: code, message, HTTP status, seconds to wait.
ERRORS = {"throttle": ("SubscriptionRequestsThrottled", "Number of requests for the subscription has exceeded its "
                       "limit. Please try again after '1' seconds after additional tokens are available.", 429, 1),
          "busy": ("RetryableErrorDueToAnotherOperation", "Operation was canceled due to another operation on this or "
                   "a dependent resource that is in progress. Please try again.", 429, 1),
          "error": ("InternalServerError", "Encountered internal server error. Diagnostic information: simulated.", 500,
                    None),
          "capacity": ("SkuNotAvailable", "The requested VM size is currently not available in the location. Please "
                       "try another size or deploy to a different location or zone.", 409, None),
          "refuse": ("AuthorizationFailed", "The client 'tester' does not have authorization to perform the action "
                     "over the scope, or the scope is invalid. If access was recently granted, please refresh your "
                     "credentials.", 403, None)}
# Calls that change nothing, by the last part of their names.
READING = {"get", "list", "listAll", "checkExistence", "listAtSubscription", "instanceView", "validate",
           "exportTemplate", "query", "retrieveBootDiagnosticsData"}


class Failure(Exception):
    """An error as Azure gives it, at once or as the end of an operation."""

    def __init__(self, code, message, status=400, details=(), target=None, retry_s=None):
        super().__init__(message)
        self.code, self.message, self.status = code, message, status
        self.details, self.target, self.retry_s = list(details), target, retry_s

    def error(self):
        error = {"code": self.code, "message": self.message}
        if self.target:
            error["target"] = self.target
        if self.details:
            error["details"] = self.details
        return error

    def headers(self):
        return [] if self.retry_s is None else [("Retry-After", str(self.retry_s))]


def is_change(action):
    return action.rpartition(".")[2] not in READING


def raise_error(rule):
    """The error that a rule of a fault plan stands for, if it stands for one."""
    if rule["kind"] == "raise":
        raise rule["failure"]
    if rule["kind"] in ERRORS:
        code, message, status, retry_s = ERRORS[rule["kind"]]
        raise Failure(rule.get("code", code), rule.get("message", message), rule.get("status", status),
                      retry_s=rule.get("retry_s", retry_s))


def not_found(target):
    """target: the part of a request that names the resource"""
    return Failure("ResourceNotFound", f"The Resource '{target.type}/{target.name}' under resource group "
                   f"'{target.group}' was not found. For more details please go to "
                   "https://aka.ms/ARMResourceNotFoundFix",
                   404)


def invalid(member, value, message, code="InvalidParameter"):
    return Failure(code, f"The value '{value}' of parameter '{member}' is not allowed. {message}", 400, target=member)


def last(identity):
    return (identity or "").rpartition("/")[2]


def is_same(one, other):
    return (one or "").lower() == (other or "").lower()


def without_own(value):
    """Members whose names begin with "_" are the simulator's own."""
    if isinstance(value, dict):
        return {key: without_own(inner) for key, inner in value.items() if key[:1] != "_"}
    return [without_own(inner) for inner in value] if isinstance(value, list) else value
