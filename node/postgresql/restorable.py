"""Finds what a dump omits, and what would keep it from being restored. It reads the catalogs, and runs no role's code.

PostgreSQL does not record what the text of a function refers to, so its words are compared with the names of objects.
"""
import json
import re
from typing import Iterator

from .server import Failure, Server, Settings

# From this version on, an index is built without its owner's search path.
PATHLESS_VERSION = 17
WARNINGS_MAX = 10
ORDINARY_ROLES = "(SELECT oid FROM pg_roles WHERE NOT rolsuper)"
OF_EXTENSIONS = "(SELECT objid FROM pg_depend WHERE deptype = 'e')"
# loader.py creates the functions of untrusted languages as the superuser.
SUPERUSERS_OBJECTS = f"""
SELECT pg_describe_object(tableoid, oid, 0) AS title FROM (
    SELECT tableoid, oid, typowner FROM pg_type WHERE typtype IN ('b', 'p') AND typinput <> 'array_in'::regproc
    UNION SELECT tableoid, oid, proowner FROM pg_proc
        WHERE (proleakproof OR prosupport <> 0) AND prolang IN (SELECT oid FROM pg_language WHERE lanpltrusted)
        OR oid IN (SELECT aggfnoid FROM pg_aggregate WHERE 'internal'::regtype IN (aggtranstype, aggmtranstype))
) object (tableoid, oid, owner) WHERE owner IN {ORDINARY_ROLES} AND oid NOT IN {OF_EXTENSIONS}
"""
# The indexes and generated columns that call a role's function while the dump is loaded.
EXPRESSIONS = f"""
SELECT pg_describe_object(classid, objid, objsubid) AS title, relkind IN ('i', 'I') AS is_index,
    relowner::int8 AS owner, refobjid::int8 AS function FROM pg_depend
    LEFT JOIN pg_attrdef d ON (d.tableoid, d.oid) = (classid, objid)
    LEFT JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
    JOIN pg_class c ON (c.tableoid, c.oid) = (classid, objid) OR c.oid = adrelid AND attgenerated <> ''
    WHERE refclassid = 'pg_proc'::regclass AND refobjid >= 16384 AND refobjid NOT IN {OF_EXTENSIONS} ORDER BY 1
"""
FUNCTIONS = f"""
SELECT oid::int8, proname AS name, coalesce(pg_get_function_sqlbody(oid), prosrc) AS body,
    CASE WHEN prosecdef THEN proowner::int8 END AS definer, proconfig::text ~ 'search_path=' AS has_path
    FROM pg_proc WHERE oid >= 16384 AND oid NOT IN {OF_EXTENSIONS}
"""
# A dump grants privileges at its end, so until then only the owner's members can read a table.
NAMED_OBJECTS = f"""
SELECT 'table' AS kind, relname AS name, ARRAY(SELECT r.oid::int8 FROM pg_roles r
    WHERE c.oid NOT IN {OF_EXTENSIONS} AND NOT pg_has_role(r.oid, relowner, 'USAGE')) AS denied
    FROM pg_class c WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f')
UNION SELECT 'function', proname, NULL FROM pg_proc GROUP BY proname HAVING min(oid) >= 16384
UNION SELECT 'type', typname, NULL FROM pg_type GROUP BY typname HAVING min(oid) >= 16384
UNION SELECT 'text', dictname, NULL FROM pg_ts_dict WHERE oid >= 16384
UNION SELECT 'text', cfgname, NULL FROM pg_ts_config WHERE oid >= 16384
"""
QUALIFIED = r'((?:\w+|"[^"]+")\s*\.\s*)?(\w+|"[^"]+")'
REFERENCES = {"table": rf"\b(?:FROM|JOIN|TABLE)\s+(?:ONLY\s+)?{QUALIFIED}", "function": rf"{QUALIFIED}\s*\(",
              "type": rf"::\s*{QUALIFIED}", "text": rf"\(\s*'{QUALIFIED}'"}


def references_in(body: str) -> Iterator[tuple[str, bool, str]]:
    """The kind of each, whether it names its schema, and its name."""
    for kind, pattern in REFERENCES.items():
        for schema, name in re.findall(pattern, re.sub("--.*", "", body), re.IGNORECASE):
            yield kind, bool(schema), name[1:-1] if name.startswith('"') else name.lower()


def catalog_rows(server: Server, database: str, *queries: str) -> list[list[Settings]]:
    lists = ", ".join(f"(SELECT coalesce(json_agg(found), '[]') FROM ({query}) found)" for query in queries)
    return list(json.loads(server.query(f"SET jit = off; SELECT json_build_array({lists})", database)))


def needs_of(expression: Settings, functions: list[Settings], objects: list[Settings]) -> dict[str, str]:
    """Follows its calls. Returns the name of an object that needs "trust", and of one that needs the "path"."""
    calls = [(one, expression["owner"], False) for one in functions if one["oid"] == expression["function"]]
    needs = {}
    for function, role, has_path in calls:
        role, has_path = function["definer"] or role, has_path or bool(function["has_path"])
        for kind, is_qualified, name in set(references_in(function["body"])):
            candidates = [one for one in objects if (one["kind"], one["name"]) == (kind, name)]
            if candidates and all(role in (one["denied"] or []) for one in candidates):
                needs["trust"] = name
            if candidates and expression["is_index"] and not is_qualified and not has_path:
                needs["path"] = name
            if kind == "function":
                calls += [(one, role, has_path) for one in functions
                          if one["name"] == name and (one, role, has_path) not in calls]
    return needs


def obstacles_in(server: Server, database: str) -> Iterator[str]:
    where, is_trusted = f"in the database {database!r}", server.settings.get("trust_backups")
    given, expressions = catalog_rows(server, database, SUPERUSERS_OBJECTS, EXPRESSIONS)
    for one in [] if is_trusted else given:
        yield (f"a restore needs postgres.trust_backups: only a superuser can create {one['title']} {where}, and "
               "another role owns it")
    if not expressions:
        return

    functions, objects = catalog_rows(server, database, FUNCTIONS, NAMED_OBJECTS)
    for expression in expressions:
        needs = needs_of(expression, functions, objects)
        if "trust" in needs and not is_trusted:
            yield (f"a restore may need postgres.trust_backups: {expression['title']} {where} reads the table "
                   f"{needs['trust']}, which another role owns")
        if "path" in needs:
            yield (f"a restore into PostgreSQL {PATHLESS_VERSION} or later may fail: {expression['title']} {where} "
                   f"calls a function that names {needs['path']} without its schema; give it SET search_path")


def obstacles(server: Server) -> str:
    """A JSON array of warnings, which are texts, and of entries for the status's `excluded_data`."""
    (closed,) = catalog_rows(server, "postgres",
                             "SELECT datname FROM pg_database WHERE NOT datallowconn AND datname <> 'template0'")
    omitted = [{"name": f"the database {one['datname']!r}", "message": "it has ALLOW_CONNECTIONS false"}
               for one in closed]

    found = []
    if server.version() > server.settings.get("version", server.version()):
        found.append(f"a restore may need postgres.version: {server.version()}, which is the data's current version")
    for database in server.databases():
        try:
            found += dict.fromkeys(obstacles_in(server, database))
        except Failure as failure:
            found.append(f"the requirements for restoring the database {database!r} were not checked: {failure}")

    if len(found) > WARNINGS_MAX:
        found[WARNINGS_MAX:] = [f"the backup has {len(found) - WARNINGS_MAX} more such problems"]
    return json.dumps([*found, *omitted[:WARNINGS_MAX]])
