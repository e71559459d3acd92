# SPDX-License-Identifier: BSD-2-Clause
"""A client that checks every answer against the gateway's /openapi.json."""

import json
import re
from typing import Any, Iterator

import fixture

# Only some machines have the types of jsonschema.
# mypy: no-warn-unused-ignores
try:
    from jsonschema import Draft202012Validator  # type: ignore
except ImportError:
    fixture.restart_with_system_python("python3-jsonschema")

JSON = "application/json"
FORM = "multipart/form-data; boundary=b"


def form(parts: list[tuple[str, str]]) -> bytes:
    """Each character becomes one byte, so a part can hold binary data."""
    body = "".join(f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{text}\r\n'
                   for name, text in parts) + "--b--"
    return body.encode("latin-1")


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


class Client(fixture.Client):
    def __init__(self, address: str) -> None:
        super().__init__(address, Connection="close")
        document = super().send("GET", "/openapi.json").json
        self.document = expand(document, document)
        for schema in self.document["components"]["schemas"].values():
            Draft202012Validator.check_schema(schema)

    def check(self, value: Any, schema: Any) -> None:
        if isinstance(schema, str):
            schema = self.document["components"]["schemas"][schema]
        Draft202012Validator(schema).validate(value)

    def send(self, method: str, path: str, body: Any = None, /, **headers: str) -> fixture.Response:
        answer = super().send(method, path, body, **headers)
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
                self.check(json.loads(answer.data), schema)
        return answer

    def refusal(self, status: int, method: str, path: str, body: Any, **headers: str) -> str:
        problem = self.expect(status, method, path, body, **headers)
        return f"{problem['code']}: {problem['detail']}"

    def new_key(self, name: str, **fields: Any) -> dict[str, str]:
        """Returns the header with its secret."""
        return {"Authorization": "Bearer " + self.with_new_key(name, **fields).token}

    def events(self, method: str, path: str, body: Any = None,
               last: str = "", **more: str) -> Iterator[tuple[str, str, Any]]:
        """Yields the name, the id and the data of each event."""
        headers = {"Accept": "text/event-stream", "Last-Event-ID": last, "Content-Type": JSON,
                   **more}
        schemas = {"job": "JobSummary", "end": "Result" if path == "/compileandrun" else "Job"}
        with self.open(method, path, body, **headers) as response:
            assert response.status == 200, response.read()
            for event in fixture.read_events(response):
                name, data = event["event"], json.loads(event["data"])
                self.check(data, schemas.get(name, {}))
                yield name, event.get("id", ""), data
