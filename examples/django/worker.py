"""Does in the background what no visitor should wait for."""
# mypy: disable-error-code="import, misc"
import time

import django
from django.apps import apps

import shop  # noqa: F401

django.setup()
while True:
    if count := apps.get_model("shop.Visit").objects.filter(is_thanked=False).update(is_thanked=True):
        print("visitors thanked:", count)
    time.sleep(1)
