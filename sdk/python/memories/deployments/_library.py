"""The C library, libmemories-core, as ctypes sees it: where it is, its functions and its structures."""

import ctypes
import os
import threading
from ctypes import POINTER, c_char_p, c_double, c_int, c_int64, c_size_t, c_uint32, c_void_p
from typing import Any, Dict, List, Optional, Tuple

from .errors import LibraryNotFound

SONAME = "libmemories-core.so.0"


class GroupSize(ctypes.Structure):
    """struct memories_group_size"""

    _fields_ = [("group", c_char_p), ("count", c_uint32)]


class EventStructure(ctypes.Structure):
    """struct memories_event"""

    _fields_ = [
        ("size", c_uint32),
        ("kind", c_uint32),
        ("deployment", c_char_p),
        ("operation", c_char_p),
        ("key", c_char_p),
        ("type", c_char_p),
        ("text", c_char_p),
        ("done", c_uint32),
        ("total", c_uint32),
        ("elapsed_ms", c_int64),
        ("json", c_char_p),
        ("progress", c_double),
        ("bytes_done", ctypes.c_uint64),
        ("bytes_total", ctypes.c_uint64),
    ]


EventFunction = ctypes.CFUNCTYPE(None, POINTER(EventStructure), c_void_p)
DocumentFunction = ctypes.CFUNCTYPE(c_int, c_char_p, c_void_p)  # memories_audit_fn, memories_autoscale_fn
LogFunction = ctypes.CFUNCTYPE(c_int, c_char_p, POINTER(ctypes.c_char), c_size_t, c_void_p)


class LogLine(ctypes.Structure):
    """struct memories_log_line"""

    _fields_ = [
        ("size", c_uint32),
        ("reserved", c_uint32),
        ("time_ms", c_int64),
        ("timestamp", c_char_p),
        ("node", c_char_p),
        ("log", c_char_p),
        ("text", c_void_p),
        ("length", c_size_t),
    ]


LogLineFunction = ctypes.CFUNCTYPE(c_int, POINTER(LogLine), c_void_p)


class LogOptions(ctypes.Structure):
    """struct memories_log_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("lines", c_uint32),
        ("reserved", c_uint32),
        ("node", c_char_p),
        ("service", c_char_p),
        ("since", c_char_p),
        ("until", c_char_p),
    ]


class ContextOptions(ctypes.Structure):
    """struct memories_context_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("state_dir", c_char_p),
        ("plugin_path", c_char_p),
        ("on_event", EventFunction),
        ("user_data", c_void_p),
    ]


class HealOptions(ctypes.Structure):
    """struct memories_heal_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("nodes", POINTER(c_char_p)),
        ("force_new_cluster", c_char_p),
        ("disks", POINTER(c_char_p)),
    ]


class RestartOptions(ctypes.Structure):
    """struct memories_restart_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("nodes", POINTER(c_char_p)),
        ("service", c_char_p),
    ]


class BackupOptions(ctypes.Structure):
    """struct memories_backup_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("passphrase", c_char_p),
    ]


class ArchiveOptions(ctypes.Structure):
    """struct memories_archive_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("passphrase", c_char_p),
        ("keys", c_char_p),
    ]


class RestoreOptions(ctypes.Structure):
    """struct memories_restore_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
    ]


class RotateOptions(ctypes.Structure):
    """struct memories_rotate_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
    ]


class ExecOptions(ctypes.Structure):
    """struct memories_exec_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("node", c_char_p),
        ("service", c_char_p),
        ("command", POINTER(c_char_p)),
    ]


class InitOptions(ctypes.Structure):
    """struct memories_init_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("provider", c_char_p),
        ("name", c_char_p),
        ("assignments", POINTER(c_char_p)),
        ("use", c_char_p),
    ]


class TrialOptions(ctypes.Structure):
    """struct memories_trial_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("stages", POINTER(c_char_p)),
    ]


class AutoscaleOptions(ctypes.Structure):
    """struct memories_autoscale_options"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("interval_s", c_uint32),
        ("period_s", c_uint32),
        ("on_decision", DocumentFunction),
        ("user_data", c_void_p),
    ]


