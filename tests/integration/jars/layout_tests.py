# SPDX-License-Identifier: BSD-2-Clause
"""The layouts of archives in a real runner: fat jars, directories and packages for Lambda."""
import os
import subprocess
import tempfile
import textwrap
from dataclasses import replace
from pathlib import Path

from jar_runner import FILES, HOMES, TOP, Json, feature_of, manifest, sample, store
from jar_tests import LAMBDA, MAIN, PROBE, Case, function, library, program
from zips import Item, ntfs_time, pack, unix_time, zeros

NOBODY = 65534
LAUNCHER = 'org.springframework.boot.loader.launch.JarLauncher'


def thin(*libraries: str) -> bytes:
    """A jar without classes. The lines of a manifest have at most 72 bytes."""
    lines = textwrap.wrap('Class-Path: ' + ' '.join(libraries), 70, drop_whitespace=False)
    return pack([manifest(MAIN, '\r\n '.join(lines))])


def directory(*items: Item, **spec: object) -> Json:
    return {'application': 1, 'archive': store(pack(items)), **spec}


def application(*items: Item, **spec: object) -> Json:
    return directory(Item('run.jar', thin('lib/boot/probe-1.0.jar', 'optional.jar')),
                     Item('lib/boot/probe-1.0.jar', function()), Item('conf/a', b'packed'),
                     Item('logs/'), *items, main_jar='run.jar', **spec)


def nested(item: Item) -> Item:
    return replace(item, name=f'BOOT-INF/classes/{item.name!s}')


def boot(*items: Item, launcher: str = LAUNCHER, lines: tuple[str, ...] = (),
         **spec: object) -> Json:
    """A Spring Boot jar without directory entries. It lacks the launcher, so it needs extract."""
    return directory(manifest(f'Main-Class: {launcher}', f'Start-Class: {PROBE}', *lines),
                     nested(sample('Probe')), *items, extract=1, **spec)


def nested_library(name: str) -> Item:
    return Item(f'BOOT-INF/lib/{name}.jar', library(Item('r', name.encode())))


class Quick(Case):
    def test_extracted_jar_keeps_the_order_of_the_launcher(self) -> None:
        spec = boot(nested(Item('r', b'classes')), nested_library('b'), nested_library('a'),
                    Item('BOOT-INF/classpath.idx', b'- "BOOT-INF/lib/a.jar"'), Item('r', b'root'),
                    nested(manifest('Implementation-Version: 0')),
                    lines=('Add-Opens: java.base/java.util', 'Implementation-Version: 1.2'))
        path = ('/jsl/jars/0/unnamed.jar:/jsl/jars/shadowed/unnamed.jar:'
                '/var/task/BOOT-INF/lib/b.jar:/var/task/BOOT-INF/lib/a.jar')
        self.expect({'property java.class.path': path, 'resources r': 'root classes b a',
                     'protocol /app/': 'jar', 'open java.util': 'true', 'version': '1.2'}, **spec)
        self.refused(f'not found in the archive: "{LAUNCHER}"', **spec | {'extract': 0})

    def test_directory(self) -> None:
        self.expect({'source': 'lib/boot/probe-1.0.jar', 'read conf/a': 'packed',
                     'write logs/new': 'logs/new'}, **application())

    def test_exact_times_are_kept(self) -> None:
        exact = ntfs_time(1714521601234)
        spec = application(Item('a.jar', date=0, extra=exact), Item('cut', extra=exact[:12]),
                           Item('unix', extra=unix_time(1714521601)),
                           Item('both', extra=exact + unix_time(1714521601)),
                           Item('constant', extra=ntfs_time(1000)))
        self.expect({'modified a.jar': '1714521601234', 'modified cut': '1580688000000',
                     'modified unix': '1714521601000', 'modified both': '1714521601234',
                     'modified constant': '1580688000000'}, **spec)


