"""Databases with their owners and extensions, and the roles' passwords.

A role whose password memories sets has a comment that begins with MARK, and goes on with the password's digest. So a
password is set once, and one that a person sets by ALTER ROLE lasts until the next rotation.
"""
import hashlib
import json

from .loader import RETURN_EXTENSIONS
from .server import Failure, Server, Settings, identifier, literal

MARK = "memories "
OWN_ROLES = "postgres", "replicator", "app"
MARKED = f"(starts_with(shobj_description(oid, 'pg_authid'), '{MARK}') OR rolname IN {OWN_ROLES})"
# The owners of users' databases. pg_hba.conf keeps them out of the database app.
USERS = "memories_users"
# Each dump of a database with PostGIS writes to these.
GIVE_EXTENSIONS = RETURN_EXTENSIONS.decode() + r"""
SELECT format('GRANT ALL ON SEQUENCE %s TO pg_database_owner', c.oid::regclass) FROM pg_extension, pg_class c
    WHERE c.oid = ANY(extconfig) AND relkind = 'S' AND extname ~ '^(postgis|address_standardizer)'
UNION SELECT format('GRANT SELECT, INSERT ON %s TO pg_database_owner', c.oid::regclass) FROM pg_extension, pg_class c
    WHERE c.oid = ANY(extconfig) AND relkind = 'r' AND extname ~ '^(postgis|address_standardizer)' \gexec
"""


def icu_locale(server: Server) -> str:
    """ICU has all locales on every node, unlike the C library. "": C.UTF-8."""
    name = str(server.settings.get("locale", "C")).partition(".")[0].replace("_", "-")
    if name != "C" and server.version() < 15:
        raise Failure("config.postgres.locale needs PostgreSQL 15 or later")
    return "" if name == "C" else name


def create_database(server: Server, name: str, owner: str) -> None:
    locale = icu_locale(server) and f"LOCALE_PROVIDER icu ICU_LOCALE {literal(icu_locale(server))}"
    server.query(f"CREATE DATABASE {identifier(name)} OWNER {identifier(owner)} TEMPLATE template0 {locale};"
                 + f"REVOKE ALL ON DATABASE {identifier(name)} FROM PUBLIC" * (owner != "app"))


def owner_of(server: Server, database: str) -> str:
    return server.query(f"SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = {literal(database)}")


def create_extensions(server: Server, database: str, names: list[str]) -> None:
    """pg_cron can be in one database only."""
    home_of_cron = server.settings.get("parameters", {}).get("cron.database_name", "postgres")
    names = [name for name in names if (database == home_of_cron if name == "pg_cron" else database != "postgres")]
    statements = "".join(f"CREATE EXTENSION IF NOT EXISTS {identifier(name)} CASCADE;" for name in names)
    server.query(f"SET search_path = public; {statements} SET search_path = ''; {GIVE_EXTENSIONS}", database)


def extend_all(server: Server, names: list[str]) -> dict[str, str]:
    """Returns the problems by database. One that is created later gets them from template1."""
    problems = {}
    for database in server.databases() if names else []:
        try:
            create_extensions(server, database, names)
        except Failure as failure:
            problems[database] = f"config.postgres.extensions: {failure}"
    return problems


# ---- Roles ----

def mark_of(password: str) -> str:
    return MARK + hashlib.sha256(password.encode()).hexdigest()[:16] * bool(password)


def set_password(server: Server, role: str, password: str) -> None:
    """With "" it has none."""
    server.query(f"BEGIN; ALTER ROLE {identifier(role)} PASSWORD {literal(password) if password else 'NULL'};"
                 f"COMMENT ON ROLE {identifier(role)} IS '{mark_of(password)}'; COMMIT")


def forget_passwords(server: Server) -> None:
    """Those of a dump may have leaked since, or be another deployment's."""
    server.query(f"UPDATE pg_authid SET rolpassword = NULL WHERE {MARKED}")


def create_stand_in(server: Server, name: str, role: str) -> None:
    """A second way to log in as the role, which can have only one password."""
    server.query(f"BEGIN; CREATE ROLE {identifier(name)} LOGIN IN ROLE {identifier(role)};"
                 f"INSERT INTO pg_db_role_setting SELECT setdatabase, {literal(identifier(name))}::regrole, setconfig "
                 f"FROM pg_db_role_setting WHERE setrole = {literal(identifier(role))}::regrole;"
                 f"ALTER ROLE {identifier(name)} SET role = {literal(role)};"
                 f"COMMENT ON ROLE {identifier(name)} IS '{MARK}'; COMMIT")


def drop_stand_in(server: Server, name: str, role: str) -> None:
    if server.query(f"SELECT to_regrole({literal(identifier(name))})"):
        for database in server.databases(f"oid IN (SELECT dbid FROM pg_shdepend "
                                         f"WHERE refobjid = {literal(identifier(name))}::regrole)"):
            server.query(f"REASSIGN OWNED BY {identifier(name)} TO {identifier(role)};"
                         f"DROP OWNED BY {identifier(name)}", database)
        server.query(f"DROP ROLE {identifier(name)}")


def create_login(server: Server, name: str, is_known: bool) -> None:
    """A user's role with the database of the same name, or its stand-in, ROLE.GENERATION."""
    role, is_stand_in, _ = name.partition(".")
    owner = owner_of(server, role)
    if owner not in ("", role):
        raise Failure(f"the database {role} belongs to the role {owner}")
    if is_stand_in and not is_known:
        create_stand_in(server, name, role)
    elif not is_known:
        server.query(f"SELECT 'CREATE ROLE {USERS}' WHERE to_regrole('{USERS}') IS NULL \\gexec\n"
                     f"BEGIN; CREATE ROLE {identifier(name)} LOGIN CREATEDB IN ROLE {USERS};"
                     f"COMMENT ON ROLE {identifier(name)} IS '{MARK}'; COMMIT")
    if not owner:
        create_database(server, role, role)


def marks_of_roles(server: Server) -> Settings:
    return dict(json.loads(server.query(
        f"SELECT json_object_agg(rolname, CASE WHEN rolpassword IS NULL THEN '{MARK}' "
        f"ELSE shobj_description(oid, 'pg_authid') END) FROM pg_authid WHERE {MARKED}")))


def end_sessions(server: Server, role: str) -> None:
    """Also those of roles that have been dropped."""
    server.query("SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_activity WHERE client_addr IS NOT NULL "
                 f"AND usesysid IS NOT NULL AND coalesce(usename = {literal(role)}, true)")


def close_databases(server: Server) -> None:
    """Those that users have created are open to all, like any new one."""
    server.query("SELECT format('REVOKE ALL ON DATABASE %I FROM PUBLIC', datname) FROM pg_database, pg_auth_members "
                 f"WHERE datacl IS NULL AND datdba = member AND roleid = to_regrole('{USERS}') \\gexec")


def set_logins(server: Server, passwords: Settings) -> dict[str, str]:
    """Lets these roles in, and no other that it has let in before. Returns the problems by role."""
    marks, problems = marks_of_roles(server), {}
    for name in {**passwords, **marks}:
        password, (role, _, generation) = passwords.get(name, ""), name.partition(".")
        try:
            if marks.get(name) != mark_of(password) and generation != "import":
                if password and name not in OWN_ROLES:
                    create_login(server, name, name in marks)
                set_password(server, name, password)
                if marks.get(name):
                    end_sessions(server, name)
            if generation.isdigit() and not password:
                drop_stand_in(server, name, role)
        except Failure as failure:
            problems[name] = str(failure)
    return problems
