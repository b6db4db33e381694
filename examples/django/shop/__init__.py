"""A shop that counts its visitors."""
import os

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")
