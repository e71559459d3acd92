# SPDX-License-Identifier: BSD-2-Clause
"""What a test can declare in its line test-needs, beyond the build dependencies."""

import glob
import os
import shutil

JARS = "/usr/share/java"
LIBRARIES = "/usr/lib/*"

# For each need its Debian packages, each with a program or file that shows that it is installed.
NEEDS: dict[str, dict[str, str]] = {
    "apprise": {"apprise": "apprise"},
    "aws": {"awscli": "/usr/bin/aws", "python3-boto3": "/usr/lib/python3/dist-packages/boto3"},
    "btrfs": {"btrfs-progs": "mkfs.btrfs"},
    "caddy": {"caddy": "caddy"},
    "ceph": {"ceph-common": "rbd", "ceph-mon": "ceph-mon", "ceph-osd": "ceph-osd",
             "rbd-fuse": "rbd-fuse", "systemd": "systemd-socket-activate"},
    "checkstyle": {"checkstyle": "checkstyle"},
    "chromium": {"chromium": os.environ.get("CHROMIUM", "chromium"),
                 "fonts-dejavu-core": "/usr/share/fonts/*/dejavu/DejaVuSans.ttf"},
    "clang-format": {"clang-format-19": "clang-format-19"},
    "doxygen": {"doxygen": "doxygen"},
    "ext4": {"e2fsprogs": "mkfs.ext4"},
    "fonts": {"libfontconfig1": f"{LIBRARIES}/libfontconfig.so.1",
              "libharfbuzz0b": f"{LIBRARIES}/libharfbuzz.so.0"},
    "git": {"git": "git"},
    "glib": {"libglib2.0-dev": f"{LIBRARIES}/pkgconfig/glib-2.0.pc"},
    "h2": {"libh2-java": f"{JARS}/h2.jar"},
    "iproute2": {"iproute2": "ip"},
    "jackson": {"libjackson2-databind-java": f"{JARS}/jackson-databind.jar"},
    "jdbc": {"libhikaricp-java": f"{JARS}/HikariCP.jar",
             "libpostgresql-jdbc-java": f"{JARS}/postgresql.jar"},
    "junit": {"junit5": f"{JARS}/junit-jupiter-engine.jar"},
    "libuv": {"libuv1-dev": f"{LIBRARIES}/pkgconfig/libuv.pc"},
    "linters": {name: name for name in ("clang-tidy", "cppcheck", "shellcheck")},
    "lmdb": {"liblmdb-dev": "/usr/include/lmdb.h"},
    "lmdb-utils": {"lmdb-utils": "mdb_dump"},
    "maven": {"maven": "mvn"},
    "nginx": {"nginx": "nginx"},
    "npm": {"npm": "npm"},
    "pebble": {"pebble": "pebble"},
    "postgresql": {"postgresql": "/usr/lib/postgresql/*/bin/initdb"},
    "qemu": {"arch-test": "arch-test", "e2fsprogs": "mkfs.ext4",
             "mmdebstrap": "mmdebstrap", "openssh-client": "ssh",
             "qemu-system-arm": "qemu-system-aarch64", "qemu-system-x86": "qemu-system-x86_64",
             "qemu-user-static": "/usr/lib/binfmt.d/qemu-aarch64.conf", "qemu-utils": "qemu-img"},
    "rabbitmq": {"python3-pika": "/usr/lib/python3/dist-packages/pika",
                 "rabbitmq-server": "/usr/lib/rabbitmq/bin/rabbitmq-server"},
    "restic": {"restic": "restic"},
    "spin": {"spin": "spin"},
    "strace": {"strace": "strace"},
    "tar": {"bzip2": "bzip2", "libarchive-tools": "bsdtar", "xz-utils": "xz", "zstd": "zstd"},
    "tomcat": {"libjakarta-annotation-api-java": f"{JARS}/jakarta-annotation-api.jar",
               "libtomcat10-embed-java": f"{JARS}/tomcat10-embed-core.jar"},
    "tsan": {"libtsan2": f"{LIBRARIES}/libtsan.so.2"},
    "xfs": {"xfsprogs": "mkfs.xfs"},
}


def is_present(sign: str) -> bool:
    if sign.startswith("/"):
        return bool(glob.glob(sign))
    return bool(shutil.which(sign, path=f"{os.environ['PATH']}:/usr/sbin:/sbin"))


def missing_packages(needs: frozenset[str]) -> list[str]:
    return sorted(package for need in needs for package, sign in NEEDS[need].items()
                  if not is_present(sign))
