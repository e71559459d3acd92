# SPDX-License-Identifier: BSD-2-Clause
"""The configuration, and a request that has been checked against it.

Only numbers and the name of a configured pool pass from the sender to a path or a command line.
"""

import dataclasses
import json
import re
import tomllib
import uuid
from pathlib import Path

from .system import Refusal

OPTION = "JSL_DISK_OPTION_"
SIZE_MAX_GB = 65536


@dataclasses.dataclass(frozen=True)
class Config:
    pools: list[str]
    ceph_conf: str = "/etc/ceph/ceph.conf"
    ceph_user: str = "jsl"
    user: str = "jsl"  # who gets the files
    directory: str = "/run/jsl-disk-rbd"  # only root may write there
    timeout_s: int = 60  # of one request to Ceph


@dataclasses.dataclass(frozen=True)
class Request:
    config: Config
    verb: str
    pool: str
    id: str
    epoch: int
    size_bytes: int

    @property
    def image(self) -> str:
        return f"jsl-{self.id}"

    @property
    def file_system_uuid(self) -> str:
        return str(uuid.uuid5(uuid.NAMESPACE_OID, self.image))

    @property
    def directory(self) -> Path:
        return Path(self.config.directory).resolve() / self.id


def read_config(path: Path) -> Config:
    try:
        config = Config(**tomllib.loads(path.read_text("utf-8-sig")))
    except (OSError, TypeError, ValueError) as error:
        raise Refusal(f"{path} cannot be used: {error}") from None
    if not isinstance(config.pools, list) or not config.pools:
        raise Refusal(f'{path} must list the pools, as in: pools = ["jsl"]')
    if not re.fullmatch(r"/[\w./-]+", str(config.directory)):
        raise Refusal(f"the directory in {path} must be an absolute path without spaces")
    return config


def choose_pool(config: Config, fields: dict[str, str]) -> str:
    options = {name.removeprefix(OPTION).lower(): text for name, text in fields.items()
               if name.startswith(OPTION)}
    pool = options.pop("pool", None)
    if options:
        raise Refusal(f"the driver rbd has no option {min(options)!a:.80}; its only option is pool")
    if pool not in config.pools:
        cause = "no pool is named" if pool is None else f"the pool {pool!a:.80} is not allowed"
        raise Refusal(f"{cause}; set the option pool to one of: {', '.join(config.pools)}")
    return str(pool)


def read_number(fields: dict[str, str], name: str, least: int, most: int) -> int:
    text = fields.get(name, "")
    if not re.fullmatch("[0-9]{1,20}", text) or not least <= int(text) <= most:
        raise Refusal(f"{name} is {text!a:.80}, and must be a number from {least} to {most}")
    return int(text)


def parse(config: Config, line: bytes) -> Request:
    try:
        fields = {name: str(value) for name, value in json.loads(line).items()}
    except (AttributeError, RecursionError, ValueError):
        raise Refusal("the request is too long, or is not a JSON object") from None
    id = fields.get("JSL_DISK_ID", "")
    if not re.fullmatch("[0-9a-f]{16}", id):
        raise Refusal(f"JSL_DISK_ID is {id!a:.80}, and must have 16 hexadecimal digits")
    return Request(config, fields.get("verb", ""), choose_pool(config, fields), id,
                   read_number(fields, "JSL_DISK_EPOCH", 0, 2 ** 64 - 1),
                   read_number(fields, "JSL_DISK_SIZE_GB", 1, SIZE_MAX_GB) << 30)
