import t from 'tap';
import { answerToError, CheckAttempt } from '#src/checks/attempt.js';
import { parseCheck } from '#src/values/check-target.js';

void t.test('a check is a port, a URL, a DNS query or a command', (t) => {
  for (const [text, value] of Object.entries({
    3306: { kind: 'tcp', host: 'localhost', port: 3306 },
    'tcp://dns:53': { kind: 'tcp', host: 'dns', port: 53 },
    '[::1]:25#expect=220 a#b': { kind: 'tcp', host: '::1', port: 25, expected: '220 a#b' },
    'http://shop/#/login': { kind: 'url', url: new URL('http://shop/#/login') },
    'http://shop/?a#expect=ok': { kind: 'url', url: new URL('http://shop/?a'), expected: 'ok' },
    'dns://192.0.2.1/a.example': {
      kind: 'dns',
      host: '192.0.2.1',
      port: 53,
      name: 'a.example',
      type: 'A',
    },
    'dns://[::1]:5353/.?type=ns': { kind: 'dns', host: '::1', port: 5353, name: '.', type: 'NS' },
    'probe a#expect=b 53/udp': { kind: 'command', command: ['probe', 'a#expect=b', '53/udp'] },
  }))
    t.strictSame(parseCheck(text), { ok: true, value }, text);
  t.end();
});

void t.test('a mistaken check is rejected with the right form', (t) => {
  for (const [form, texts] of Object.entries({
    'dns://127.0.0.1/NAME': [
      'udp:53',
      'UDP://192.0.2.1:53',
      '53/udp',
      '192.0.2.1:53/udp',
      'dns:53',
      'dns://shop.example',
      'dns://192.0.2.1',
      'dns://ns.example/a',
      'dns://192.0.2.300/a',
      'dns://[:::]/a',
      'dns://192.0.2.1:0/a',
    ],
    'only the port': ['tcp:80', '80/tcp', 'https:443'],
    'HOST:PORT': ['mysql://localhost', 'localhost:80/health'],
    '#expect=TEXT': ['25 ESMTP', '25#expect=220', '25#220', 'http://shop/ ok'],
    'followed by a text': ['http://shop/#expect='],
    'A, AAAA': ['dns://192.0.2.1/a?type=B'],
  }))
    for (const text of texts) {
      const parsed = parseCheck(text);
      t.ok(!parsed.ok && parsed.fault.includes(form), text);
    }
  t.end();
});

void t.test("the checking host's own errors are not failures of the service", (t) => {
  const error = (code: string, syscall = 'connect'): Error =>
    Object.assign(new Error(code), { code, syscall });
  const attempt = new CheckAttempt(1000);
  for (const [cause, result] of [
    [error('EMFILE'), 'unknown'],
    [error('EAI_AGAIN', 'getaddrinfo'), 'unknown'],
    [error('ECONNREFUSED'), 'failed'],
    [new AggregateError([error('EADDRNOTAVAIL'), error('ECONNREFUSED')]), 'failed'],
  ] as const)
    t.equal(answerToError(cause, attempt).result, result, cause.message);
  attempt.abort();
  t.equal(answerToError(undefined, attempt).result, 'failed');
  attempt.resolving = 'shop.example';
  t.equal(answerToError(undefined, attempt).result, 'unknown', 'a lookup that hangs');
  t.end();
});
