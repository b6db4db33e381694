"""The tables."""
# mypy: disable-error-code="import, misc"
from django.db import models


class Visit(models.Model):
    is_thanked = models.BooleanField(default=False)
