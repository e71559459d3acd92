# SPDX-License-Identifier: BSD-2-Clause
"""Archives, jars and stored files in a real runner."""
import json
import os
import shutil
import subprocess
import unittest
import zipfile
from dataclasses import replace
from pathlib import Path

from jar_runner import (FILES, HOMES, TOP, Json, Runner, feature_of, manifest, sample, store,
                        tool)
from zips import DESCRIPTOR, DOS, ENCRYPTED, STORED, Item, pack, zeros

PROBE, LAMBDA = 'app.Probe', 'app.Lambda'
MAIN = f'Main-Class: {PROBE}'
USES_LIBRARY = '''public class A { public static void main(String[] a) {
    System.out.println(new app.Library().get()); } } // %s'''
SERVICE = Item('META-INF/services/java.util.function.Supplier', b'app.Library\n')


def program(*items: Item, lines: tuple[str, ...] = ()) -> bytes:
    return pack([manifest(MAIN, *lines), sample('Probe'), *items])


def function(*items: Item) -> bytes:
    return pack([sample('Probe'), sample('Lambda'), *items])


def library(*items: Item) -> bytes:
    return pack([sample('Library'), *items])


def jar_pack(*jars: Item) -> bytes:
    return pack([Item('/jar pack for jsl 0.5 or later/'), *jars])


class Case(unittest.TestCase):
    options: Json = {}
    maxDiff = None

    def setUp(self) -> None:
        self.runner = self.start(**self.options)

    def start(self, **options: object) -> Runner:
        runner = Runner(**options)
        self.addCleanup(runner.close)
        return runner

    def tearDown(self) -> None:
        self.assertEqual(self.runner.close(), 0)
        self.assertEqual(self.runner.unpacked(), [])

    def ok(self, **spec: object) -> Json:
        result = self.runner.run(**spec)
        self.assertEqual(result['status'], 'ok', result)
        return result

    def expect(self, answers: dict[str, str], **spec: object) -> None:
        """Ask the probe, as a program or as a handler."""
        if 'handler' in spec:
            got = json.loads(self.ok(input=json.dumps(list(answers)), **spec)['returned'])
        else:
            got = self.ok(input='\n'.join(answers), **spec)['output'].splitlines()
        self.assertEqual(dict(zip(answers, got)), answers)

    def refused(self, message: str, **spec: object) -> None:
        result = self.runner.run(**spec)
        self.assertEqual(result['status'], 'compile_error', result)
        self.assertIn(message, result['message'])

    def check_each_kind(self) -> None:
        data = store(b'stored', 'data/a.txt')
        self.expect({'resources r': 'packed', 'read data/a.txt': 'stored', 'write new': 'new'},
                    archive=store(program(Item('r', b'packed'))), stored_files=[data])
        libs = [Item(f'lib/{name}.jar', library(Item('r', name.encode()))) for name in 'ba']
        self.expect({'resources r': 'root a b', 'read r': 'root', 'protocol /r': 'file'},
                    archive=store(function(Item('r', b'root'), *libs)), handler=LAMBDA, instance=1)
        self.assertEqual(self.ok(source=USES_LIBRARY, jars=[store(library())])['output'],
                         'from the library\n')


class Quick(Case):
    def test_each_kind(self) -> None:
        self.check_each_kind()
        self.refused('which has ".." in its name', archive=store(program(Item('../x'))))

    def test_a_pack_fills_the_class_path_and_parameters_keep_their_names(self) -> None:
        jars = [Item(f'{i}/a.jar', pack([Item('r', b'%d' % i)])) for i in range(511)]
        source = """class A { public static void main(String[] words) throws Exception {
            var main = A.class.getMethod("main", String[].class);
            System.out.print(main.getParameters()[0].getName());
            for (var url : java.util.Collections.list(ClassLoader.getSystemResources("r")))
                System.out.print(" " + url.getPath().replaceAll(".*-|/a.jar.*", ""));
            app.Library.class.getName();
        } }"""
        result = self.ok(source=source, jars=[store(jar_pack(*jars, Item('b.jar', library())))])
        self.assertEqual(result['output'].split(), ['words', *map(str, range(511))])


