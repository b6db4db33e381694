"""An archive in Azure Blob Storage."""
import base64
import hmac
import time
from email.utils import formatdate
from urllib.parse import parse_qsl, quote
from xml.etree import ElementTree

from postgresql.server import Failure
from .bucket import BucketPlace, HttpAnswer, HttpRequest, HttpsClient, content_md5, parse_xml, sorted_query
from .identity import ask_login, ask_metadata
from .keys import BucketKeys
from .tokens import Renewed, parse_access_token

AZURE_VERSION = "2020-12-06"
AZURE_SIGNED_HEADERS = ("content-encoding", "content-language", "content-length", "content-md5", "content-type", "date",
                        "if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range")
AZURE_KEY_NAMES = "AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN"
AZURE_STORAGE_RESOURCE = "https://storage.azure.com/"

DELEGATION_SKEW_S = 15 * 60
DELEGATION_USE_S = 3600
DELEGATION_LIFE_S = 48 * 3600  # a running program gets no new signature
DELEGATION_KEY_FIELDS = {"skoid": "SignedOid", "sktid": "SignedTid", "skt": "SignedStart", "ske": "SignedExpiry",
                         "sks": "SignedService", "skv": "SignedVersion"}
DELEGATION_SIGNED_FIELDS = ("sp", "st", "se", "resource", *DELEGATION_KEY_FIELDS, "saoid", "suoid", "scid", "sip",
                            "spr", "sv", "sr", "snapshot", "ses", "rscc", "rscd", "rsce", "rscl", "rsct")


def azure_headers() -> dict[str, str]:
    return {"x-ms-date": formatdate(usegmt=True), "x-ms-version": AZURE_VERSION}


def azure_time(from_now_s: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + from_now_s))


def azure_signature(key: str, lines: list[str]) -> str:
    try:
        secret = base64.b64decode(key)
    except ValueError:
        raise Failure("the storage account's key is not in base64") from None
    return base64.b64encode(hmac.digest(secret, "\n".join(lines).encode(), "sha256")).decode()


def shared_key_authorization(request: HttpRequest, account: str, key: str) -> str:
    path, _, query = request.target.partition("?")
    headers = request.headers | {"content-length": str(len(request.body) or "")}

    lines = [request.method]
    lines += [headers.get(name, "") for name in AZURE_SIGNED_HEADERS]
    lines += [f"{name}:{value}" for name, value in sorted(headers.items()) if name.startswith("x-ms-")]
    lines += [f"/{account}{path}"]
    lines += [f"{name}:{value}" for name, value in sorted(parse_qsl(query))]
    return f"SharedKey {account}:{azure_signature(key, lines)}"


def delegation_sas(key: ElementTree.Element, container: str, start: str, expiry: str) -> str:
    """It allows no more than the roles of the key's owner do. An account's expiration policy demands the start."""
    fields = {name: key.findtext(element, "") for name, element in DELEGATION_KEY_FIELDS.items()}
    fields |= {"sp": "rcwdl", "st": start, "se": expiry, "spr": "https", "sv": AZURE_VERSION, "sr": "c"}

    signed = fields | {"resource": container}
    lines = [signed.get(name, "") for name in DELEGATION_SIGNED_FIELDS]
    return sorted_query(fields | {"sig": azure_signature(key.findtext("Value", ""), lines)})