class PurposeStructure(ctypes.Structure):
    """struct memories_purpose"""

    _fields_ = [
        ("size", c_uint32),
        ("flags", c_uint32),
        ("program", c_char_p),
        ("reason", c_char_p),
        ("revision", ctypes.c_uint64),
    ]


_ERROR = POINTER(c_void_p)
_CHANGE = (c_void_p, [c_void_p, c_char_p, c_uint32, _ERROR])
_LOOK = (c_void_p, [c_void_p, c_char_p, _ERROR])
_TEXT = (c_char_p, [c_void_p])
_FREE = (None, [c_void_p])

# What each function returns, and its arguments. c_void_p are objects, and texts that go to memories_free.
_FUNCTIONS: Dict[str, Tuple[Any, List[Any]]] = {
    "memories_version": (c_char_p, []),
    "memories_error_json": (c_void_p, [c_void_p]),
    "memories_error_text": (c_void_p, [c_void_p]),
    "memories_hint_parts": (c_void_p, [c_char_p]),
    "memories_error_free": _FREE,
    "memories_free": _FREE,
    "memories_context_new": (c_void_p, [POINTER(ContextOptions), _ERROR]),
    "memories_context_free": _FREE,
    "memories_context_set_timeout": (None, [c_void_p, c_uint32]),
    "memories_context_set_busy_timeout": (None, [c_void_p, c_uint32]),
    "memories_context_set_reveal": (None, [c_void_p, c_int]),
    "memories_context_set_purpose": (c_int, [c_void_p, POINTER(PurposeStructure), _ERROR]),
    "memories_context_state_dir": _TEXT,
    "memories_care_begin": (c_int, [c_void_p, _ERROR]),
    "memories_care_claim": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_care": _LOOK,
    "memories_alerts": _LOOK,
    "memories_records": (c_void_p, [c_void_p, _ERROR]),
    "memories_care_warn": (c_int, [c_void_p, c_char_p, POINTER(c_char_p), _ERROR]),
    "memories_remark": (c_int, [c_void_p, c_char_p, c_char_p, c_char_p, _ERROR]),
    "memories_cancel": _FREE,
    "memories_interrupt": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_plugins": (c_void_p, [c_void_p, _ERROR]),
    "memories_isolate_plugin": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_trace_plugin": (c_int, [c_void_p, c_char_p, c_int, _ERROR]),
    "memories_fault_plugin": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_load": _LOOK,
    "memories_config_parse": (c_void_p, [c_void_p, c_char_p, c_size_t, c_char_p, _ERROR]),
    "memories_config_recorded": (c_void_p, [_ERROR]),
    "memories_config_set": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_json": (c_void_p, [c_void_p]),
    "memories_export": _LOOK,
    "memories_init": (c_void_p, [c_void_p, c_char_p, POINTER(InitOptions), _ERROR]),
    "memories_import_as": (c_void_p, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_config_topology": _TEXT,
    "memories_config_provider": _TEXT,
    "memories_config_name": _TEXT,
    "memories_config_set_topology": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_set_provider": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_set_environment": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_set_name": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_set_secret": (c_int, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_config_load_secrets": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_config_parse_secrets": (c_int, [c_void_p, c_void_p, c_size_t, c_char_p, _ERROR]),
    "memories_config_set_secret_bytes": (c_int, [c_void_p, c_char_p, c_void_p, c_size_t, _ERROR]),
    "memories_config_load_backup_file": (c_void_p, [c_void_p, c_void_p, _ERROR]),
    "memories_config_set_backup_file": (c_int, [c_void_p, c_void_p, _ERROR]),
    "memories_config_free": _FREE,
    "memories_validate": (c_int, [c_void_p, c_void_p, POINTER(c_void_p), _ERROR]),
    "memories_schema": (c_void_p, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_doctor": (c_void_p, [c_void_p, c_void_p, _ERROR]),
    "memories_discover": (c_void_p, [c_void_p, c_void_p, _ERROR]),
    "memories_recover": (c_void_p, [c_void_p, c_char_p, c_void_p, _ERROR]),
    "memories_secret": (c_void_p, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_autoscale": (c_int, [c_void_p, c_char_p, POINTER(AutoscaleOptions), _ERROR]),
    "memories_plan": (c_void_p, [c_void_p, c_void_p, _ERROR]),
    "memories_plan_update": (c_void_p, [c_void_p, c_char_p, c_void_p, _ERROR]),
    "memories_plan_heal": (c_void_p, [c_void_p, c_char_p, POINTER(HealOptions), _ERROR]),
    "memories_deploy": (c_void_p, [c_void_p, c_void_p, c_uint32, _ERROR]),
    "memories_update": (c_void_p, [c_void_p, c_char_p, c_void_p, c_uint32, _ERROR]),
    "memories_scale": (c_void_p, [c_void_p, c_char_p, POINTER(GroupSize), c_size_t, c_uint32, _ERROR]),
    "memories_heal": (c_void_p, [c_void_p, c_char_p, POINTER(HealOptions), c_uint32, _ERROR]),
    "memories_rotate": (c_void_p, [c_void_p, c_char_p, POINTER(RotateOptions), c_uint32, _ERROR]),
    "memories_backup": (c_void_p, [c_void_p, c_char_p, c_char_p, POINTER(BackupOptions), _ERROR]),
    "memories_backups_describe": (c_void_p, [c_void_p, c_char_p, POINTER(ArchiveOptions), _ERROR]),
    "memories_backups_list": _LOOK,
    "memories_backups_download": (c_int, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_backups_remove": (c_int, [c_void_p, c_char_p, _ERROR]),
    "memories_backups_open": (c_void_p, [c_void_p, c_char_p, c_char_p, POINTER(ArchiveOptions), _ERROR]),
    "memories_backup_file_open": (c_void_p, [c_void_p, c_char_p, _ERROR]),
    "memories_backup_file_unseal": (c_int, [c_void_p, c_void_p, c_char_p, _ERROR]),
    "memories_backup_file_json": (c_char_p, [c_void_p]),
    "memories_backup_file_free": _FREE,
    "memories_restore_file": (c_void_p, [c_void_p, c_char_p, c_void_p, POINTER(RestoreOptions), _ERROR]),
    "memories_trial": (c_void_p, [c_void_p, c_void_p, POINTER(TrialOptions), _ERROR]),
    "memories_migrate": (c_void_p, [c_void_p, c_char_p, c_void_p, c_uint32, _ERROR]),
    "memories_migrate_undo": _CHANGE,
    "memories_roll_back": _CHANGE,
    "memories_roll_back_to": (c_void_p, [c_void_p, c_char_p, c_uint32, c_uint32, _ERROR]),
    "memories_plan_roll_back": (c_void_p, [c_void_p, c_char_p, c_uint32, _ERROR]),
    "memories_releases": _LOOK,
    "memories_actions": _LOOK,
    "memories_action": (c_void_p, [c_void_p, c_char_p, c_char_p, c_char_p, c_uint32, _ERROR]),
    "memories_context_set_state": (c_int, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_state": (c_void_p, [c_void_p, _ERROR]),
    "memories_state_forget": (c_int, [c_void_p, c_char_p, c_uint32, _ERROR]),
    "memories_state_init": (c_int, [c_void_p, c_char_p, c_char_p, c_uint32, _ERROR]),
    "memories_state_join": (c_int, [c_void_p, c_char_p, c_char_p, c_uint32, _ERROR]),
    "memories_state_reset": (c_int, [c_void_p, c_uint32, _ERROR]),
    "memories_state_leave": (c_int, [c_void_p, c_uint32, _ERROR]),
    "memories_state_push": (c_int, [c_void_p, c_char_p, c_uint32, _ERROR]),
    "memories_state_pull": (c_int, [c_void_p, c_char_p, c_uint32, _ERROR]),
    "memories_state_rekey": (c_int, [c_void_p, c_char_p, c_uint32, _ERROR]),
    "memories_maintenance_on": (c_void_p, [c_void_p, c_char_p, c_char_p, c_char_p, _ERROR]),
    "memories_maintenance_off": (c_void_p, [c_void_p, c_char_p, _ERROR]),
    "memories_defragment": (c_void_p, [c_void_p, c_char_p, c_uint32, _ERROR]),
    "memories_restart": (c_void_p, [c_void_p, c_char_p, POINTER(RestartOptions), c_uint32, _ERROR]),
    "memories_wait": (c_void_p, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_stop": _CHANGE,
    "memories_start": _CHANGE,
    "memories_delete": _CHANGE,
    "memories_resume": _CHANGE,
    "memories_show": _LOOK,
    "memories_deployment_json": _TEXT,
    "memories_deployment_free": _FREE,
    "memories_list": (c_void_p, [c_void_p, _ERROR]),
    "memories_deployment_list_json": _TEXT,
    "memories_deployment_list_free": _FREE,
    "memories_status": _LOOK,
    "memories_verify": _LOOK,
    "memories_cluster_status_json": _TEXT,
    "memories_cluster_status_free": _FREE,
    "memories_environment": _LOOK,
    "memories_services_get": _LOOK,
    "memories_services_json": _TEXT,
    "memories_services_free": _FREE,
    "memories_metrics_get": (
        c_void_p,
        [c_void_p, c_char_p, POINTER(c_char_p), c_char_p, c_char_p, c_uint32, _ERROR],
    ),
    "memories_metrics_json": _TEXT,
    "memories_metrics_free": _FREE,
    "memories_exec_command": (c_void_p, [c_void_p, c_char_p, POINTER(ExecOptions), _ERROR]),
    "memories_run_command": (c_void_p, [c_void_p, c_char_p, POINTER(ExecOptions), _ERROR]),
    "memories_job_command": (c_void_p, [c_void_p, c_char_p, c_char_p, _ERROR]),
    "memories_events": (c_int, [c_void_p, c_char_p, c_uint32, c_int, DocumentFunction, c_void_p, _ERROR]),
    "memories_logs": (c_int, [c_void_p, c_char_p, c_char_p, c_uint32, c_int, LogFunction, c_void_p, _ERROR]),
    "memories_log_lines": (c_int, [c_void_p, c_char_p, POINTER(LogOptions), LogLineFunction, c_void_p, _ERROR]),
}

_lock = threading.Lock()
_library: Optional[ctypes.CDLL] = None


def _open(name: str) -> ctypes.CDLL:
    try:
        library = ctypes.CDLL(name)
    except OSError as problem:
        raise LibraryNotFound(
            f"can't load {name}: {problem}\n"
            "Install memories (make install, then ldconfig), or set MEMORIES_LIBRARY to the path of " + SONAME
        ) from None
    for function, (result, arguments) in _FUNCTIONS.items():
        try:
            found = getattr(library, function)
        except AttributeError:
            raise LibraryNotFound(f"{name} is too old for this package: the function {function} is missing") from None
        found.restype, found.argtypes = result, arguments
    return library


def _installed() -> str:
    """`make install` leaves a link to the library here, unless the system finds it by its name.

    The link is resolved, because the loader would look for bundled libraries relative to the link.
    """
    link = os.path.join(os.path.dirname(__file__), SONAME)
    return os.path.realpath(link) if os.path.exists(link) else SONAME


def library() -> ctypes.CDLL:
    """The library, which is loaded when it is first needed."""
    global _library
    with _lock:
        if _library is None:
            _library = _open(os.environ.get("MEMORIES_LIBRARY") or _installed())
        return _library


def take_text(text: Optional[int]) -> str:
    """A text of the library's that is ours to free."""
    if not text:
        raise MemoryError
    value = ctypes.string_at(text).decode(errors="replace")
    library().memories_free(text)
    return value


def library_version() -> str:
    """The version of the C library, which need not be that of this package."""
    version: bytes = library().memories_version()
    return version.decode()
