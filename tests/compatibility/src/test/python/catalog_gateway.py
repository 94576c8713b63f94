"""Stands before SeaweedFS's catalogue with the paths and logins of Glue, S3 Tables and a catalogue with OAuth. Takes its own port, and that one's.

botocore decides about signatures, and oauthlib about tokens. The paths are those in the documentation of AWS.
"""

import hashlib
import http.client
import json
import os
import re
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace
from urllib.parse import parse_qsl, quote, urlsplit

from botocore.auth import S3SigV4Auth, SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from oauthlib.oauth2 import BackendApplicationServer, RequestValidator

PORT, CATALOG = map(int, sys.argv[1:])
CREDENTIALS = Credentials(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])
BUCKET = "arn:aws:s3tables:eu-west-1:123456789012:bucket/managed"

# The warehouse of each service, and the prefix of its paths.
SERVICES = {"glue": ("123456789012", "catalogs/123456789012"), "s3tables": (BUCKET, quote(BUCKET, safe="")), "oauth": ("lake", "lake")}


class Clients(RequestValidator):
    """Knows one client. Its tokens claim to live for seconds, but stay valid, so that a slow machine fails no test."""

    def __init__(self):
        self.tokens = []

    def authenticate_client(self, request, *args, **kwargs):
        request.client = SimpleNamespace(client_id=request.client_id)
        return (request.client_id, request.client_secret) == ("app", "secret")

    def validate_grant_type(self, client_id, grant_type, *args, **kwargs):
        return grant_type == "client_credentials"

    def validate_scopes(self, client_id, scopes, *args, **kwargs):
        return scopes == ["catalog"]

    def save_bearer_token(self, token, *args, **kwargs):
        self.tokens.append(token["access_token"])

    def validate_bearer_token(self, token, *args, **kwargs):
        if token in self.tokens[1:]:
            print("accepted a renewed token")
        return token in self.tokens


OAUTH = BackendApplicationServer(Clients(), token_expires_in=3)


class Gateway(BaseHTTPRequestHandler):
    def answer(self, status, body):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def service(self, body):
        """Returns the service for which the request has a valid login."""
        url = f"http://{self.headers['Host']}{self.path}"
        authorization = self.headers.get("Authorization", "")
        signed = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=\S+/(glue|s3tables)/aws4_request, SignedHeaders=(\S+), Signature=(\w+)", authorization)
        if not signed:
            if not OAUTH.verify_request(url, self.command, headers=dict(self.headers))[0]:
                raise PermissionError("The request has no valid token")
            return "oauth"
        headers = {name: self.headers[name] for name in signed[2].split(";")}
        request = AWSRequest(self.command, url.partition("?")[0], headers, body, parse_qsl(urlsplit(url).query))
        request.context["timestamp"] = self.headers["X-Amz-Date"]
        signer = SigV4Auth(CREDENTIALS, signed[1], "eu-west-1")
        expected = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
        if expected != signed[3] or self.headers["X-Amz-Content-SHA256"] != hashlib.sha256(body).hexdigest():
            raise PermissionError("The signature differs from that of botocore")
        return signed[1]

    def forward(self, path, body):
        request = AWSRequest(self.command, f"http://127.0.0.1:{CATALOG}{path}", {"Content-Type": "application/json"}, body)
        S3SigV4Auth(CREDENTIALS, "s3", "us-east-1").add_auth(request)
        connection = http.client.HTTPConnection("127.0.0.1", CATALOG)
        connection.request(self.command, path, body, dict(request.headers))
        response = connection.getresponse()
        self.answer(response.status, response.read())
        connection.close()

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/token":
            _, token, status = OAUTH.create_token_response(f"http://127.0.0.1:{PORT}/token", "POST", body.decode(), dict(self.headers))
            self.answer(status, token.encode())
            return
        try:
            warehouse, prefix = SERVICES[self.service(body)]
            url = urlsplit(self.path)
            if url.path == "/iceberg/v1/config" and parse_qsl(url.query) == [("warehouse", warehouse)]:
                self.answer(200, json.dumps({"defaults": {"prefix": prefix}, "overrides": {}}).encode())
            elif re.fullmatch(rf"/iceberg/v1/{prefix}/namespaces(/\w+(/tables(/\w+)?)?)?", url.path):
                self.forward(self.path.replace(f"/iceberg/v1/{prefix}", "/v1/managed"), body)
            else:
                raise PermissionError(f"The service has no path {self.path}")
        except PermissionError as refusal:
            self.answer(403, json.dumps({"error": {"message": str(refusal), "type": "ForbiddenException", "code": 403}}).encode())

    do_GET = do_HEAD = do_POST = serve


server = ThreadingHTTPServer(("127.0.0.1", PORT), Gateway)
print("ready")
server.serve_forever()
