"""loader.py DUMP - turns the compressed output of pg_dumpall into a script for psql that trusts no owner of an object.

To create or fill a table runs its owner's code, such as the functions in its constraints. That code could undo a
SET ROLE, so each entry of the dump is loaded in a session that has logged in as its owner. The server must let all
roles in without a password.

A restore lays this file beside the dump, since a cloud's user data have no space for it.
"""
import gzip
import re
import signal
import sys
from typing import NamedTuple, Optional

CHUNK_BYTES = 1 << 18
HEADING = re.compile(rb"-- (?:\w+ for )?Name: .*; Schema: (.*); Owner: (.*?)(?:; Tablespace: .*)?\n")
SETTING = re.compile(rb"SET (\w+) = .*;\n")
# PostgreSQL takes a parameter with a dot for the superuser's until the session has loaded its extension.
ROUTINE_SETTING = re.compile(rb'    SET "(\w+\.[\w.]+)" TO ')
# pg_dump doubles the quotes within a text, and never escapes them by a backslash.
OPENING = re.compile(rb"""['"]|\$[A-Z_]*\$|--""")
# These entries evaluate no code of their owner, and many of them need the superuser.
PASSIVE = re.compile(rb"(DEFAULT )?ACL|BLOB.*|COMMENT|DATABASE.*|LARGE OBJECT.*|OPERATOR (CLASS|FAMILY)|"
                     rb"PROCEDURAL LANGUAGE|PUBLICATION.*|SCHEMA|SECURITY LABEL|SERVER|SUBSCRIPTION.*|USER MAPPING")

# A dump grants privileges at its end. Until then a temporary role lends the owner those that its objects need.
LOG_IN = rb"""
SELECT rolname, rolcanlogin, rolconnlimit, rolinherit, datname, datconnlimit FROM pg_authid role, pg_database
    WHERE datname = current_database()
    AND CASE :'owner' WHEN 'pg_database_owner' THEN role.oid = datdba ELSE rolname = :'owner' END \gset
UPDATE pg_authid SET rolcanlogin = true, rolconnlimit = -1, rolinherit = true WHERE rolname = :'rolname';
ALTER DATABASE :"datname" CONNECTION LIMIT -1;
CREATE ROLE memories_restore ROLE :"rolname";
SELECT format('GRANT %s TO memories_restore', privilege) FROM (
    SELECT format('CONNECT ON DATABASE %I', :'datname')
        WHERE NOT has_database_privilege(:'rolname', :'datname', 'CONNECT')
    UNION SELECT format('USAGE ON SCHEMA %I', nspname) FROM pg_namespace
        WHERE nspname !~ '^pg_' AND NOT has_schema_privilege(:'rolname', oid, 'USAGE')
    UNION SELECT format('CREATE ON SCHEMA %I', nspname) FROM pg_namespace
        WHERE nspname = :'schema' AND NOT has_schema_privilege(:'rolname', oid, 'CREATE')
    UNION SELECT format('USAGE ON FOREIGN SERVER %I', srvname) FROM pg_foreign_server WHERE :'need' = 'FOREIGN TABLE'
    UNION SELECT format('REFERENCES ON %s', oid::regclass) FROM pg_class WHERE :'need' = 'FK CONSTRAINT'
        AND relkind IN ('r', 'p') AND NOT has_table_privilege(:'rolname', oid, 'REFERENCES')
        AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
    UNION SELECT format('SET ON PARAMETER %I', name) FROM regexp_split_to_table(:'parameters', ' ') name
        WHERE name <> '' AND current_setting('server_version_num')::int >= 150000
) AS lacking (privilege) \gexec
\connect - :"rolname"
"""
LOG_OUT = rb"""
DROP OWNED BY memories_restore;
DROP ROLE memories_restore;
UPDATE pg_authid SET rolcanlogin = :'rolcanlogin', rolconnlimit = :rolconnlimit, rolinherit = :'rolinherit'
    WHERE rolname = :'rolname';
ALTER DATABASE :"datname" CONNECTION LIMIT :datconnlimit;
"""
# A dump does not tell who owns an extension, and no ALTER changes that. ANALYZE acts as each table's owner.
FINISH_DATABASE = b"""
UPDATE pg_extension SET extowner = datdba FROM pg_database WHERE datname = current_database() AND extname <> 'plpgsql'
    AND extname IN (SELECT name FROM pg_available_extension_versions WHERE installed AND trusted);
ANALYZE;
"""

