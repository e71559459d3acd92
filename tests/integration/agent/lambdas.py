# SPDX-License-Identifier: BSD-2-Clause
"""Handlers for AWS Lambda in the agent: methods, Context, failures and HTTP events. See frames.py
for the arguments. The JSON itself is the subject of json/table.txt.
"""
import base64
import json
import re
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import frames as f
import handlers
from frames import same
from handlers import BODY_MAX, NO_ANSWER, NO_ENTRY, THREW, TOO_LONG, Instance

HTTP_1_0, HTTP_2_0 = 1, 2
DEPLOYMENT = ((f.FUNCTION_NAME, b'fn'), (f.FUNCTION_VERSION, b'7'), (f.MEMORY_MB, f.u32(32)),
              (f.WALL_MS, f.u32(600000)))
LOG4J = b'''package org.apache.logging.log4j;
public class ThreadContext {
    public static final java.util.Map<String, String> VALUES = new java.util.HashMap<>();
    public static void put(String key, String value) { VALUES.put(key, value); }
}'''
# the handler, its payload, its answer, and what it prints
METHODS = [
    ('Shapes::none', 'no JSON', '"none"', ''),
    ('Shapes::T', '"5"', 'null', '5'),
    ('Shapes::C', 'no JSON', '"fn"', ''),
    ('Shapes::TC', '5', 'null', '5fn'),
    ('Shapes::I', 'bytes', 'null', 'bytes'),
    ('Shapes::O', '', 'o', ''),
    ('Shapes::IC', 'bytes', 'null', 'bytes'),
    ('Shapes::OC', '', 'o', ''),
    ('Shapes::IO', 'bytes', 'bytes', ''),
    ('Shapes::IOC', '', '', ''),
    ('Shapes::best', '1', '3', ''),
    ('Derived', '[{"x":1}]', '2', ''),
    ('Derived::handleRequest', '[{"x":1}]', '2', ''),
    ('Both', 'bytes', 'bytes', ''),
]
REFUSALS = [
    ('Raw', 'The handler Lambdas$Raw implements RequestHandler without type arguments'),
    ('Raw::hidden', 'The handler Lambdas$Raw has no public method hidden. It has handleRequest'),
    ('Raw::swapped', 'The handler Lambdas$Raw::swapped has parameters that Lambda does not pass. '
     'It may take a value, or an InputStream and an OutputStream, and then a Context'),
    ('Framework::handleRequest', 'The handler Lambdas$Framework is abstract'),
]


def headers(*pairs: str) -> f.Field:
    return f.HEADERS, ''.join(text + '\0' for text in pairs).encode()


def start(classes: str, name: str, event: int = 0) -> Instance:
    return Instance(classes, name=name, more=(*DEPLOYMENT, (f.EVENT, f.u32(event))))


def job(classes: str, name: str, payload: str) -> tuple[f.Frame, str]:
    """The end of a job, and its output. A job gets no HTTP event, whatever its function says."""
    return handlers.job(classes, name, (f.EVENT, f.u32(HTTP_2_0)), *DEPLOYMENT,
                        body=payload.encode())


def check_methods(classes: str) -> None:
    with ThreadPoolExecutor(2) as pool:
        runs = pool.map(lambda row: job(classes, 'Lambdas.' + row[0], row[1]), METHODS)
        for (name, _, answer, printed), (ended, output) in zip(METHODS, runs):
            same(name, ([answer.encode()], printed), (ended.all(f.RETURNED), output))
        runs = pool.map(lambda row: job(classes, 'Lambdas.' + row[0], ''), REFUSALS)
        for (name, message), (ended, output) in zip(REFUSALS, runs):
            same(name, (NO_ENTRY, message, ''),
                 (ended.number(f.OUTCOME), ended.text(f.MESSAGE), output))


def check_serializer(classes: str) -> None:
    with tempfile.TemporaryDirectory() as root:
        service = Path(root, 'META-INF/services/com.amazonaws.services.lambda.runtime.'
                       'CustomPojoSerializer')
        service.parent.mkdir(parents=True)
        service.write_text('Lambdas$Custom\n')
        same('a serializer of the function',
             '{type=java.util.Map<java.lang.String, java.lang.Object>} as java.lang.Object',
             job(f'{classes}:{root}', 'Lambdas', 'no JSON')[0].text(f.RETURNED))


