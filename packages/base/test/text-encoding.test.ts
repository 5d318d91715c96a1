import t from 'tap';
import { decodeText, decodeTextFile } from '@holdfast/base/encoding';

const TEXT = 'node a\r\nprimitive web Dummy params x=café\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

void t.test('UTF-8 is decoded, and UTF-16 if it has a byte order mark', (t) => {
  const files = {
    'UTF-8': Buffer.from(TEXT),
    'UTF-8 with a mark': Buffer.from(`\ufeff${TEXT}`),
    'UTF-16LE': utf16(`\ufeff${TEXT}`),
    'UTF-16BE': utf16(`\ufeff${TEXT}`).swap16(),
  };
  for (const [name, bytes] of Object.entries(files))
    t.same(decodeTextFile(bytes), { ok: true, value: TEXT }, name);
  t.same(decodeTextFile(Buffer.from('a\ufffd')), { ok: true, value: 'a\ufffd' }, 'a valid U+FFFD');
  t.end();
});

void t.test('invalid bytes are refused with their line and the fix', (t) => {
  const fault = /^line 2 contains bytes that are not valid UTF-8; .*iconv/;
  const declared = '<?xml version="1.0" encoding="ISO-8859-1"?>\n<a b="é"/>';
  for (const text of [TEXT, declared, 'a\r\x93b\x94'])
    t.match(decodeTextFile(Buffer.from(text, 'latin1')), { ok: false, fault });
  const damaged = utf16('\ufeffa\nb\ud800\nc');
  t.match(decodeTextFile(damaged), { ok: false, fault: /^line 2 / });
  t.equal(decodeText(Buffer.from('# für', 'latin1')), '# f\ufffdr', 'decodeText replaces them');
  t.end();
});

void t.test('UTF-16 without a byte order mark is refused with that cause', (t) => {
  for (const bytes of [utf16(TEXT), utf16(TEXT).swap16(), utf16('ascii')])
    t.match(decodeTextFile(bytes), { ok: false, fault: /UTF-16 without a byte order mark/ });
  t.end();
});

void t.test('a stray NUL byte is reported with its line', (t) => {
  t.match(decodeTextFile(Buffer.from('one\r\ntwo\nth\0ree\n')), {
    ok: false,
    fault: /^line 3: the file contains NUL bytes/,
  });
  t.end();
});
