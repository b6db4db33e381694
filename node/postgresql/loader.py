"""Turns the output of pg_dumpall into a script for psql that trusts no owner of an object.

To create or fill a table runs its owner's code, such as the functions in its constraints. That code could undo a
SET ROLE, so each entry of the dump is loaded in a session that has logged in as its owner. The server must let all
roles in without a password.

A restore also lays this file beside the dump: the launchers of earlier releases run `loader.py DUMP`.
"""
import gzip
import os
import re
import signal
import sys
import tempfile
from typing import Any, Iterable, Iterator, NamedTuple, Optional

CHUNK_BYTES = 1 << 18
HEADING = re.compile(rb"-- (?:\w+ for )?Name: .*; Schema: (.*); Owner: (.*?)(?:; Tablespace: .*)?\n")
SETTING = re.compile(rb"SET (\w+) = .*;\n")
# PostgreSQL takes a parameter with a dot for the superuser's until the session has loaded its extension.
ROUTINE_SETTING = re.compile(rb'^    SET "?(?!search_path )([\w.]+)"? TO ')
# Only a superuser can write a function in these languages, whoever owns it now.
UNTRUSTED_LANGUAGE = re.compile(rb"    LANGUAGE (c|internal|pl(perl|python3|tcl)u)\s")
NAME = rb'''(?:"[^"]*"|[^\s",;()])+'''
PARENTS = re.compile(rb"ALTER (?:TABLE ONLY|INDEX) (%s) ATTACH PARTITION |INHERITS \((%s(?:, %s)*)\)" % ((NAME,) * 3))
TABLE = re.compile(rb"(?:CREATE (?:UNLOGGED )?TABLE|COPY) (%s) " % NAME)
GENERATED_BY_FUNCTION = re.compile(rb' GENERATED ALWAYS AS \(.*\.[\w"]+\(', re.DOTALL)
DUMP_END = b"-- PostgreSQL database dump complete\n"
EMPTY_PATH = b"SELECT pg_catalog.set_config('search_path', '', false);\n"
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
SELECT coalesce(json_object_agg(oid, relowner), '{}') AS lent FROM pg_class
    WHERE oid IN (SELECT to_regclass(name) FROM regexp_split_to_table(:'parents', chr(1)) name WHERE name <> '')
    AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)' \gset
UPDATE pg_class SET relowner = quote_ident(:'rolname')::regrole FROM json_each_text(:'lent') WHERE oid = key::oid;
\connect - :"rolname"
"""
# The functions in an index or a generated column may rely on the search path that their owner usually has.
USUAL_PATH = b"""
SELECT set_config('search_path', 'pg_catalog, ' || coalesce((
    SELECT substr(setting, 13) FROM pg_db_role_setting, unnest(setconfig) setting WHERE setting ~ '^search_path=.'
    AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
    AND setrole IN (0, quote_ident(user)::regrole) ORDER BY setrole DESC, setdatabase DESC LIMIT 1
), '"$user"') || ', public', false);
"""
LOG_OUT = rb"""
UPDATE pg_class SET relowner = value::oid FROM json_each_text(:'lent') WHERE oid = key::oid;
DROP OWNED BY memories_restore;
DROP ROLE memories_restore;
UPDATE pg_authid SET rolcanlogin = :'rolcanlogin', rolconnlimit = :rolconnlimit, rolinherit = :'rolinherit'
    WHERE rolname = :'rolname';
ALTER DATABASE :"datname" CONNECTION LIMIT :datconnlimit;
"""
# To prepare a call loads the function's library. That is the only way for an ordinary role.
LOAD_LIBRARIES = b"""
DO $$ DECLARE query text; BEGIN
    FOR query IN SELECT DISTINCT ON (probin) format('SELECT %s(%s) LIMIT 0', oid::regproc,
            (SELECT string_agg(format('(SELECT NULL::%s)', type::regtype), ', ') FROM unnest(proargtypes) type))
        FROM pg_proc WHERE probin IS NOT NULL AND pronargs > 0 AND provariadic = 0 AND proacl IS NULL AND NOT EXISTS (
            SELECT FROM pg_type WHERE typtype = 'p' AND (oid = prorettype OR oid = ANY(proargtypes)))
    LOOP
        BEGIN EXECUTE query; EXCEPTION WHEN OTHERS THEN END;
    END LOOP;
END $$;
"""
# A row has passed its checks when it was written. One that looks at the time or at other tables may fail now.
SUSPEND_CHECKS = b"""
CREATE SCHEMA memories_restore CREATE TABLE checks (id oid CHECK (true), expression pg_node_tree);
INSERT INTO memories_restore.checks SELECT oid, conbin FROM pg_constraint WHERE contype = 'c';
UPDATE pg_constraint c SET conbin = passed.conbin FROM pg_constraint passed
    WHERE c.contype = 'c' AND passed.conrelid = 'memories_restore.checks'::regclass;
