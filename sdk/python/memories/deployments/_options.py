"""The flags of the library and the options of the command. Written by generate_options.py: do not edit."""

from typing import Dict, Optional

ACTION_FROM_TEXT = 1
BACKUP_NAME_BY_CONTENT = 64
TAKE_OVER_ARCHIVE = 512
LEAVE_ARCHIVE = 1024
ARCHIVE_PARTIAL = 1
LOG_FOLLOW = 1
LOG_CONSOLE = 2
KEEP_ON_FAILURE = 1
NO_WAIT = 2
ALLOW_DATA_LOSS = 4
ROLL_BACK = 8
ROLL_BACK_UNHEALTHY = 16
FORGET = 32
ALLOW_DOWNGRADE = 256
REPAIR = 2048
REBUILD = 4096
HEAL_NEW_DISKS = 1
ROTATE_AUTHORITY = 1
ROTATE_PASSWORDS = 2
ROTATE_CUT_OFF = 4
RESTART_AT_ONCE = 1
DEFRAGMENT_KEEP_REVISIONS = 1
MIGRATE_DRY_RUN = 1
TRIAL_DRY_RUN = 1
EXEC_INPUT = 1
EXEC_TERMINAL = 2
AUTOSCALE_ONCE = 1
AUTOSCALE_DRY_RUN = 2
FROM_CACHE = 128

COMMON_FLAGS = {
    "backup": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "from_cache": FROM_CACHE,
    },
    "delete": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "forget": FORGET,
    },
    "deploy": {
        "keep_on_failure": KEEP_ON_FAILURE,
        "allow_data_loss": ALLOW_DATA_LOSS,
        "take_over_archive": TAKE_OVER_ARCHIVE,
        "leave_archive": LEAVE_ARCHIVE,
    },
    "heal": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "forget": FORGET,
    },
    "migrate": {
        "allow_data_loss": ALLOW_DATA_LOSS,
    },
    "plan": {
        "repair": REPAIR,
    },
    "restart": {
        "from_cache": FROM_CACHE,
    },
    "restore": {
        "allow_data_loss": ALLOW_DATA_LOSS,
    },
    "resume": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "from_cache": FROM_CACHE,
    },
    "rollback": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "from_cache": FROM_CACHE,
    },
    "scale": {
        "allow_data_loss": ALLOW_DATA_LOSS,
    },
    "start": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "from_cache": FROM_CACHE,
    },
    "state": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "from_cache": FROM_CACHE,
    },
    "stop": {
        "from_cache": FROM_CACHE,
    },
    "update": {
        "allow_data_loss": ALLOW_DATA_LOSS,
        "allow_downgrade": ALLOW_DOWNGRADE,
        "repair": REPAIR,
        "rebuild": REBUILD,
        "take_over_archive": TAKE_OVER_ARCHIVE,
    },
}

OWN_FLAGS = {
    "autoscale": {
        "once": AUTOSCALE_ONCE,
        "dry_run": AUTOSCALE_DRY_RUN,
    },
    "heal": {
        "new_disk": HEAL_NEW_DISKS,
    },
    "logs": {
        "follow": LOG_FOLLOW,
        "console": LOG_CONSOLE,
    },
    "migrate": {
        "dry_run": MIGRATE_DRY_RUN,
    },
    "rotate": {
        "ca": ROTATE_AUTHORITY,
        "passwords": ROTATE_PASSWORDS,
        "cut_off": ROTATE_CUT_OFF,
    },
}

# The keyword for an option, where that is not its name with underscores; None: there is none.
KEYWORDS: Dict[str, Optional[str]] = {
    "set": "changes",
    "secret": "secrets",
    "action --secret": "arguments",
    "backups --secret": "secrets",
    "restore --secret": "secrets",
    "download": "file",
    "remove": None,
    "show --reveal": "name",
    "rollback": "roll_back",
    "no-rollback": "roll_back",
    "yes": None,
    "no-wait": "wait",
    "region": "changes",
    "audit": None,
    "metric": "metric_names",
    "start": "start_time",
    "end": "end_time",
    "group": "nodes",
    "rollback --dry-run": None,
    "undo": None,
    "heal --node": "nodes",
    "disk": "disks",
    "from": "file",
    "seal": "passphrase",
    "passphrase-file": "passphrase",
    "state --passphrase-file": "passphrase",
    "restart --node": "nodes",
    "for": "status",
    "trial": None,
    "stage": "stages",
    "json": None,
}