class NoSandbox(Case):
    options = {'no_sandbox': 1}

    def test_each_kind(self) -> None:
        self.check_each_kind()


class Builds(Case):
    def test_jar_with_manifest(self) -> None:
        lines = ('Multi-Release: true', 'Implementation-Version: 1.2',
                 'Add-Opens: java.base/java.util no.such/module java.base/no.such')
        newer = sample('Probe', 99)
        jar = program(sample('Library'), SERVICE, Item('r', b'old'),
                      Item('META-INF/versions/11/r', b'new'), Item('t'),
                      replace(newer, name=f'META-INF/versions/99/{newer.name!s}'),
                      Item('META-INF/LICENSE', b'1'), Item('META-INF/LICENSE', b'2'), lines=lines)
        self.expect({'resources r': 'new', 'version': '1.2', 'service': 'from the library',
                     'open java.util': 'true', 'time /t': '1580688000000',
                     'property java.class.path': '/jsl/jars/0/app-1.2.jar',
                     'property user.dir': '/tmp'}, archive=store(jar, 'target/app-1.2.jar'))

    def test_the_jars_of_a_pack_are_checked(self) -> None:
        for message, jars in {'"a" is no jar or zip': [Item('a', b'text')],
                              'has an absolute name': [Item('a', jar_pack())],
                              'more than 250 MB': [Item('a', pack([zeros('z', 251)]))],
                              'longer than 512 jars': [Item('a', library())] * 513}.items():
            self.refused(message, source=USES_LIBRARY, jars=[store(jar_pack(*jars))])

    def test_main_overrides(self) -> None:
        self.expect({'version': 'null'}, main=PROBE,
                    archive=store(pack([manifest('Main-Class: Missing'), sample('Probe')])))

    def test_signatures(self) -> None:
        path, keys = TOP / 'signed.jar', ['-keystore', str(TOP / 'keys'), '-storepass', 'secret']
        path.write_bytes(program())
        tool('keytool', *keys, '-genkeypair', '-keyalg', 'EC', '-alias', 'k', '-dname', 'CN=test')
        tool('jarsigner', *keys, path, 'k')
        self.expect({'signed': 'true'}, archive=store(path.read_bytes()))
        with zipfile.ZipFile(path) as signed:
            stale = [Item(name, signed.read(name)) for name in ('META-INF/K.SF', 'META-INF/K.EC')]
        shaded = store(program(*stale, lines=('Implementation-Version: 3',)))
        self.expect({'signed': 'false', 'version': '3'}, archive=shaded)
        self.assertIn(b'SecurityException', subprocess.run(
            [f'{HOMES[0]}/bin/java', '-cp', FILES / shaded['sha256'], PROBE],
            stdin=subprocess.DEVNULL, capture_output=True, check=False).stderr)

    def test_launcher_of_nested_jars(self) -> None:
        jar = pack([manifest('Main-Class: app.Launcher'), sample('Launcher'),
                    Item('BOOT-INF/lib/library.jar', library(), method=STORED)])
        script = b'#!/bin/sh\nexec java -jar "$0"\n'
        self.assertEqual(self.ok(archive=store(script + jar))['output'], 'from the library\n')

    def test_formats(self) -> None:
        items = [sample('Probe'), sample('Lambda'), Item('d/\xe4', b'x'), Item('empty')]
        windows = [replace(item, system=DOS, mode=0, flags=DESCRIPTOR,
                           name=str(item.name).replace('/', '\\').encode('cp437'))
                   for item in items]
        dotted = [Item('./'), *[replace(item, name=f'./{item.name!s}') for item in items]]
        for name, data in {'Windows': pack([Item('d\\', system=DOS), *windows]),
                           'zip64 behind a script': b'#!/bin/sh\n' + pack(items, zip64=True),
                           'Quarkus': pack([Item('d/'), *items, Item('d/', offset=0)]),
                           'tar': pack(dotted, comment=b'PK') + bytes(999)}.items():
            with self.subTest(name):
                self.expect({'read d/\xe4': 'x'}, archive=store(data), handler=LAMBDA)

    def test_task_root(self) -> None:
        archive = store(function(Item('d/packed', b'1'), Item('lib/._a.jar', b'of macOS')))
        self.expect({'env LAMBDA_TASK_ROOT': '/var/task', 'property user.dir': '/var/task',
                     'write new': 'failed', 'write d/packed': 'failed', 'list /tmp': '',
                     'write /jsl/jars/new': 'failed', 'write /tmp/new': '/tmp/new'},
                    archive=archive, handler=LAMBDA)
        self.expect({'read d/packed': '1', 'read d/inline': '2', 'read stored': '3'},
                    archive=archive, handler=LAMBDA, files=[{'name': 'd/inline', 'text': '2'}],
                    stored_files=[store(b'3', 'stored')])

    def test_many_libraries(self) -> None:
        libs = [Item(f'lib/{i:03}: x.jar', pack([Item('r', b'.')])) for i in range(400)]
        self.expect({'resources r': ' '.join('.' * 400)}, archive=store(function(*libs)),
                    handler=LAMBDA, instance=1)

    def test_search(self) -> None:
        def found(data: bytes, **spec: object) -> str:
            result = self.ok(archive=store(data), compile_only=1, find_handler=1, **spec)
            self.assertEqual(result['output'], '')
            return str(result['handler'])

        derived = [sample('Derived'), Item('lib/base.jar', pack([sample('Base')]))]
        self.assertEqual(found(pack([*derived, Item('Bad.class', b'\xca\xfe')])),
                         'app.Derived')
        self.assertEqual(found(function(manifest('Multi-Release: true'))), LAMBDA)
        self.assertEqual(found(program(sample('Lambda'))), '')
        both = function(sample('Derived'), sample('Base'))
        self.assertEqual(found(both, handler='app.Lambda::handleRequest'),
                         f'{LAMBDA}::handleRequest')
        self.refused(f'several handlers: "app.Derived, {LAMBDA}"', archive=store(both),
                     compile_only=1, find_handler=1)

    def test_missing_classes(self) -> None:
        archive = store(pack([sample('Probe'), sample('Library'), sample('Derived')]))
        for message, spec in {
                'The archive has no Main-Class': {},
                'Main class not found in the archive: "Nope"': {'main': 'Nope'},
                'The class "app.Library" cannot be started': {'main': 'app.Library'},
                'Handler class not found: Nope': {'handler': 'Nope', 'instance': 1},
                'has no public method nope': {'handler': f'{PROBE}::nope', 'try_start': 1},
                'NoClassDefFoundError: app/Base': {'handler': 'app.Derived'}
        }.items():
            with self.subTest(message):
                self.refused(message, archive=archive, **spec)  # type: ignore[arg-type]

    def test_stored_files(self) -> None:
        big = store(bytes(3 << 20), 'in/big')
        spec: Json = {'archive': store(program()), 'disk_mb': 1}
        self.expect({'size in/big': str(3 << 20), 'write in/big': 'failed', 'list /jsl/files': '0',
                     f'list {FILES}': 'failed'}, stored_files=[big], **spec)
        self.expect({'list /jsl/files': 'failed', 'list .': ''}, **spec)
        self.assertTrue(self.ok(input_file=store(b'size in/big'), stored_files=[big],
                                expected_file=store(b'3145728'), **spec)['matches'])
        self.assertEqual(self.runner.run(stored_files=[big, big], **spec)['message'],
                         'Could not create file: in/big')


