# SPDX-License-Identifier: BSD-2-Clause
"""Reads constants, settings, metrics and problems from the C and Java sources of the programs."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from table import SchemaError, Tables

STRING = r'"(?:[^"\\\n]|\\.)*"'
COMMENT_OR_LITERAL = re.compile(rf"""/\*.*?\*/|//[^\n]*|({STRING}|'(?:[^'\\]|\\.)')""", re.DOTALL)
REFERENCE = re.compile(r"\b(?:([A-Za-z_][\w/]*\.(?:c|h|java)):)?"
                       r"([a-z][a-z-]*\.[\w.-]+|[A-Za-z_]\w*)")
# The name of a metric begins a row of a table, or follows the buffer in a call.
METRIC = re.compile(rf'(?:\{{|\(out,\s*)"([a-z_]+)",((?:\s*{STRING},)+)')
METRIC_TYPES = ("counter", "gauge", "histogram")


class Metric(NamedTuple):
    name: str
    help: str
    label: str = ""  # only if the call that declares the metric also writes its samples


class Programs:
    def __init__(self, source: Path, fields: Tables) -> None:
        self.source = source
        self.fields = fields
        self.texts = {f"/{path.relative_to(source)}": path.read_text("utf-8")
                      for root in ("include", "java", "lib")
                      for path in sorted((source / root).rglob("*"))
                      if path.suffix in (".c", ".h", ".java")}

    def code(self, path: str) -> str:
        """Returns a file without comments, and with continued lines and strings joined."""
        text = COMMENT_OR_LITERAL.sub(lambda match: match[1] or " ", self.texts[path])
        return re.sub(r'\\\n|"\s*\n\s*"', "", text)

    def definitions(self, name: str, file: str) -> list[tuple[str, str]]:
        """Returns the path and the expression of each definition in the files that end so."""
        member = r"\." if name.islower() else r"\b"
        pattern = rf"#define[ \t]+{name}[ \t]+(.+)|{member}{name} =\s([^,;}}]+)"
        return [(path, macro or other) for path, text in self.texts.items()
                if (not file or path.endswith(file)) and name in text
                for macro, other in re.findall(pattern, self.code(path))]

    def constant(self, name: str, file: str, user: str) -> int:
        """As in C, a constant of the file that uses it hides those of other files."""
        found = self.definitions(name, file or user)
        if not found and not file:
            found = self.definitions(name, "")
        if not found:
            raise SchemaError(f"{name} is not defined in {file[1:] or 'the sources'}")
        if len(found) > 1:
            paths = ", ".join(path[1:] for path, _ in found)
            raise SchemaError(f"{name} is defined in {paths}; write FILE:{name}")
        path, expression = found[0]
        return self.evaluate(expression, path)

    def setting(self, section: str, name: str, is_max: bool) -> int:
        path = "/lib/app/daemon/conf_keys.c"
        code = self.code(path)
        array = re.search(rf'\{{"{section}", false, (\w+)\}}', code)
        rows = array and re.search(rf" {array[1]}\[\] = \{{(.*?)\n\}};", code, re.DOTALL)
        row = rows and re.search(rf'U(?:32|64)\("{name}",([^()]*)\)', rows[1])
        if not row:
            raise SchemaError(f"{section}.{name} is neither a field nor a numeric setting")
        *_, highest, default = row[1].split(",")
        return self.evaluate(highest if is_max else default, path)

    def value(self, file: str | None, name: str, user: str) -> int:
        if "." not in name:
            return self.constant(name, f"/{file}" if file else "", user)
        is_max = name.endswith(".max")
        group, _, member = name.removesuffix(".max").partition(".")
        for field in self.fields.get(group, []):
            if field.name == member:
                return field.max if is_max else field.default
        return self.setting(group, member, is_max)

    def evaluate(self, expression: str, user: str = "") -> int:
        """Computes integer arithmetic. `user` is the path of the file that has the expression."""
        text = re.sub(r"\bU?INT\d+_C|(?<![\w.])(\d[\d_]*)[uUlL]+\b", r"\1", expression)
        text = REFERENCE.sub(lambda match: str(self.value(match[1], match[2], user)), text)
        if not re.fullmatch(r"[\d_\s()<>*/+-]+", text):
            raise SchemaError(f"'{expression.strip()}' is not integer arithmetic")
        return int(eval(f"({text.replace('/', '//')})"))

    def metrics(self) -> Iterator[Metric]:
        for path in (path for path, text in self.texts.items() if "jsl_metrics_" in text):
            for name, rest in METRIC.findall(self.code(path)):
                strings = [string[1:-1] for string in re.findall(STRING, rest)]
                yield Metric(f"jsl_{name}", *(s for s in strings if s not in METRIC_TYPES))

    def problems(self, path: str) -> dict[str, str]:
        """Returns the code for each enumerator."""
        return dict(re.findall(r'\[(\S*PROBLEM\S+)\] =\s+"(\w+)"', self.code(path)))

    def function_problems(self) -> list[str]:
        return list(self.problems("/lib/app/store/model/problems.c").values())

    def cluster_problems(self) -> dict[str, str]:
        """Returns the status for each code, which follows from its place in the enum."""
        path = "/lib/app/daemon/problems.c"
        codes = self.problems(path)
        order = re.findall(r"(JSL_PROBLEM_\w+),", self.code("/lib/app/daemon/problems.h"))
        first_degraded = re.search(r"code < (\w+) \? JSL_HEALTH_DOWN", self.code(path))
        if not first_degraded:
            raise SchemaError("jsl_problem_status() has changed; adapt programs.py")
        down = order[:order.index(first_degraded[1])]
        return {code: "down" if name in down else "degraded" for name, code in codes.items()}
