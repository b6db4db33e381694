"""An archive in Amazon S3, or in another service with its API."""
import hashlib
import hmac
import json
import os
import time
from typing import Callable, NamedTuple
from urllib.parse import quote, urlsplit

from postgresql.server import Failure
from .bucket import BucketPlace, HttpAnswer, HttpRequest, HttpsClient, content_md5, parse_xml, sorted_query
from .identity import BRIEF_USE_S, ask_login, ask_metadata
from .keys import BucketKeys
from .place import Refusal
from .tokens import Renewed

AWS_ROLES_PATH = "/latest/meta-data/iam/security-credentials/"
AWS_LOGIN_SETTINGS = "SSO_SESSION", "SSO_START_URL", "ROLE_ARN", "AWS_ROLE_ARN", "CREDENTIAL_PROCESS", "LOGIN_SESSION"


class AwsKeys(NamedTuple):
    key_id: str
    secret: str
    token: str


def parse_aws_session(text: str, token_name: str) -> AwsKeys:
    try:
        session = json.loads(text)
        return AwsKeys(session["AccessKeyId"], session["SecretAccessKey"], session.get(token_name) or "")
    except (ValueError, KeyError, TypeError):
        raise Failure("AWS returned no credentials for the role; check the role's trust policy") from None


def aws_keys_of_role() -> AwsKeys:
    """By IMDSv2."""
    token = ask_metadata("PUT", "/latest/api/token", {"x-aws-ec2-metadata-token-ttl-seconds": "300"})
    headers = {"x-aws-ec2-metadata-token": token.decode()}
    role = ask_metadata("GET", AWS_ROLES_PATH, headers).decode().strip()
    return parse_aws_session(ask_metadata("GET", AWS_ROLES_PATH + role, headers).decode(), "Token")


def aws_keys_of_login(profile: str) -> AwsKeys:
    options = [f"--profile={profile}"] if profile else []
    output = ask_login("aws", "configure", "export-credentials", "--format", "process", *options)
    return parse_aws_session(output, "SessionToken")


def aws_authorization(request: HttpRequest, region: str, keys: AwsKeys) -> str:
    """Signature Version 4, over all headers."""
    path, _, query = request.target.partition("?")
    names = ";".join(sorted(request.headers))
    lines = "".join(f"{name}:{value}\n" for name, value in sorted(request.headers.items()))
    canonical = "\n".join([request.method, path, query, lines, names, request.headers["x-amz-content-sha256"]])

    date = request.headers["x-amz-date"]
    scope = f"{date[:8]}/{region}/s3/aws4_request"
    text = "\n".join(["AWS4-HMAC-SHA256", date, scope, hashlib.sha256(canonical.encode()).hexdigest()])

    digest = f"AWS4{keys.secret}".encode()
    for part in *scope.split("/"), text:
        digest = hmac.digest(digest, part.encode(), "sha256")
    return f"AWS4-HMAC-SHA256 Credential={keys.key_id}/{scope}, SignedHeaders={names}, Signature={digest.hex()}"


class S3Place(BucketPlace):
    def __init__(self, keys: BucketKeys) -> None:
        super().__init__(keys)
        self.region = keys.first("REGION", "AWS_REGION", "AWS_DEFAULT_REGION", default="us-east-1")
        named = keys.first("ENDPOINT", "ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL",
                           default=f"s3.{self.region}.amazonaws.com")
        endpoint = urlsplit(named if "://" in named else f"https://{named}")
        if endpoint.scheme != "https":
            raise Refusal(os.EX_NOINPUT, "an archive requires an https endpoint, and the endpoint "
                                         f"{endpoint.hostname} does not use https")

        self.client = HttpsClient(endpoint.netloc, keys.authorities)
        source = self.choose_source()
        self.credentials = Renewed(lambda: (source(), BRIEF_USE_S))

    def choose_source(self) -> Callable[[], AwsKeys]:
        keys = self.keys
        if keys.role:
            return aws_keys_of_role
        if not keys.has("AWS_ACCESS_KEY_ID") and keys.has(*AWS_LOGIN_SETTINGS) and keys.may_ask("aws"):
            return lambda: aws_keys_of_login(keys.first("PROFILE", default=""))

        given = AwsKeys(keys.first("AWS_ACCESS_KEY_ID"), keys.first("AWS_SECRET_ACCESS_KEY"),
                        keys.first("AWS_SESSION_TOKEN", default=""))
        return lambda: given

    def signed(self, method: str, target: str, data: bytes = b"") -> HttpRequest:
        keys = self.credentials.current()
        headers = {
            "host": self.client.host.removesuffix(":443"),
            "x-amz-content-sha256": hashlib.sha256(data).hexdigest(),
            "x-amz-date": time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()),
        }
        if keys.token:
            headers["x-amz-security-token"] = keys.token
        if method == "PUT":
            headers["content-md5"] = content_md5(data)

        request = HttpRequest(method, target, headers, data)
        request.headers["authorization"] = aws_authorization(request, self.region, keys)
        return request

    def object_request(self, method: str, key: str, data: bytes) -> HttpRequest:
        return self.signed(method, quote(f"/{self.bucket}/{key}"), data)

    def page_request(self, prefix: str, cursor: str) -> HttpRequest:
        query = sorted_query({"list-type": "2", "prefix": prefix, "continuation-token": cursor})
        return self.signed("GET", f"/{quote(self.bucket)}?{query}")

    def parse_page(self, body: bytes) -> tuple[list[str], str]:
        page = parse_xml(body, "ListBucketResult")
        keys = [key.text or "" for key in page.iterfind("{*}Contents/{*}Key")]
        if page.findtext("{*}IsTruncated") != "true":
            return keys, ""

        cursor = page.findtext("{*}NextContinuationToken")
        if not cursor:
            raise ValueError("NextContinuationToken")
        return keys, cursor

    def means_absent(self, answer: HttpAnswer) -> bool:
        return answer.status == 404 and answer.code() == "NoSuchKey"

    def means_no_bucket(self, answer: HttpAnswer) -> bool:
        return answer.status == 404 and answer.code() == "NoSuchBucket"

    def variables(self) -> dict[str, str]:
        variables = self.repository_variables(f"s3:https://{self.client.host}/{self.bucket}", type="s3",
                                              s3_bucket=self.bucket, s3_region=self.region,
                                              s3_endpoint=self.client.host, s3_uri_style="path")
        variables["AWS_DEFAULT_REGION"] = self.region
        if self.keys.role:  # both programs ask the metadata service, also in the middle of a long transfer
            return variables | {"PGBACKREST_REPO1_S3_KEY_TYPE": "auto"}

        keys = self.credentials.current()
        variables["AWS_ACCESS_KEY_ID"] = variables["PGBACKREST_REPO1_S3_KEY"] = keys.key_id
        variables["AWS_SECRET_ACCESS_KEY"] = variables["PGBACKREST_REPO1_S3_KEY_SECRET"] = keys.secret
        if keys.token:
            variables["AWS_SESSION_TOKEN"] = variables["PGBACKREST_REPO1_S3_TOKEN"] = keys.token
        return variables