write = sys.stdout.buffer.write


class Login(NamedTuple):
    owner: bytes
    schema: bytes
    need: bytes  # the type of the entries, if they need further privileges
    parameters: bytes = b""  # those that a function or procedure sets


class Session:
    """What psql has been told."""

    def __init__(self) -> None:
        self.login: Optional[Login] = None  # None: the superuser
        self.settings: dict[bytes, bytes] = {}
        self.key = b""  # of the dump's \restrict, which forbids psql's own commands

    def switch(self, login: Optional[Login]) -> None:
        if login == self.login:
            return
        settings = b"".join(self.settings.values())
        if self.key:
            write(rb"\unrestrict " + self.key)
        if self.login:
            write(b"\\connect - postgres\n" + settings + LOG_OUT)
        if login:
            for name, value in login._asdict().items():
                write(b"\\set %s '%s'\n" % (name.encode(), b"".join(rb"\%03o" % byte for byte in value)))
            write(LOG_IN + settings)
        if self.key:
            write(rb"\restrict " + self.key)
        self.login = login

    def begin_entry(self, heading: bytes, schema: bytes, owner: bytes) -> None:
        """The names of an object and its schema can imitate all fields of a heading but the last, the owner."""
        types = re.findall(rb"; Type: ([^;]*)", heading)
        if types == [b"COMMENT"] and self.login and self.login[:2] == (owner, schema):
            return
        if owner in (b"postgres", b"-", b"") or all(map(PASSIVE.fullmatch, types)):
            self.switch(None)
        else:
            self.switch(Login(owner, schema if heading.count(b"; Schema: ") == 1 else b"",
                              types[0] if types in ([b"FK CONSTRAINT"], [b"FOREIGN TABLE"]) else b""))

    def prepare_for(self, line: bytes) -> None:
        if heading := HEADING.fullmatch(line):
            self.begin_entry(line, *heading.groups())
        elif setting := SETTING.fullmatch(line):
            self.settings[setting[1]] = line
        elif line == b"-- PostgreSQL database dump complete\n":
            self.switch(None)
            self.settings.clear()
            write(FINISH_DATABASE)
        elif line.startswith(b"\\"):
            self.switch(None)
            self.key = line.partition(b" ")[2] if line.startswith(rb"\restrict ") else b""


def read_line(dump: gzip.GzipFile) -> bytes:
    """Up to the next line break that is not within quotes."""
    lines, place = [dump.readline()], 0
    while (opening := OPENING.search(lines[-1], place)) and opening[0] != b"--":
        place = opening.end()
        while (end := lines[-1].find(opening[0], place)) < 0:
            lines.append(dump.readline())
            place = 0
            if not lines[-1]:
                raise EOFError("it ends within quotes")
        place = end + len(opening[0])
    return b"".join(lines)


def copy_rows(dump: gzip.GzipFile) -> None:
    begins_row = True
    while chunk := dump.readline(CHUNK_BYTES):
        write(chunk)
        if begins_row and chunk == b"\\.\n":
            return
        begins_row = chunk.endswith(b"\n")
    raise EOFError("it ends within a table's rows")


def read_routine(dump: gzip.GzipFile, first: bytes, session: Session) -> bytes:
    """Up to the end of its first statement, and so with all its settings."""
    lines = [first]
    while lines[-1] and not lines[-1].endswith(b";\n"):
        lines.append(read_line(dump))
    names = [setting[1] for setting in map(ROUTINE_SETTING.match, lines) if setting]
    session.switch(session.login and session.login._replace(parameters=b" ".join(names)))
    return b"".join(lines)


def convert(dump: gzip.GzipFile) -> None:
    session = Session()
    while line := read_line(dump):
        session.prepare_for(line)
        if line.startswith((b"CREATE FUNCTION ", b"CREATE PROCEDURE ")):
            line = read_routine(dump, line, session)
        if line != b"CREATE ROLE postgres;\n":
            write(line)
        if line.startswith(b"COPY "):
            copy_rows(dump)
    session.switch(None)


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # psql has said why it has ended
    try:
        with gzip.open(sys.argv[1]) as file:
            convert(file)
    except (OSError, EOFError) as error:
        sys.exit(f"the dump can't be read: {error}")