class Hostile(Case):
    def test_refusals(self) -> None:
        good, bomb = program(), zeros('z', 200)
        nested, outer = pack([bomb]), pack([Item('j', good, method=STORED)])
        cases = {
            'is no jar or zip': b'class A { }',
            'is an incomplete zip': good[:-1],
            'is an incomplete zip: its end': outer[:outer.index(good) + len(good)],
            'is a damaged zip': good.replace(b'PK\1\2', b'PK\1\1'),
            'unpacks to more than 250 MB': program(bomb, replace(bomb, name='y')),
            'The archive unpacks to more': pack([replace(bomb, size=2**63 - 1)] * 2, zip64=True),
            'more than 100000 files': pack(Item(f'{i}', method=STORED) for i in range(100001)),
            '100000 files and directories': pack(Item(f'{i}' + '/d' * 60) for i in range(2000)),
            '"z", which is larger than its header says': program(replace(bomb, size=9)),
            'is smaller than its header says': program(Item('s', b'x', size=9)),
            'its checksum is wrong': program(Item('c', b'x', crc=0)),
            'two headers that differ': program(Item('abcd', local_name=b'../x')),
            'overlaps another one': pack([Item('a', b'x'), Item('b', b'x', offset=0)]),
            '"a", which overlaps': pack([Item('a', b'x'), Item('a', b'x', size=9, offset=0)]),
            'nested jar "lib/a.jar" unpacks to more': function(
                Item('lib/a.jar', pack([bomb, bomb]))),
            'has nested jars that unpack to more than 1024 MB': function(
                *[Item(f'lib/{i}.jar', nested) for i in range(6)]),
            'nested jar "lib/a.jar" is no jar': function(Item('lib/a.jar', b'text')),
            'longer than 512 jars': pack(Item(f'lib/{i}.jar', pack([])) for i in range(512)),
            '"a/../../x", which has ".."': program(Item('a\\..\\..\\x')),
            '"/tmp/x", which has an absolute name': program(Item('/tmp/x')),
            '"C:/x", which has an absolute name': program(Item('C:\\x')),
            'has a NUL': program(Item('a\0b')),
            'too long a name': program(Item('n' * 256)),
            'is a symbolic link': program(Item('l', b'/tmp', mode=0o120777), Item('l/x')),
            '"a", which is both a file': program(Item('./a'), Item('a/b')),
            'is both a file and a directory': program(Item('a/b'), Item('a')),
            'is encrypted': program(Item('e', flags=ENCRYPTED)),
            'compressed by method 12': program(Item('b', method=12)),
            '"META-INF/MANIFEST.MF", which is not valid': pack([manifest('no colon')])}
        for message, data in cases.items():
            with self.subTest(message):
                self.refused(message, archive=store(data))
        self.runner.wait_until(lambda: not self.runner.unpacked())

    def test_jars_are_checked_too(self) -> None:
        good, bomb = store(library()), store(pack([zeros('z', 130)]), 'z.jar')
        self.refused('jars[1] is no jar or zip', source=USES_LIBRARY, jars=[good, store(b'')])
        self.refused('z.jar and the files before it unpack to more than 250 MB',
                     source=USES_LIBRARY, jars=[bomb, bomb], compile_only=1)

    def test_names_take_room_too(self) -> None:
        deep = ('d' * 240 + '/') * 4
        names = store(pack(Item(f'{deep}{i}', method=STORED) for i in range(12000)))
        self.refused('jars[2] and the files before it have more than 32 MB of names',
                     source=USES_LIBRARY, jars=[names] * 3, compile_only=1)

    def test_memory_of_the_unpacker(self) -> None:
        section = ''.join(f'{letter}: \n' for letter in 'abcdefghijklmnopqrstuvwxyz')
        text = ''.join(f'\nName: {i}\n{section}' for i in range(70000))
        trees = [Item(f'\u0100{i}' + ('d' * 220 + '/') * 4 + 'd/' * 55) for i in range(1600)]
        result = self.runner.run(archive=store(pack([manifest(text), *trees])))
        self.assertEqual(result['status'], 'compile_limit', result)
        self.assertIn('could not open the archive: Memory limit exceeded', result['message'])

    def test_odd_manifests(self) -> None:
        self.refused('which has more than 8 MB', source=USES_LIBRARY,
                     jars=[store(library(zeros('META-INF/MANIFEST.MF', 9)))])
        self.ok(archive=store(function(manifest(*['Again: x'] * 500))), handler=LAMBDA,
                compile_only=1)

    def test_compiler_runs_no_plugin(self) -> None:
        service = Item('META-INF/services/com.sun.source.util.Plugin', b'app.Intruder\n')
        self.ok(source=USES_LIBRARY, jars=[store(library(sample('Intruder'), service))])