class FatJar(Case):
    def expect_as_java(self, answers: dict[str, str], jar: bytes, home: str) -> None:
        archive = store(jar)
        plain = subprocess.check_output([f'{home}/bin/java', '-jar', FILES / archive['sha256']],
                                        input='\n'.join(answers), text=True)
        self.assertEqual(plain.splitlines(), list(answers.values()))
        self.runner = self.start(java_home=home)
        self.expect(answers, archive=archive)
        self.expect(answers, **directory(Item('app.jar', jar), main_jar='app.jar'))

    def test_behaves_as_with_java(self) -> None:
        twice = [Item(name, data) for name in ('r', 'META-INF/r') for data in (b'first', b'last')]
        jar = b'#!/bin/sh\n' + program(
            sample('Agent'), Item('c', comment=b'UNPACK:0'), *twice,
            lines=('Launcher-Agent-Class: app.Agent', 'Add-Opens: java.base/java.util',
                   'Enable-Native-Access: ALL-UNNAMED'))
        answers = {'resources r': 'last', 'resources META-INF/r': 'last', 'comment /c': 'UNPACK:0',
                   'property agent': 'early', 'open java.util': 'true'}
        for home in HOMES:
            with self.subTest(home):
                native = {'native': 'true'} if feature_of(home) >= 22 else {}
                self.expect_as_java(answers | native, jar, home)

    def test_agent_runs_only_before_the_main_class(self) -> None:
        archive = store(program(sample('Lambda'), lines=('Launcher-Agent-Class: Missing',)))
        self.ok(archive=archive, compile_only=1)
        self.ok(archive=archive, handler=LAMBDA, try_start=1)
        self.refused('Launcher-Agent-Class "Missing" did not start', archive=archive)

    def test_war_has_its_extension(self) -> None:
        self.expect({'property java.class.path': '/jsl/jars/0/unnamed.war'},
                    archive=store(program(Item('WEB-INF/web.xml'))))


class Extracted(Case):
    def test_launcher_of_spring_boot_2(self) -> None:
        self.expect({'property java.class.path': '/jsl/jars/0/unnamed.jar'},
                    **boot(launcher='org.springframework.boot.loader.JarLauncher'))

    def test_handler_and_launcher_agent(self) -> None:
        spec = boot(nested(sample('Lambda')), nested(sample('Agent')), nested_library('a'),
                    lines=('Launcher-Agent-Class: app.Agent',), lambda_layout=1)
        self.expect({'property agent': 'early'}, **spec)
        self.expect({'resources r': 'a', 'protocol /app/': 'jar'}, handler=LAMBDA, **spec)

    def test_other_archives_keep_their_layout(self) -> None:
        for name in 'WarLauncher', 'PropertiesLauncher':
            self.refused(name, **boot(launcher=LAUNCHER.replace('JarLauncher', name)))
        self.refused(LAUNCHER, **boot(Item('BOOT-INF/lib/a.zip', library())))
        self.refused(LAUNCHER, **boot(*[nested_library(str(i)) for i in range(447)]))
        self.expect({'property java.class.path': '/jsl/jars/0/unnamed.jar'},
                    application=1, extract=1, archive=store(program(nested_library('a'))))

    def test_most_libraries(self) -> None:
        self.ok(**boot(*[nested_library(str(i)) for i in range(446)], Item('r'), nested(Item('r')),
                       jars=[store(library())] * 64))

    def test_limits(self) -> None:
        self.refused('The nested jar "BOOT-INF/lib/z.jar" unpacks to more than 2 MB',
                     **boot(Item('BOOT-INF/lib/z.jar', pack([zeros('z', 3)])), archive_mb=2))
        self.refused('needs Java 99', **boot(nested(sample('Probe', 99))))


class Directory(Case):
    def test_class_path_is_part_of_the_key(self) -> None:
        items = [sample('Probe'), Item('r', b'top'), Item('conf/r', b'conf'), Item('lib/._a.jar'),
                 *[Item(f'lib/{name}.jar', library(Item('r', name.encode())))
                   for name in ('b', 'a', 'deeper/c')]]
        self.expect({'resources r': 'conf a b top extra'},
                    **directory(*items, main=PROBE, class_path=['conf', 'lib/*', '.'],
                                jars=[store(pack([Item('r', b'extra')]))]))
        for jar in 'lib/a.jar', 'lib/b.jar':
            self.expect({'property java.class.path': f'/var/task:/var/task/{jar}'},
                        **directory(*items, main=PROBE, class_path=['.', jar]))
        self.expect({'property user.dir': '/tmp', 'resources r': 'top a b'},
                    **directory(*items, main=PROBE))

    def test_hundreds_of_jars(self) -> None:
        names = [f'lib/{i}.jar' for i in range(500)]
        items = [Item('run.jar', thin('probe.jar', *names)), Item('probe.jar', function()),
                 *[Item(name, pack([Item('r', b'.')])) for name in names]]
        answers = {'resources r': ' '.join('.' * len(names))}
        # A higher limit of threads would bring enough descriptors by itself.
        self.expect(answers, **directory(*items, main_jar='run.jar', processes=1))
        self.expect(answers, **directory(*items, class_path=['probe.jar', 'lib/*'],
                                         handler=LAMBDA, instance=1))

    def test_most_jars_and_files(self) -> None:
        self.expect({'read 63': 'x'},
                    **application(jars=[store(library())] * 64,
                                  stored_files=[store(b'x', str(i)) for i in range(64)]))


