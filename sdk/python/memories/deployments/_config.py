"""The library's objects for configurations and backups, made of Python's values."""

import json
import os
from contextlib import contextmanager
from typing import IO, Any, ContextManager, Iterator, List, Mapping, NamedTuple, Optional, Union

from ._call import Call, Document, Path, encode, options_of
from ._library import ArchiveOptions, take_text
from ._options import ARCHIVE_PARTIAL
from .errors import Invalid, NotFound, invalid

Changes = Mapping[str, Any]
Config = Union[Mapping[str, Any], Path]
Secrets = Mapping[str, Union[str, bytes, "os.PathLike[str]", None]]
SecretsFile = Union[Path, IO[str], IO[bytes]]
SecretsFiles = Union[SecretsFile, List[SecretsFile]]


class Overrides(NamedTuple):
    """What comes on top of a configuration."""

    topology: Optional[str] = None
    provider: Optional[str] = None
    name: Optional[str] = None
    changes: Optional[Changes] = None
    secrets: Optional[Secrets] = None
    environment: Optional[str] = None
    secrets_file: Optional[SecretsFiles] = None


def _plain(value: object) -> object:
    """What JSON has in place of a path, or of a mapping that is not a dict."""
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"a configuration can't contain a value of type {type(value).__name__}")


def _secret_bytes(name: str, value: object) -> bytes:
    if isinstance(value, os.PathLike):
        with open(value, "rb") as file:
            value = file.read()
    if not isinstance(value, (str, bytes)):
        raise TypeError(f"the secret {name} must be str, bytes, a Path or None, not {type(value).__name__}")
    return value if isinstance(value, bytes) else value.encode(errors="surrogatepass")


def _set_secret(call: Call, config: int, name: str, value: Union[str, bytes, "os.PathLike[str]", None]) -> None:
    """The library judges the value: its errors name the secret, while those of Python would show it."""
    if value is None:
        call.check(call.library.memories_config_set_secret(config, encode(name), None, call.error))
        return
    data = _secret_bytes(name, value)
    call.check(call.library.memories_config_set_secret_bytes(config, encode(name), data, len(data), call.error))


def _load_secrets(call: Call, config: int, file: SecretsFile) -> None:
    """From the path of a dotenv file, or from an open one."""
    if isinstance(file, (str, os.PathLike)):
        call.check(call.library.memories_config_load_secrets(config, encode(file), call.error))
        return
    if not hasattr(file, "read"):
        raise TypeError(f"secrets_file must be a path or an open file, not {type(file).__name__}")
    data, name = _secret_bytes("secrets_file", file.read()), str(getattr(file, "name", "secrets_file"))
    call.check(call.library.memories_config_parse_secrets(config, data, len(data), encode(name), call.error))


def _secrets_files(given: Optional[SecretsFiles]) -> List[SecretsFile]:
    if given is None:
        return []
    return given if isinstance(given, list) else [given]


def _check(overrides: Overrides) -> None:
    """Finds what is easily given in the wrong place or form."""
    for what in ("topology", "provider"):
        value = getattr(overrides, what)
        if isinstance(value, (Mapping, os.PathLike)) or str(value).endswith((".yaml", ".yml", ".json")):
            raise invalid(what, f"a configuration was passed where the name of a {what} is expected",
                          "pass the configuration as config=…")
    for what in ("changes", "secrets"):
        value = getattr(overrides, what)
        if value and not isinstance(value, Mapping):
            raise TypeError(f"{what} must be a mapping of names to values, not {type(value).__name__}")


def assignments(changes: Optional[Changes]) -> List[str]:
    """PATH=VALUE for each."""
    _check(Overrides(changes=changes))
    return [f"{path}={json.dumps(change, allow_nan=False, ensure_ascii=False, default=_plain)}"
            for path, change in (changes or {}).items()]


@contextmanager
def _overridden(call: Call, config: int, overrides: Overrides) -> Iterator[int]:
    """Takes the object over."""
    library = call.library
    try:
        _check(overrides)
        for what in ("environment", "topology", "provider", "name"):
            value = getattr(overrides, what)
            if value is not None:
                call.check(getattr(library, f"memories_config_set_{what}")(config, encode(value), call.error))
        for assignment in assignments(overrides.changes):
            call.check(library.memories_config_set(config, encode(assignment), call.error))
        for file in _secrets_files(overrides.secrets_file):
            _load_secrets(call, config, file)
        for secret, given in (overrides.secrets or {}).items():
            _set_secret(call, config, secret, given)
        yield config
    finally:
        library.memories_config_free(config)


def checked(config: Config) -> Config:
    """A configuration, unless it is neither a mapping nor a path."""
    if not isinstance(config, (Mapping, str, os.PathLike)):
        raise TypeError(f"config must be a mapping or the path of a file, not {type(config).__name__}")
    return config


def as_document(config: Mapping[str, Any]) -> Mapping[str, Any]:
    """What a file would have. A mapping with a topology is all of that, and any other is the part `config`."""
    if "topology" not in config:
        return {"config": config}
    return {key: value for key, value in config.items() if value is not None}


def _read(call: Call, config: Optional[Config]) -> int:
    config = {} if config is None else checked(config)
    if isinstance(config, (str, os.PathLike)):
        return call.get("config_load", encode(config))
    text = json.dumps(as_document(config), allow_nan=False, default=_plain).encode()
    return call.get("config_parse", text, len(text), b"")


