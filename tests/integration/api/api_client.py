# SPDX-License-Identifier: BSD-2-Clause
"""A client that checks every answer against the gateway's /openapi.json."""

import http.client
import json
import re
from dataclasses import dataclass
from typing import Any, Iterator

# Only some machines have the types of jsonschema.
# mypy: no-warn-unused-ignores
from jsonschema import Draft202012Validator  # type: ignore

JSON = "application/json"
FORM = "multipart/form-data; boundary=b"


@dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: Any  # parsed JSON, or bytes


def form(parts: list[tuple[str, str]]) -> str:
    return "".join(f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{text}\r\n'
                   for name, text in parts) + "--b--"


def expand(node: Any, document: Any) -> Any:
    """Replaces each $ref and allOf, and closes each object, so that an undocumented field fails."""
    if isinstance(node, list):
        return [expand(item, document) for item in node]
    if not isinstance(node, dict):
        return node
    node = {name: expand(value, document) for name, value in node.items()}
    if "$ref" in node:
        _, _, kind, name = node.pop("$ref").split("/")
        node = {**expand(document["components"][kind][name], document), **node}
    for part in node.pop("allOf", []):
        node = {**part, "properties": {**node.get("properties", {}), **part["properties"]},
                "required": node.get("required", []) + part.get("required", [])}
    return {**node, "additionalProperties": False} if "properties" in node else node


class Client:
    def __init__(self, address: str) -> None:
        self.address = address
        with self.open("GET", "/openapi.json", None, {}) as response:
            document = json.load(response)
        self.document = expand(document, document)
        for schema in self.document["components"]["schemas"].values():
            Draft202012Validator.check_schema(schema)

    def open(self, method: str, path: str, body: Any,
             headers: dict[str, str]) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection(self.address, timeout=200)
        connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                           {"Connection": "close", **headers})
        return connection.getresponse()

    def check(self, value: Any, schema: Any) -> None:
        if isinstance(schema, str):
            schema = self.document["components"]["schemas"][schema]
        Draft202012Validator(schema).validate(value)

    def send(self, method: str, path: str, body: Any = None, **headers: str) -> Answer:
        """In the names of headers, _ stands for -."""
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        with self.open(method, path, body, headers) as response:
            answer = Answer(response.status, response.headers, response.read())
        responses, = (item[method.lower()]["responses"]
                      for pattern, item in self.document["paths"].items()
                      if method.lower() in item
                      and re.fullmatch(re.sub("{.*?}", "[^/]+", pattern), path.split("?")[0]))
        promised = responses.get(str(answer.status), answer.status >= 400 and responses["default"])
        if answer.status != 204:
            media = answer.headers.get_content_type()
            other = promised.get("x-other-content", {}) if headers.get("Accept") != JSON else {}
            schema = {**promised["content"], **other}[media]["schema"]
            if media.endswith("json"):
                answer.body = json.loads(answer.body)
                self.check(answer.body, schema)
        return answer

    def expect(self, status: int, method: str, path: str, body: Any = None, **headers: str) -> Any:
        answer = self.send(method, path, body, **headers)
        assert answer.status == status, (method, path, answer)
        return answer.body

    def refusal(self, status: int, method: str, path: str, body: Any, **headers: str) -> str:
        problem = self.expect(status, method, path, body, **headers)
        return f"{problem['code']}: {problem['detail']}"

    def new_key(self, name: str, **fields: Any) -> dict[str, str]:
        """Returns the header with its secret."""
        secret = self.expect(201, "PUT", "/keys/" + name, fields)["secret"]
        return {"Authorization": "Bearer " + secret}

    def events(self, method: str, path: str, body: Any = None,
               last: str = "", **more: str) -> Iterator[tuple[str, str, Any]]:
        """Yields the name, the id and the data of each event."""
        headers = {"Accept": "text/event-stream", "Last-Event-ID": last, "Content-Type": JSON,
                   **more}
        schemas = {"job": "JobSummary", "end": "Result" if path == "/compileandrun" else "Job"}
        event = {}
        with self.open(method, path, body, headers) as response:
            assert response.status == 200, response.read()
            for line in response:
                field, _, value = line.decode().rstrip("\n").partition(": ")
                event[field] = value
                if field == "data":
                    name, data = event.pop("event"), json.loads(value)
                    self.check(data, schemas.get(name, {}))
                    yield name, event.pop("id", ""), data
