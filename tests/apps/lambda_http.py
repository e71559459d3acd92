# SPDX-License-Identifier: BSD-2-Clause
"""The requests for web applications in Lambda packages, which all have the same routes.

This module plays API Gateway for the runtime client, while jsl gets the HTTP request itself. The
comparison therefore also covers the events that jsl creates, and how it reads their results.
"""

import base64
from dataclasses import dataclass, field
from typing import Any, Callable
from urllib.parse import parse_qs, unquote

from fixture import same
from lambda_runtime import Function

Event = dict[str, Any]
BYTES = bytes(range(256))
ORDER = '{"item":"Käse","count":2}'.encode()
CONTEXT: Event = {"accountId": "000000000000", "apiId": "shop", "requestId": "1",
                  "stage": "$default"}
CLIENT = {"sourceIp": "127.0.0.1", "userAgent": ""}


@dataclass
class Request:
    method: str
    path: str
    query: str = ""
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)


# Each request has its status, and the body of the response unless the framework chooses it.
REQUESTS = [
    (Request("GET", "/items/tea", "tag=gr%C3%BCn"), 200, "tea [grün]".encode()),
    (Request("GET", "/items/tea", "tag=a&tag=b+c"), 200, None),
    (Request("POST", "/orders", "", ORDER, {"Content-Type": "application/json"}), 201, ORDER),
    (Request("POST", "/orders", "", b"{", {"Content-Type": "application/json"}), 400, None),
    (Request("POST", "/bytes", "", BYTES, {"Content-Type": "application/octet-stream"}), 200,
     BYTES),
    (Request("POST", "/login", "", b"user=ann", {
        "Content-Type": "application/x-www-form-urlencoded", "Cookie": "theme=dark; id=1"}), 200,
     b"ann dark"),
    (Request("GET", "/missing"), 404, None),
]


def body_members(body: bytes, is_text: bool) -> Event:
    return {"body": (body if is_text else base64.b64encode(body)).decode() or None,
            "isBase64Encoded": bool(body) and not is_text}


def rest_api_event(request: Request, headers: dict[str, str]) -> Event:
    """Payload format 1.0."""
    query = parse_qs(request.query)
    route = {"httpMethod": request.method, "path": request.path}
    return route | body_members(request.body, request.body != BYTES) | {
        "resource": "/{proxy+}", "pathParameters": {"proxy": request.path[1:]},
        "headers": headers,
        "multiValueHeaders": {name: [value] for name, value in headers.items()},
        "queryStringParameters": {name: values[-1] for name, values in query.items()} or None,
        "multiValueQueryStringParameters": query or None,
        "requestContext": CONTEXT | route | {"identity": CLIENT, "protocol": "HTTP/1.1"}}


def function_url_event(request: Request, headers: dict[str, str]) -> Event:
    """Payload format 2.0."""
    query = parse_qs(request.query)
    event = body_members(request.body, headers.get("Content-Type") == "application/json") | {
        "version": "2.0", "routeKey": "$default",
        "rawPath": request.path, "rawQueryString": request.query,
        "cookies": headers["Cookie"].split("; ") if "Cookie" in headers else None,
        "headers": {name.lower(): value for name, value in headers.items()},
        "queryStringParameters": {name: ",".join(values) for name, values in query.items()} or None,
        "requestContext": CONTEXT | {"http": CLIENT | {
            "method": request.method, "path": unquote(request.path), "protocol": "HTTP/1.1"}}}
    return {name: value for name, value in event.items() if value is not None}


def header_values(result: Event, wanted: str) -> set[str]:
    pairs = [*(result.get("multiValueHeaders") or {}).items(),
             *((name, [value]) for name, value in (result.get("headers") or {}).items()),
             ("set-cookie", result.get("cookies") or [])]
    return {value for name, values in pairs if name.lower() == wanted for value in values}


def compare(function: Function, make_event: Callable[[Request, dict[str, str]], Event],
            requests: list[tuple[Request, int, bytes | None]] = REQUESTS) -> None:
    site = function.run.function(function.name)
    for request, status, expected_body in requests:
        target = f"{request.path}?{request.query}".rstrip("?")
        what = f"{request.method} {target}"
        headers = site.headers | request.headers | {"Content-Length": str(len(request.body))}
        result = function.reference.invoke(make_event(request, headers))
        text = result.get("body") or ""
        body = base64.b64decode(text) if result.get("isBase64Encoded") else text.encode()
        same(f"{what} on the runtime client", (status, expected_body or body),
             (result["statusCode"], body))
        response = site.send(request.method, target, request.body, **headers)
        same(f"{what} on jsl", (status, body), (response.status, response.data))
        for name in "content-type", "set-cookie":
            if values := header_values(result, name):
                same(f"{name} of {what}", values, set(response.headers.get_all(name, [])))