"""
RESUME_CHECKS = b"""
UPDATE pg_constraint SET conbin = expression FROM memories_restore.checks WHERE oid = id;
DROP SCHEMA memories_restore CASCADE;
"""
# A dump does not tell who owns an extension, and no ALTER changes that. But migrations may update or drop theirs.
RETURN_EXTENSIONS = b"""
UPDATE pg_extension SET extowner = datdba FROM pg_database WHERE datname = current_database() AND extname <> 'plpgsql'
    AND extname IN (SELECT name FROM pg_available_extension_versions WHERE installed AND trusted);
"""
# It acts as each table's owner. The data are whole without statistics too.
ANALYZE = b"""
DO $$ DECLARE name regclass; BEGIN
    FOR name IN SELECT oid FROM pg_class WHERE relkind IN ('r', 'm', 'p') AND NOT relispartition AND oid >= 16384 LOOP
        BEGIN EXECUTE format('ANALYZE %s', name);
        EXCEPTION WHEN OTHERS THEN RAISE WARNING '% has no statistics yet: %', name, SQLERRM; END;
        COMMIT;
    END LOOP;
END $$;
"""


class Login(NamedTuple):
    owner: bytes
    schema: bytes
    need: bytes  # the type of the entries, if they need further privileges
    parameters: bytes = b""  # those that a function or procedure sets
    parents: bytes = b""  # the tables or the index of which it makes a part, and which may be another role's


class Session:
    """What psql has been told. The methods return what it has to be told further."""

    def __init__(self, is_trusted: bool) -> None:
        self.is_trusted = is_trusted  # all is loaded as the superuser
        self.login: Optional[Login] = None  # None: the superuser
        self.wanted: Optional[Login] = None  # for the present entry
        self.types: list[bytes] = []  # of the present entry
        self.settings: dict[bytes, bytes] = {}
        self.key = b""  # of the dump's \restrict, which forbids psql's own commands

    def switch(self, login: Optional[Login]) -> bytes:
        if login == self.login or self.is_trusted:
            return b""
        settings = EMPTY_PATH + b"".join(self.settings.values())
        script = b"\\connect - postgres\n" + settings + LOG_OUT if self.login else b""
        if login:
            for name, value in login._asdict().items():
                script += b"\\set %s '%s'\n" % (name.encode(), b"".join(rb"\%03o" % byte for byte in value))
            script += LOG_IN + settings + USUAL_PATH
        self.login = login
        return rb"\unrestrict %s%s\restrict %s" % (self.key, script, self.key) if self.key else script

    def begin_entry(self, heading: bytes, schema: bytes = b"", owner: bytes = b"") -> bytes:
        """The names of an object and its schema can imitate all fields of a heading but the last, the owner."""
        had_rows, self.types = b"TABLE DATA" in self.types, re.findall(rb"; Type: ([^;]*)", heading)
        types = self.types
        if types == [b"COMMENT"] and self.login and self.login[:2] == (owner, schema):
            self.wanted = self.login
        elif owner in (b"postgres", b"-", b"") or all(map(PASSIVE.fullmatch, types)):
            self.wanted = None
        else:
            self.wanted = Login(owner, schema if heading.count(b"; Schema: ") == 1 else b"",
                                types[0] if types in ([b"FK CONSTRAINT"], [b"FOREIGN TABLE"]) else b"")
        if had_rows == (b"TABLE DATA" in types):
            return b""
        return self.switch(None) + (RESUME_CHECKS if had_rows else SUSPEND_CHECKS)

    def note_needs(self, lines: list[bytes]) -> None:
        """Of an entry's statement. They last for the rest of the entry."""
        if self.wanted and lines[0].startswith((b"CREATE FUNCTION ", b"CREATE PROCEDURE ")):
            names = [setting[1] for setting in map(ROUTINE_SETTING.match, lines) if setting]
            is_superusers = lines[1:] and UNTRUSTED_LANGUAGE.match(lines[1])
            self.wanted = None if is_superusers else self.wanted._replace(parameters=b" ".join(names))
        elif self.wanted and (found := next(filter(None, map(PARENTS.match, lines)), None)):
            self.wanted = self.wanted._replace(parents=b"\1".join(re.findall(NAME, found[1] or found[2])))

    def translate(self, lines: list[bytes]) -> bytes:
        text = b"".join(lines)
        if heading := HEADING.fullmatch(text):
            return self.begin_entry(text, *heading.groups())
        if text == DUMP_END:
            script = self.begin_entry(text) + self.switch(None) + RETURN_EXTENSIONS + ANALYZE
            self.settings.clear()
            return script
        if text.startswith(b"\\"):
            script, self.wanted = self.switch(None), None
            self.key = text.partition(b" ")[2] if text.startswith(rb"\restrict ") else b""
            return script + text + EMPTY_PATH
        if setting := SETTING.fullmatch(text):
            self.settings[setting[1]] = text
            return text
        if text.startswith((b"--", b"\n", b"CREATE ROLE postgres;")):
            return b""
        self.note_needs(lines)
        return self.switch(self.wanted) + forgiving(text, self.types) + USUAL_PATH * (
            self.is_trusted and text == EMPTY_PATH)


