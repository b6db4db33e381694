"""Django's commands."""
# mypy: disable-error-code="import, misc"
from django.core.management import execute_from_command_line

import shop  # noqa: F401

execute_from_command_line()