class Cache(Case):
    options = {'unpack_mb': 3}

    def test_opens_once(self) -> None:
        archive, bad = store(program()), store(b'no zip')
        self.runner.run_all(*[{'archive': archive}, {'archive': bad}] * 2)
        (FILES / archive['sha256']).unlink()
        self.ok(archive=archive)
        self.refused('no jar', archive=bad)
        self.assertEqual((self.runner.counters['jobs'], self.runner.counters['starts']), (6, 2 + 3))

    def test_is_bounded(self) -> None:
        archives = [store(function(zeros(name, 1))) for name in 'abc']
        for archive in archives[0], archives[1], archives[0], archives[2]:
            self.ok(archive=archive, handler=LAMBDA, compile_only=1)
        self.runner.wait_until(lambda: len(self.runner.unpacked()) == 2)
        self.assertEqual(sorted(path.name for path in self.runner.shelf.glob('*/task/?')),
                         ['a', 'c'])

    def test_next_runner_sweeps(self) -> None:
        killed = self.start(unpack_dir=self.runner.shelf)
        self.ok(archive=store(program()))
        own = self.runner.unpacked()
        killed.run(archive=store(program()))
        killed.process.kill()
        killed.close()
        (TOP / 'outside').mkdir()
        (TOP / 'outside/file').touch()
        left, = set(self.runner.unpacked()) - set(own)
        (left / 'task/link').symlink_to(TOP / 'outside')
        self.start(unpack_dir=self.runner.shelf).wait_until(lambda: not left.exists())
        self.assertEqual(self.runner.unpacked(), own)
        self.assertTrue((TOP / 'outside/file').exists())

    def test_may_be_deleted(self) -> None:
        archive = store(program())
        self.ok(archive=archive)
        shutil.rmtree(self.runner.shelf)
        self.ok(archive=archive)

    def test_damage_is_repaired(self) -> None:
        def overwrite(path: Path) -> None:
            before = path.stat()
            path.chmod(0o600)
            path.write_bytes(b'000')
            path.chmod(before.st_mode)
            os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))

        def delete(path: Path) -> None:
            path.unlink()

        archive = store(program(Item('deep/price', b'100')))
        spec: Json = {'archive': archive, 'input': 'read /var/task/deep/price'}
        self.ok(**spec)
        for pattern in '*/task/deep/price', '*/jars/0/*.jar':
            for damage in overwrite, delete:
                path, = self.runner.shelf.glob(pattern)
                damage(path)
                for result in self.runner.run_all(spec, spec, spec):
                    self.assertEqual(result['status'], 'ok')
                self.expect({spec['input']: '100'}, archive=archive)
                self.runner.wait_until(lambda: len(self.runner.unpacked()) == 1)

    def test_failures_are_not_kept(self) -> None:
        data = program(Item('late'))
        archive = store(data)
        (FILES / archive['sha256']).unlink()
        result = self.runner.run(archive=archive)
        self.assertEqual((result['status'], result['message']), (
            'internal', f'Could not get the file {archive["sha256"]}: No such file or directory'))
        self.ok(archive=store(data))
        result = self.start(unpack_reserve_mb=2**31).run(archive=archive)
        self.assertEqual((result['status'], result['message']), (
            'internal', 'The worker could not open the archive: its disk is full'))

    def test_closed_directories(self) -> None:
        """Under root, the user who runs programs can reach neither the files nor the shelf."""
        closed, linked, copied = TOP / 'closed', store(b'1', 'a'), store(b'2', 'b')
        archive = store(program())
        closed.mkdir(0o700)
        for file in archive, linked, copied:
            shutil.copy(FILES / file['sha256'], closed)
        (closed / copied['sha256']).chmod(0o400)
        self.runner = self.start(files_dir=closed, unpack_dir=closed / 'unpacked')
        self.expect({'read a': '1', 'read b': '2'}, archive=archive, stored_files=[linked, copied])
        self.assertEqual(self.runner.close(), 0)
        self.assertEqual((closed / linked['sha256']).stat().st_nlink, 1)

    def test_compilers_stay_warm(self) -> None:
        runner = self.start(warm=1)
        sets = [[store(library(Item(name)))] for name in 'abcde']
        runner.run(source=USES_LIBRARY, jars=sets[0], compile_only=1)
        runner.wait_until(lambda: runner.counters['compilers'] == 2 + 1)
        starts = runner.counters['compiler_starts']
        runner.run(source=USES_LIBRARY % 'other', jars=sets[0], compile_only=1)
        self.assertEqual(runner.counters['compiler_starts'], starts)
        for jars in sets:
            runner.run(source=USES_LIBRARY, jars=jars, compile_only=1)
        runner.wait_until(lambda: runner.counters['compilers'] == 2 + 4)
        self.assertEqual(runner.counters['class_hits'], 1)
        self.assertEqual(runner.run(source=USES_LIBRARY)['status'], 'compile_error')

    def test_class_archive_is_used(self) -> None:
        self.runner = self.start(warm=1, cache_dir=TOP / 'class-archives')
        self.runner.wait_until(lambda: self.runner.counters['archive_builds'] > 0)
        self.expect({'maps /jsl/classes.jsa': 'true'},
                    archive=store(function()), handler=LAMBDA)