class ForLambda(Case):
    def test_shaded_jar_is_unpacked(self) -> None:
        archive = store(function(
            manifest(MAIN, 'Multi-Release: true', 'Implementation-Version: 1.2'),
            *[Item(f'META-INF/versions/{n}/r', str(n).encode()) for n in (11, 9, 99)],
            Item('r', b'base'), Item('lib/a.jar', library())))
        spec: Json = {'application': 1, 'lambda_layout': 1, 'archive': archive, 'handler': LAMBDA}
        for home in HOMES:
            self.runner = self.start(java_home=home)
            self.expect({'protocol /r': 'file', 'resources r': '11', 'version': '1.2',
                         'property java.class.path': '/var/task:/var/task/lib/a.jar',
                         'property user.dir': '/var/task', 'write new': 'failed'},
                        **spec)
        for needed in 'application', 'lambda_layout', 'handler':
            self.expect({'protocol /r': 'jar'}, **{k: v for k, v in spec.items() if k != needed})
        self.runner = self.start(only_programs=1)
        self.expect({'protocol /r': 'jar'}, **spec)

    def test_http_handler_keeps_its_jar(self) -> None:
        spec = directory(manifest('Multi-Release: true'), sample('Located'), lambda_layout=1)
        self.assertEqual(self.ok(handler='app.Located', **spec)['returned'], 'jar')
        self.assertEqual(self.ok(handler='app.Located::protocol', **spec)['returned'], '"file"')


class Remedies(Case):
    def test_refusals(self) -> None:
        dist = [Item('app/lib/a.jar', program()), Item('app/run.jar', thin('no%20such.jar'))]
        cases = {
            'with Tomcat, as doc/guides/frameworks.md': directory(Item('WEB-INF/web.xml'), *dist),
            'with --main-jar "app/run.jar"': directory(*dist),
            'Name a class with --main or --handler': directory(Item('a.jar', b'text')),
            '--class-path that includes "app/lib/*"': directory(*dist, main=PROBE),
            'Did you mean "app/run.jar" in --main-jar?': directory(*dist, main_jar='run.jar'),
            'The main jar "app" is a directory': directory(*dist, main_jar='app'),
            'The main jar "a" is no jar': directory(Item('a'), main_jar='a'),
            '"../x" is outside the archive': directory(*dist, class_path=['../x']),
            '"x/" is not in the archive. Give --class-path': directory(*dist, class_path=['x/*']),
            'The class path "*" matches no jar': directory(*dist, class_path=['*']),
            'has no main class': directory(Item('a.jar', b'text'), class_path=['*']),
            'Class-Path are missing: "no such.jar"': directory(dist[1], main_jar='app/run.jar'),
            'Class-Path are missing: "lib/b.jar". Deploy a directory': {
                'archive': store(thin('lib/a.jar', 'lib/b.jar')),
                'jars': [store(library(), 'a.jar')]},
            '"conf" conflicts with': application(stored_files=[store(b'x', 'conf')]),
            '"conf/a/b" conflicts with': application(stored_files=[store(b'x', 'conf/a/b')]),
            'more than 64 path components': application(
                stored_files=[store(b'x', 'd/' * 120 + 'x')])}
        for message, spec in cases.items():
            with self.subTest(message):
                self.refused(message, compile_only=1, find_handler=1, **spec)

    def test_library_that_is_missed_later(self) -> None:
        self.assertIn('Class-Path are missing: "optional.jar"',
                      self.runner.run(**application(input='class Optional'))['detail'])


class SizeLimit(Case):
    options = {'archive_mb': 2, 'archive_mb_max': 430}

    def test_default_and_maximum(self) -> None:
        archive = store(program(zeros('z', 2)))
        self.refused('more than 2 MB (3 MB). Use --archive-mb', application=1, archive=archive)
        self.ok(application=1, archive=archive, archive_mb=3)
        self.ok(archive=archive)
        self.refused('The file "f" and the files before it unpack to more than 2 MB',
                     **application(stored_files=[store(bytes(2 << 20), 'f')]))
        self.refused('Above 430 MB, the operator must raise functions { max-archive-mb }',
                     **application(zeros('z', 430), archive_mb=999))

    def test_large_jar(self) -> None:
        archive = store(program(zeros('BOOT-INF/lib/large.jar', 423)))
        self.refused('more than 250 MB (424 MB). Only a function', archive=archive)
        self.ok(application=1, archive=archive, archive_mb=424)