def check_schedule(classes: str) -> None:
    def payload(name: str, day: int = 20000, body: bytes = b'') -> Any:
        time = f.SCHEDULED_MS, (day * 86_400_000).to_bytes(8, 'big')
        ended, _ = handlers.job(classes, name, time, *DEPLOYMENT, body=body)
        return json.loads(ended.one(f.RETURNED))

    event = payload('Lambdas')
    same('a scheduled event', {
        'version': '0', 'id': event.get('id'), 'detail-type': 'Scheduled Event',
        'source': 'aws.events', 'account': '000000000000', 'time': '2024-10-04T00:00:00Z',
        'region': 'us-east-1', 'resources': ['arn:aws:events:us-east-1:000000000000:rule/fn'],
        'detail': {}}, event)
    same('the event of another attempt, as a stream', event, payload('Lambdas.Both'))
    same('a new ID for the next run', True, payload('Lambdas', 20001)['id'] != event['id'])
    same('a scheduled job with input', {'a': 1}, payload('Lambdas', body=b'{"a":1}'))
    same('a parameter that cannot hold the event', {}, payload('Lambdas::strings'))


def do(java: Instance, what: str, *more: f.Field, **members: object) -> f.Frame:
    return java.call('/', (f.BODY, json.dumps({'do': what, **members}).encode()), *more)


def result(frame: f.Frame) -> Any:
    same(f'the answer {frame}', (200, 'Content-Type\0application/json\0'),
         (frame.number(f.CODE), frame.text(f.HEADERS)))
    return json.loads(frame.one(f.BODY))


def check_context(java: Instance) -> None:
    same('the Context', ['fn', 'fn', '7', 'arn:aws:lambda:us-east-1:000000000000:function:fn',
                         '/aws/lambda/fn', 32, True, None, 'r0', None], result(do(java, 'context')))
    client = ('X-Amz-Client-Context',
              base64.b64encode(b'{"client":{"app_title":"t"},"custom":{"a":1}}').decode())
    same('the client of an Invoke', ['t', {'a': '1'}, None],
         result(do(java, 'context', headers(*client, 'JSL-Invoke', '1')))[-1])
    same('the client through /fn/', None, result(do(java, 'context', headers(*client)))[-1])
    variables = result(do(java, 'variables'))
    same('variables', ['Lambdas', 'us-east-1', '7', '32', None], [
        variables.get(name) for name in ('_HANDLER', 'AWS_REGION', 'AWS_LAMBDA_FUNCTION_VERSION',
                                         'AWS_LAMBDA_FUNCTION_MEMORY_SIZE',
                                         'AWS_LAMBDA_RUNTIME_API')])
    same('the calls of one object', 5, result(do(java, 'count')))
    do(java, 'log')
    same('the log before the answer',
         [(1, 'r5', 'one'), (1, 'r5', '[WARN] two'), (1, 'r5', '{}'), (1, 'r5', 'unfinished')],
         java.log)
    same('log4j', [{}, {'AWSRequestId': 'r7'}], [result(do(java, 'log4j')) for _ in 'ab'])
    same("Spring's classes", '{"x":1}', result(do(java, 'spring')))
    tenant = 'X-Amz-Tenant-Id', 'blue'
    same('the tenant of an Invoke', 'blue',
         result(do(java, 'tenant', headers(*tenant, 'JSL-Invoke', '1'))))
    same('the tenant through /fn/', None, result(do(java, 'tenant', headers(*tenant))))
    same('an empty payload', {}, result(java.call('/')))


def check_variables(classes: str) -> None:
    names = 'AWS_REGION', 'AWS_DEFAULT_REGION', 'AWS_LAMBDA_MAX_CONCURRENCY'
    ignored = ('jsl: AWS_LAMBDA_LOG_LEVEL=loud is ignored. Set it to TRACE, DEBUG, INFO, WARN, '
               'ERROR or FATAL')
    for own, concurrency, values, log in [
            ('AWS_DEFAULT_REGION=a AWS_LAMBDA_LOG_LEVEL=warn', 4, ['a', 'a', '4'],
             ['one', '[WARN] two']),
            ('AWS_REGION=b AWS_LAMBDA_LOG_LEVEL=ERROR', 1, ['b', 'b', None], ['one']),
            ('AWS_REGION=b AWS_DEFAULT_REGION=a AWS_LAMBDA_LOG_LEVEL=loud', 1, ['b', 'a', None],
             [ignored, 'one', '[WARN] two', '{}'])]:
        fields = tuple((f.VARIABLE, variable.encode()) for variable in own.split())
        with Instance(classes, concurrency, name='Lambdas', more=fields) as java:
            variables = result(do(java, 'variables'))
            same(f'the variables with {own}', values, [variables.get(name) for name in names])
            do(java, 'log')
            same(f'the log with {own}', [*log, 'unfinished'], [line for _, _, line in java.log])


