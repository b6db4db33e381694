"""Chooses the place for an archive's address."""
import os
from urllib.parse import urlsplit

from postgresql.server import Settings
from .azure_blob import AzurePlace
from .cloud_storage import CloudStoragePlace
from .keys import BucketKeys
from .place import DirectoryPlace, Place, Refusal
from .s3 import S3Place


def open_place(access: Settings) -> Place:
    """access: "to", and what BucketKeys takes. It makes no request."""
    scheme = urlsplit(access["to"]).scheme
    if scheme in ("", "file"):
        return DirectoryPlace(access["to"])
    if scheme == "s3":
        return S3Place(BucketKeys(access))
    if scheme == "gs":
        return CloudStoragePlace(BucketKeys(access))
    if scheme == "azblob":
        return AzurePlace(BucketKeys(access))
    raise Refusal(os.EX_NOINPUT, "an archive's location must be an s3://, gs:// or azblob:// URL, or a directory")