class AzurePlace(BucketPlace):
    def __init__(self, keys: BucketKeys) -> None:
        super().__init__(keys)
        self.refuse_endpoint()
        self.account = keys.first("STORAGE_ACCOUNT", "AZURE_STORAGE_ACCOUNT")
        self.client = HttpsClient(f"{self.account}.blob.core.windows.net", keys.authorities)
        self.is_shared = keys.has("AZURE_STORAGE_KEY")
        self.delegated = Renewed(self.delegate)

        self.given = ""
        has_identity = keys.role or keys.may_ask("az")
        if keys.has(*AZURE_KEY_NAMES) or not has_identity:
            self.given = keys.first(*AZURE_KEY_NAMES).lstrip("?")

    def access_token(self) -> str:
        if not self.keys.role:
            return ask_login("az", "account", "get-access-token", "--resource", AZURE_STORAGE_RESOURCE,
                             "--query", "accessToken", "--output", "tsv")

        query = sorted_query({"api-version": "2018-02-01", "resource": AZURE_STORAGE_RESOURCE,
                              "msi_res_id": self.keys.role})
        answer = ask_metadata("GET", f"/metadata/identity/oauth2/token?{query}", {"metadata": "true"})
        return parse_access_token("use backup.archive.role", answer)[0]

    def delegate(self) -> tuple[str, float]:
        """The distributions' pgBackRest and restic can't use an identity, but they take a signature made with it."""
        operation = "get a user delegation key (role Storage Blob Delegator)"
        start = azure_time(-DELEGATION_SKEW_S)
        expiry = azure_time(DELEGATION_LIFE_S)
        body = (f'<?xml version="1.0" encoding="utf-8"?><KeyInfo><Start>{start}</Start>'
                f"<Expiry>{expiry}</Expiry></KeyInfo>")
        headers = azure_headers() | {"authorization": f"Bearer {self.access_token()}",
                                     "content-type": "application/xml"}
        request = HttpRequest("POST", "/?restype=service&comp=userdelegationkey", headers, body.encode())

        answer = self.client.send(operation, request)
        try:
            key = parse_xml(answer.content(operation), "UserDelegationKey")
        except ValueError:
            raise Failure(f"can't {operation}: the response contains no key") from None
        return delegation_sas(key, f"/blob/{self.account}/{self.bucket}", start, expiry), DELEGATION_USE_S

    def credential(self) -> str:
        """The shared key, or a shared access signature."""
        return self.given or self.delegated.current()

    def signed(self, method: str, target: str, data: bytes = b"") -> HttpRequest:
        headers = azure_headers()
        if method == "PUT":
            headers |= {"x-ms-blob-type": "BlockBlob", "content-md5": content_md5(data)}

        if not self.is_shared:
            separator = "&" if "?" in target else "?"
            return HttpRequest(method, target + separator + self.credential(), headers, data)

        request = HttpRequest(method, target, headers, data)
        request.headers["authorization"] = shared_key_authorization(request, self.account, self.credential())
        return request

    def object_request(self, method: str, key: str, data: bytes) -> HttpRequest:
        return self.signed(method, quote(f"/{self.bucket}/{key}"), data)

    def page_request(self, prefix: str, cursor: str) -> HttpRequest:
        query = sorted_query({"restype": "container", "comp": "list", "prefix": prefix, "marker": cursor})
        return self.signed("GET", f"/{quote(self.bucket)}?{query}")

    def parse_page(self, body: bytes) -> tuple[list[str], str]:
        """An account with a hierarchical namespace lists its directories too."""
        page = parse_xml(body, "EnumerationResults")
        keys = [blob.findtext("Name", "") for blob in page.iterfind("Blobs/Blob")
                if blob.findtext("Properties/ResourceType") != "directory"]
        return keys, page.findtext("NextMarker", "")

    def means_absent(self, answer: HttpAnswer) -> bool:
        return answer.status == 404 and answer.code() == "BlobNotFound"

    def means_no_bucket(self, answer: HttpAnswer) -> bool:
        return answer.status == 404 and answer.code() == "ContainerNotFound"

    def variables(self) -> dict[str, str]:
        credential = self.credential()
        variables = self.repository_variables(f"azure:{self.bucket}:", type="azure", azure_container=self.bucket,
                                              azure_account=self.account, azure_key=credential,
                                              azure_key_type="shared" if self.is_shared else "sas")
        variables["AZURE_ACCOUNT_NAME"] = self.account
        variables["AZURE_ACCOUNT_KEY" if self.is_shared else "AZURE_ACCOUNT_SAS"] = credential
        return variables