def check_json_log(classes: str) -> None:
    _, output = handlers.job(classes, 'Lambdas', (f.VARIABLE, b'AWS_LAMBDA_LOG_FORMAT=JSON'),
                             body=b'{"do":"log"}')
    *lines, rest = output.splitlines()
    records = [json.loads(line) for line in lines]
    same('JSON records', [('one', 'UNDEFINED'), ('two', 'WARN')],
         [(record['message'], record['level']) for record in records])
    same('their members', ['timestamp', 'message', 'level', 'AWSRequestId'], list(records[1]))
    same('output that is not formatted', '{}unfinished', rest)


def check_failures(java: Instance) -> None:
    during = 'java.lang.RuntimeException: An error occurred during JSON '
    for frame, outcome, message, methods in [
            (do(java, 'throw'), THREW, 'java.lang.IllegalStateException: as asked',
             {'Lambdas.handleRequest'}),
            (java.call('/', (f.BODY, b'{"do":')), THREW, during + 'parsing', set()),
            (java.call('/', (f.BODY, b'{"a":' * 100000)), THREW, during + 'parsing', set()),
            (do(java, 'cycle'), THREW, during + 'serialization of response', set()),
            (do(java, 'large', length=BODY_MAX - 1), TOO_LONG,
             'The body of the answer exceeds 6144 KB', set())]:
        same('a failure', (outcome, message, methods),
             (frame.number(f.OUTCOME), frame.text(f.MESSAGE),
              set(re.findall(r'\tat ([^(]*)', frame.text(f.TEXT)))))
    same('damage by these failures', '', java.damage)


def event_of(java: Instance, target: str, body: bytes, *pairs: str) -> Any:
    event = result(java.call(target, (f.BODY, body), headers(*pairs)))
    context = event['requestContext']
    time = context.pop('time' if 'version' in event else 'requestTime')
    assert re.fullmatch(r'\d\d/[A-Z][a-z]{2}/\d{4}(:\d\d){3} \+0000', time), time
    assert context.pop('timeEpoch' if 'version' in event else 'requestTimeEpoch') > 1.7e12
    return event


TARGET = '/a%20b/c?x=1&x=%C3%A9+2&y&&z=%zz%'
SENT = ('Host', 'fn.example', 'X-Forwarded-For', '192.0.2.1', 'User-Agent', 'u', 'Cookie',
        'a=1; b=2', 'X-Two', '1', 'X-Two', '2')
CONTEXT = {'accountId': '000000000000', 'apiId': 'fn', 'domainName': 'fn.example',
           'domainPrefix': 'fn', 'requestId': 'r0', 'stage': '$default'}
CLIENT = {'sourceIp': '192.0.2.1', 'userAgent': 'u'}


def check_first_format(java: Instance) -> None:
    last = dict(zip(SENT[::2], SENT[1::2]))
    same('an event 1.0', {
        'resource': '/{proxy+}', 'path': '/a%20b/c', 'httpMethod': 'POST', 'headers': last,
        'multiValueHeaders': {name: [value] for name, value in last.items()} | {
            'X-Two': ['1', '2']},
        'queryStringParameters': {'x': 'é 2', 'y': '', 'z': '%zz%'},
        'multiValueQueryStringParameters': {'x': ['1', 'é 2'], 'y': [''], 'z': ['%zz%']},
        'pathParameters': {'proxy': 'a%20b/c'}, 'stageVariables': None,
        'requestContext': CONTEXT | {
            'resourceId': 'proxy', 'resourcePath': '/{proxy+}', 'httpMethod': 'POST',
            'path': '/a%20b/c', 'protocol': 'HTTP/1.1', 'identity': CLIENT},
        'body': 'é\ufffd', 'isBase64Encoded': False},
        event_of(java, TARGET, 'é\ufffd'.encode(), *SENT))
    bare = event_of(java, '/', b'')
    same('a bare request', ['/', None, None, None], [
        bare[name] for name in ('resource', 'pathParameters', 'queryStringParameters', 'body')])
    same('bytes that are no text', '/w==', event_of(java, '/', b'\xff')['body'])