class View(Case):
    """What the working directory offers on every kind of worker."""

    def test_changes_are_private(self) -> None:
        spec = application(Item('old'), zeros('large', 2))
        for _ in range(2):
            self.expect({'list .': 'conf large lib logs old run.jar', 'list logs': '',
                         'source': 'lib/boot/probe-1.0.jar', 'real large': 'large',
                         'read conf/a': 'packed', 'modified conf/a': '1580688000000',
                         'write conf/a': 'conf/a', 'read ./conf/a': 'x', 'delete old': 'true',
                         'mkdir work': 'true', 'write logs/new': 'logs/new'}, **spec)
        self.assertEqual(self.runner.counters['starts'], 1 + 2, 'it is unpacked once')

    def test_packed_files_can_be_locked_and_watched(self) -> None:
        self.expect({'watch conf/a': 'a', 'lock conf/a': 'true'}, **application())

    def test_files_of_the_function_win(self) -> None:
        spec = application(Item('conf/b', b'packed'), handler=LAMBDA)
        self.expect({'read conf/a': '1', 'read conf/b': '2', 'real new/c': 'new/c'},
                    files=[{'name': 'conf/a', 'text': '1'}],
                    stored_files=[store(b'2', 'conf/b'), store(b'3', 'new/c')], **spec)
        self.expect({'read conf/a': 'packed', 'read conf/b': 'packed', 'write new': 'new'}, **spec)


class SandboxView(View):
    def test_shares_the_limits_of_tmp(self) -> None:
        items = [Item(f'many/{i}', bytes(9000)) for i in range(300)]
        self.expect({'list /tmp': '', 'size many/99': '9000', 'fill /tmp/a': '/tmp/a',
                     'fill b': 'failed'}, **application(*items, disk_mb=1))
        self.expect({'mkdir /tmp/a': 'true', 'mkdir /tmp/b': 'true', 'mkdir c': 'false'},
                    **application(*items, inodes=2))

    def test_gives_no_rights(self) -> None:
        code = (Path(HOMES[0]) / 'lib/libjaas.so').read_bytes()
        spec = application(Item('small.so', code), Item('large.so', code + bytes(2 << 20)))
        self.expect({'status CapPrm:\t' + '0' * 16: 'true', 'write /jsl/jars/x': 'failed'}, **spec)
        for name in 'small.so', 'large.so':
            self.assertIn('failed to map segment',
                          self.runner.run(input=f'load {name}', **spec)['errors'])
        self.runner = self.start(native=1, **self.options)
        self.expect({'load small.so': 'loaded', 'load large.so': 'loaded'}, **spec)

    def need_mounts(self, wrapper: list[str]) -> None:
        if subprocess.run([*wrapper, 'true'], check=False).returncode != 0:
            self.skipTest('this user cannot mount overlays here')


def stacked_overlays(*unshare_options: str) -> tuple[list[str], Path]:
    """A command that runs another one, for which the returned directory is in two overlays."""
    top = Path(tempfile.mkdtemp(dir=TOP))
    script = '''mount -t tmpfs -o mode=755 tmpfs "$0"; cd "$0"; mkdir dir
        for n in 1 2; do
            mkdir upper$n work$n
            mount -t overlay -o lowerdir=dir,upperdir=upper$n,workdir=work$n overlay dir
        done
        exec "$@"'''
    return ['unshare', '--mount', *unshare_options, 'sh', '-ec', script, str(top)], top / 'dir'


class Overlay(SandboxView):
    def test_every_file_is_writable(self) -> None:
        self.need_mounts(stacked_overlays('--map-root-user')[0])
        self.expect({'write large': 'large', 'delete run.jar': 'true'},
                    **application(zeros('large', 2)))


class OrdinaryUser(Overlay):
    def setUp(self) -> None:
        if os.getuid() != 0:
            self.skipTest('all tests run as an ordinary user')
        home = tempfile.mkdtemp(dir=TOP)
        os.chown(home, NOBODY, NOBODY)
        self.options = {'unpack_dir': home, 'wrapper': [
            'setpriv', f'--reuid={NOBODY}', f'--regid={NOBODY}', '--clear-groups']}
        super().setUp()

    def tearDown(self) -> None:
        self.doCleanups()  # its runners share a directory
        super().tearDown()


class NoOverlay(SandboxView):
    """The kernel refuses a third overlay on top of two others."""

    def setUp(self) -> None:
        wrapper, shelf = stacked_overlays()
        self.need_mounts(wrapper)
        self.options = {'wrapper': wrapper, 'unpack_dir': shelf}
        super().setUp()

    def test_mounted_files_are_read_only(self) -> None:
        many = [Item(f'huge/{i}') for i in range(10100)]
        self.expect({'write large': 'failed', 'write run.jar': 'failed', 'size huge/10099': '0',
                     'write huge/new': 'failed', 'write logs/new': 'logs/new'},
                    **application(zeros('large', 2), *many))


class NoSandbox(View):
    options = {'no_sandbox': 1}