def new_config(call: Call, config: Optional[Config], overrides: Overrides) -> ContextManager[int]:
    """The configuration in a mapping or a file. None: an empty one."""
    return _overridden(call, _read(call, config), overrides)


def changed_config(call: Call, config: Optional[Config], overrides: Overrides) -> ContextManager[int]:
    """The same for an update. None: the one on record."""
    made = call.made(call.library.memories_config_recorded(call.error)) if config is None else _read(call, config)
    return _overridden(call, made, overrides)


def config_document(call: Call, config: int) -> Document:
    """topology, provider, name and config of an object, which is freed."""
    try:
        document: Document = json.loads(take_text(call.library.memories_config_json(config)))
        return document
    finally:
        call.library.memories_config_free(config)


def read_document(call: Call, config: Config, environment: Optional[str]) -> Document:
    """The same of a mapping or a file, in one of its environments."""
    with new_config(call, config, Overrides(environment=environment)) as made:
        document: Document = json.loads(take_text(call.library.memories_config_json(made)))
        return document


def encode_passphrase(passphrase: Optional[str]) -> Optional[bytes]:
    """Like encode, whose error would repeat the text."""
    if passphrase is not None and not isinstance(passphrase, str):
        raise TypeError(f"the passphrase must be str, not {type(passphrase).__name__}")
    if passphrase is not None and "\0" in passphrase:
        raise ValueError("the passphrase contains a NUL character")
    return encode(passphrase)


def check_archive_secrets(secrets: Optional[Secrets]) -> None:
    """For calls that have no configuration which could refer to others."""
    _check(Overrides(secrets=secrets))
    if set(secrets or {}) - {"archive-keys", "archive-passphrase"}:
        raise invalid("secrets", "only the secrets archive-keys and archive-passphrase are accepted here",
                      "set other secrets with an update")


def archive_options(passphrase: Optional[str], secrets: Optional[Secrets], partial: bool = False) -> Any:
    """What opens an archive."""

    def text(name: str) -> Optional[bytes]:
        value = (secrets or {}).get(name)
        return None if value is None else _secret_bytes(name, value).removeprefix(b"\xef\xbb\xbf").rstrip(b"\r\n")

    _check(Overrides(secrets=secrets))
    phrase = encode_passphrase(passphrase) or text("archive-passphrase")
    return options_of(ArchiveOptions, ARCHIVE_PARTIAL if partial else 0, phrase, text("archive-keys"))


def _open(call: Call, file: str, at: Optional[bytes], passphrase: Optional[str], secrets: Optional[Secrets],
          partial: bool) -> int:
    """A URL may name a file or a folder. The library knows an address from a deployment by its slash."""
    is_url, as_file = "://" in file, None
    is_file = file.partition("?")[0].endswith(".backup") if is_url else not os.path.isdir(file)
    if is_file and at:
        raise invalid("at", "the source is neither an archive nor a folder of backups",
                      "a backup file contains only one point in time")
    if is_file and partial:
        raise invalid("partial", "the source is not an archive", "a backup file can only be restored in full")
    try:
        if is_file or (is_url and not at and "archive-keys" not in (secrets or {})):
            return call.get("backup_file_open", encode(file))
    except (NotFound, Invalid) as error:
        if is_file:
            raise
        as_file = error
    try:
        return call.get("backups_open", encode(file if "/" in file else f"./{file}"), at,
                        archive_options(passphrase, secrets, partial))
    except NotFound as error:
        raise as_file or error from None


@contextmanager
def open_backup(call: Call, file: Optional[Path], at: Optional[bytes], passphrase: Optional[str],
                secrets: Optional[Secrets], deployment: Optional[str] = None, partial: bool = False) -> Iterator[int]:
    """A backup or a moment that is to be restored; without a file, one of the deployment."""
    if file is not None:
        backup = _open(call, os.fsdecode(file), at, passphrase, secrets, partial)
    elif at:
        backup = call.get("backups_open", encode(deployment), at, archive_options(passphrase, secrets, partial))
    else:
        raise TypeError("a restore requires `file` or `at`")
    try:
        if passphrase is not None:
            call.do("backup_file_unseal", backup, encode_passphrase(passphrase))
        yield backup
    finally:
        call.library.memories_backup_file_free(backup)


@contextmanager
def backup_config(call: Call, backup: int, config: Optional[Config], overrides: Overrides) -> Iterator[int]:
    """A configuration that gets the data of this backup. None: the backup's own. Topology, provider and name are the
    backup's unless somebody gives others."""
    library = call.library
    origin = library.memories_backup_file_json(backup)
    if config is None or origin is None:  # without an origin it is sealed, which the library says here
        with _overridden(call, call.get("config_load_backup_file", backup), overrides) as made:
            yield made
        return
    with new_config(call, config, overrides) as made:
        for what in ("topology", "provider", "name"):
            value = json.loads(origin)[what]
            if value is not None and getattr(library, f"memories_config_{what}")(made) is None:
                call.check(getattr(library, f"memories_config_set_{what}")(made, encode(value), call.error))
        call.check(library.memories_config_set_backup_file(made, backup, call.error))
        yield made