def check_second_format(java: Instance) -> None:
    same('an event 2.0', {
        'version': '2.0', 'routeKey': '$default', 'rawPath': '/a%20b/c',
        'rawQueryString': TARGET.split('?')[1], 'cookies': ['a=1', 'b=2'],
        'headers': dict(zip(map(str.lower, SENT[::2]), SENT[1::2])) | {'x-two': '1,2'},
        'queryStringParameters': {'x': '1,é 2', 'y': '', 'z': '%zz%'},
        'requestContext': CONTEXT | {'routeKey': '$default', 'http': CLIENT | {
            'method': 'POST', 'path': '/a b/c', 'protocol': 'HTTP/1.1'}},
        'isBase64Encoded': False}, event_of(java, TARGET, b'', *SENT))
    same('a bare request', set(),
         {'cookies', 'queryStringParameters', 'body'} & set(event_of(java, '/', b'')))
    for content_type, body, want in [
            ('Application/JSON; charset=utf-8', b'a', 'a'), ('text/csv', b'a', 'a'),
            ('application/x-www-form-urlencoded', b'a', 'YQ=='), ('text/csv', b'\xff', '/w==')]:
        event = event_of(java, '/', body, 'content-type', content_type)
        same(content_type, (want, want != 'a'), (event['body'], event['isBase64Encoded']))
    same('an Invoke', {'statusCode': 404}, result(
        java.call('/', (f.BODY, b'{"statusCode":404}'), headers('JSL-Invoke', '1'))))


def check_results(java: Instance) -> None:
    def answer(text: str) -> f.Frame:
        return java.call('/', (f.METHOD, b'PUT'), (f.BODY, text.encode()),
                         headers('Content-Type', 'text/plain'))

    usual = ['Content-Type', 'application/json']
    for given, want in [
            ('text', (200, usual, b'"text"')),
            ({'body': 'b'}, (200, usual, b'{"body": "b"}')),
            ({'statusCode': '201', 'body': {'a': 'é'}}, (201, usual, '{"a":"é"}'.encode())),
            ({'statusCode': 204, 'body': 'b'}, (204, usual, b'')),
            ({'statusCode': 302, 'headers': {'A': 1, 'B': 'b', 'C': None}, 'cookies': ['c', 'd'],
              'multiValueHeaders': {'b': ['a', 'b']}},
             (302, ['A', '1', 'b', 'a', 'b', 'b', 'Set-Cookie', 'c', 'Set-Cookie', 'd'], b'')),
            ({'statusCode': 200, 'headers': {'content-type': 'a/b'}, 'body': '/w==',
              'isBase64Encoded': True}, (200, ['content-type', 'a/b'], b'\xff'))]:
        got = answer(json.dumps(given))
        same(f'the result {given}', want,
             (got.number(f.CODE), got.text(f.HEADERS).split('\0')[:-1], got.one(f.BODY)))
    for text, defect in [
            ('text', 'is not JSON'), ('{"statusCode":0}', 'has the statusCode 0'),
            ('{"statusCode":"ok"}', 'not a whole number'),
            ('{"statusCode":200,"headers":[]}', 'headers that are not an object'),
            ('{"statusCode":200,"headers":{"a":"\\u0000"}}', 'contains NUL'),
            ('{"statusCode":200,"body":"*","isBase64Encoded":true}', 'not base64')]:
        got = answer(text)
        same(text, (NO_ANSWER, True), (got.number(f.OUTCOME), defect in got.text(f.MESSAGE)))


def check_events(classes: str) -> None:
    with start(classes, 'Lambdas::http', HTTP_1_0) as java:
        check_first_format(java)
    with start(classes, 'Lambdas::http', HTTP_2_0) as java:
        check_second_format(java)
        check_results(java)
    for method, event, want in [('first', HTTP_2_0, 'POST'), ('second', 0, '2.0')]:
        with start(classes, f'Lambdas::{method}', event) as java:
            same('the format that a parameter names', want, result(java.call('/')))
    for event, body in [(HTTP_1_0, b'GIF89a'), (HTTP_2_0, b'R0lGODlh')]:
        with start(classes, 'Lambdas::image', event) as java:
            same('the base64 flag of a bean', body, java.call('/').one(f.BODY))


def main() -> None:
    with f.compiler() as javac:
        source = Path(__file__).with_name('Lambdas.java').read_bytes()
        javac.send(f.encode(f.COMPILE, [(f.SOURCE, source), (f.SOURCE, LOG4J)]))
        compiled = javac.await_frame(f.COMPILED)
        javac.send(f.encode(f.COMPILE, [(f.SOURCE, b'class A { jsl.agent.json.Json j; }')]))
        same("a source that uses the agent's classes", 1,
             javac.await_frame(f.COMPILED).number(f.OUTCOME))
    with f.class_files(compiled) as classes:
        check_methods(classes)
        check_serializer(classes)
        check_schedule(classes)
        with start(classes, 'Lambdas') as java:
            check_context(java)
            check_failures(java)
        check_variables(classes)
        check_json_log(classes)
        check_events(classes)
    print(f'lambdas: all right with {f.HOME}')


main()
