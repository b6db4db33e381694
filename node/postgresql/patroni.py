"""Patroni's configuration, and its start."""
import os
import pwd
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

from .databases import USERS
from .member import AUTHORITY, CERTIFICATE, KEY, MEMBER, SETTINGS
from .server import Failure, Settings, say
from .tuning import asked_parameters, tuned_parameters


def authority(address: str, port: str) -> str:
    return f"[{address}]:{SETTINGS[port]}" if ":" in address else f"{address}:{SETTINGS[port]}"


def configure_server(address: str, passwords: Settings, parameters: Settings) -> Settings:
    tls = {"sslmode": "verify-ca", "sslrootcert": AUTHORITY}
    endpoint = authority(address, "port")
    return {
        "listen": endpoint, "connect_address": endpoint,
        "data_dir": os.path.abspath(MEMBER.data), "bin_dir": MEMBER.programs(), "pgpass": os.path.abspath("pgpass"),
        "use_unix_socket": True, "use_unix_socket_repl": True,
        "use_pg_rewind": True,
        "basebackup": {"checkpoint": "fast"},
        "authentication": {"superuser": {"username": "postgres", "password": passwords["postgres"], **tls},
                           "replication": {"username": "replicator", "password": passwords["replicator"], **tls}},
        "pg_hba": ["local all postgres peer map=node", "local replication replicator peer map=node",
                   "local all all scram-sha-256", f"hostssl app +{USERS} all reject",
                   "hostssl replication replicator all scram-sha-256", "hostssl all all all scram-sha-256"],
        "pg_ident": [f'node "{account}" {role}' for account in ("root", pwd.getpwuid(os.getuid()).pw_name)
                     for role in ("postgres", "replicator")],
        "parameters": {
            # Commits wait for a silent standby until the primary gives it up.
            "wal_sender_timeout": "15s", "wal_receiver_timeout": "15s", "wal_retrieve_retry_interval": "1s",
            **tuned_parameters(SETTINGS), **asked_parameters(SETTINGS), **parameters,
            "unix_socket_directories": MEMBER.host, "password_encryption": "scram-sha-256",
            "ssl": "on", "ssl_cert_file": CERTIFICATE, "ssl_key_file": os.path.abspath("key"),
        },
    }


def configure(name: str, address: str, server: Settings, tags: Settings) -> Settings:
    """Patroni asks only the etcd beside it, so it never waits for a dead one, and needs no list of the nodes."""
    api = authority(address, "patroni_port")
    return {
        "scope": "postgres", "name": name, "tags": tags,
        "log": {"loggers": {"patroni.__main__": "WARNING"}},  # else it has a line for each second
        "watchdog": {"mode": "off"},
        "restapi": {"listen": api, "connect_address": api, "verify_client": "optional",
                    "cafile": AUTHORITY, "certfile": CERTIFICATE, "keyfile": KEY},
        "ctl": {"cacert": AUTHORITY, "certfile": CERTIFICATE, "keyfile": KEY},
        "etcd3": {"hosts": [authority(address, "etcd_client_port")], "use_proxies": True, "protocol": "https",
                  "cacert": AUTHORITY, "cert": CERTIFICATE, "key": KEY},
        # Without this section Patroni waits for a primary to clone. It must not run initdb if the data vanish later.
        **({"bootstrap": {"dcs": SETTINGS["shared"], "method": "never", "never": {"command": "false"}}}
           if MEMBER.exists() else {}),
        "postgresql": server,
    }


def mend_patroni() -> None:
    """Before 3.0.3, a primary that wakes up trusts its cache, and overwrites its successor's lock. And a new one may
    wait in a commit of its own for the standbys whose slots it has yet to create."""
    etcd: Any = import_module("patroni.dcs.etcd3")
    server = import_module("patroni.postgresql").Postgresql
    put, execute = etcd.Etcd3Client.put, server.query

    def execute_alone(client: Any, sql: str, *values: Any, **more: Any) -> Any:
        if "txid_current()" in sql:
            sql = f"SET LOCAL synchronous_commit=off; {sql}"
        return execute(client, sql, *values, **more)

    def put_unless_deposed(client: Any, key: str, value: str, lease: Any = None, *conditions: Any, **more: Any) -> Any:
        if conditions or not key.endswith("/leader"):
            return put(client, key, value, lease, *conditions, **more)
        lock = {"key": etcd.base64_encode(key), "value": etcd.base64_encode(value)}
        if not client.txn({**lock, "target": "VALUE"}, {"request_put": {**lock, "lease": lease}}, **more):
            say("ending Patroni, which has lost its lock")
            os._exit(1)
        return True

    etcd.Etcd3Client.put, server.query = put_unless_deposed, execute_alone


def protect_clones() -> None:
    """After a failed first start, Patroni would recover a clone like a crashed primary, and its log would diverge.

    A clone has a backup_label until it has started. A version without this method runs unchanged.
    """
    import_module("patroni.postgresql")  # In Patroni 4, a circular import fails unless it begins here.
    loop_class = import_module("patroni.ha").Ha
    recover: Any = getattr(loop_class, "_handle_crash_recovery", None)
    if not recover:
        return

    def recover_unless_clone(loop: Any) -> Any:
        return None if (MEMBER.data / "backup_label").exists() else recover(loop)

    loop_class._handle_crash_recovery = recover_unless_clone


def run_patroni() -> None:
    modules: Any = sys.modules
    modules["OpenSSL"] = None  # python-etcd would use pyOpenSSL, which fails without python3-idna
    version = import_module("patroni.version").__version__
    if int(version.split(".")[0]) < 3:
        raise Failure(f"Patroni {version} can lose commits in a failover; install 3.0 or later")
    if version in ("3.0.0", "3.0.1", "3.0.2"):
        mend_patroni()
    protect_clones()
    Path("/proc/self/comm").write_text("patroni")
    sys.argv[1:] = ["patroni.yml"]
    import_module("patroni.__main__").main()
