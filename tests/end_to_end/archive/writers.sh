#!/bin/sh
# writers.sh - who may write an archive
. "${srcdir:-.}/tests/env.sh"
PYTHONPATH=$srcdir/node python3 -B - <<'END'
from archiver.writers import claim
from postgresql.server import Failure


def node(name, **more):
    return {"writer": f"{name}-node", "deployment_id": name, "name": "shop", "topology": "standalone", "every_s": 20,
            "keep_s": 86400, **more}


def refusal(catalog, settings):
    try:
        claim(catalog, settings)
    except Failure as failure:
        return str(failure)
    return ""


first = claim({}, node("original")) | {"seen": 1, "is_stopped": True}
copy = node("copy", origin={"writer": "original-node", "seen": 1})

assert claim(first, copy)["generation"] == 2
assert "update copy --take-over-archive" in refusal(first, copy | {"stays_copy": True})
assert "this deployment is a copy" in refusal(first, copy | {"name": "other"})
assert "this deployment is a copy" in refusal(first | {"seen": 2}, copy)
assert "belongs to original" in refusal(first, node("stranger", takeover="a"))

second = claim(first | {"seen": 2, "is_stopped": False}, copy | {"name": "other", "takeover": "b"})
assert "update original --take-over-archive" in refusal(second, node("original"))

third = claim(second, node("original", writer="new-node", takeover="c"))
assert (third["generation"], third["deployment_id"]) == (3, "original")
assert "no longer writes to the archive" in refusal(third, copy | {"takeover": "b"})
assert "no longer writes to the archive" in refusal(third, node("original"))

# A request of the present writer is used up too.
needless = node("original", takeover="d")
assert "no longer writes to the archive" in refusal(claim(claim(first, needless), copy), needless)
END