class Native(Case):
    def test_needs_the_option(self) -> None:
        code = Item('x.so', (Path(HOMES[0]) / 'lib/libjaas.so').read_bytes())
        spec: Json = {'archive': store(program(code, sample('Lambda'))),
                      'stored_files': [store(code.data, 'stored.so')]}
        for way in [{'input': 'copy stored.so\nload /tmp/copy.so'}, {'input': 'load stored.so'},
                    {'input': '["load x.so"]', 'handler': LAMBDA}]:
            self.assertIn('functions { native = yes }', self.runner.run(**spec, **way)['detail'])
        self.runner = self.start(native=1)
        self.expect({'copy stored.so': '/tmp/copy.so', 'load /tmp/copy.so': 'loaded',
                     'load /var/task/x.so': 'loaded'}, **spec)


class Jdks(Case):
    options = {'other_jdk': HOMES[-1]}

    def test_newer_java(self) -> None:
        own = feature_of(HOMES[0])
        jdks = (rf' needs Java 99, but runs on Java {own}\b.* --release {own}, or .*--jdk.*'
                r'\(default\), .*"other"')
        boot = [manifest(MAIN, 'Start-Class: A'), sample('Probe'),
                Item('BOOT-INF/classes/A.class', sample('Base', 99).data)]
        cases: dict[str, Json] = {
            'app.jar': {'archive': store(pack([manifest(MAIN), sample('Probe', 99)]), 'app.jar')},
            'The archive': {'archive': store(pack(boot))},
            'The class "app.Lambda"': {
                'archive': store(pack([sample('Probe'), sample('Lambda', 99)])), 'handler': LAMBDA},
            r'jars\[0\]': {'source': USES_LIBRARY, 'jars': [store(pack([sample('Library', 99)]))]}}
        for subject, spec in cases.items():
            result = self.runner.run(**spec)
            self.assertEqual(result['status'], 'compile_error')
            self.assertRegex(result['message'], '^' + subject + jdks)

    def test_other_jdks(self) -> None:
        for home in HOMES[1:]:
            with self.subTest(home):
                self.runner = self.start(java_home=home)
                self.check_each_kind()
                self.expect({'open java.util': 'true'},
                            archive=store(program(lines=('Add-Opens: java.base/java.util',))))