def forgiving(statement: bytes, types: list[bytes]) -> bytes:
    """A view's query may fail with today's rows, and rows that were written with triggers off may lack their parent."""
    if statement.startswith((b"CREATE FUNCTION ", b"CREATE PROCEDURE ")) and b'\n    SET "' in statement:
        return LOAD_LIBRARIES + statement
    if statement.startswith(b"REFRESH MATERIALIZED VIEW "):
        handler = b"OTHERS THEN RAISE WARNING 'a materialized view is left to be refreshed: %', SQLERRM;"
    elif types == [b"FK CONSTRAINT"] and statement.startswith(b"ALTER TABLE "):
        handler = b"foreign_key_violation THEN RAISE WARNING 'a foreign key is NOT VALID: %', SQLERRM; "
        handler += statement[:-2] + b" NOT VALID;"
    else:
        return statement
    quote = b"$x%s$" % os.urandom(8).hex().encode()
    return b"DO %s BEGIN %s EXCEPTION WHEN %s END %s;\n" % (quote, statement, handler, quote)


def read_line(dump: Any) -> bytes:
    """Up to the next line break that is not within quotes."""
    lines, place = [dump.readline()], 0
    while (opening := OPENING.search(lines[-1], place)) and opening[0] != b"--":
        place = opening.end()
        while (end := lines[-1].find(opening[0], place)) < 0:
            lines.append(dump.readline())
            place = 0
            if not lines[-1]:
                raise EOFError("the dump ends within quotes")
        place = end + len(opening[0])
    return b"".join(lines)


def read_rows(dump: Any) -> Iterator[bytes]:
    begins_row = True
    while chunk := dump.readline(CHUNK_BYTES):
        yield chunk
        if begins_row and chunk == b"\\.\n":
            return
        begins_row = chunk.endswith(b"\n")
    raise EOFError("the dump ends within a table's rows")


def read_statements(dump: Any) -> Iterator[tuple[list[bytes], Iterable[bytes]]]:
    """Each as its lines, and the rows that follow, which have to be read. Also comments and psql's commands."""
    while line := read_line(dump):
        lines = [line]
        while not line.startswith((b"--", b"\\", b"\n")) and lines[-1] and not lines[-1].endswith(b";\n"):
            lines.append(read_line(dump))
        yield lines, read_rows(dump) if line.startswith(b"COPY ") else ()


def read_in_order(dump: Any) -> Iterator[tuple[list[bytes], Iterable[bytes]]]:
    """The function of a generated column may read other tables, as PostGIS does. So such a table's rows come last."""
    heading, late = b"", set()
    with tempfile.SpooledTemporaryFile(CHUNK_BYTES, dir=".") as spool:
        for lines, rows in read_statements(dump):
            if HEADING.fullmatch(lines[0]) or lines == [DUMP_END]:
                heading = lines[0]
            if spool.tell() and not heading.startswith(b"-- Data for "):
                spool.seek(0)
                yield from read_statements(spool)
                spool.truncate(spool.seek(0))
            if (table := TABLE.match(lines[0])) and GENERATED_BY_FUNCTION.search(b"".join(lines)):
                late.add(table[1])
            if table and rows and table[1] in late:
                spool.rollover()
                spool.writelines([heading, *lines])
                spool.writelines(rows)
            else:
                yield lines, rows


def convert(dump: Any, is_trusted: bool = False) -> Iterator[bytes]:
    session = Session(is_trusted)
    for lines, rows in read_in_order(dump):
        yield session.translate(lines)
        yield from rows
    yield session.switch(None)


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # psql has said why it has ended
    try:
        with gzip.open(sys.argv[1]) as file:
            sys.stdout.buffer.writelines(convert(file))
    except (OSError, EOFError) as error:
        sys.exit(f"the dump can't be read: {error}")
