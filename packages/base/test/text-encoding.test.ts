/** Tests decoding of the text encodings that Windows and various editors produce. */
import t from 'tap';
import { decodeTextFile } from '@holdfast/base';

const TEXT = '# für später\nprimitive a Dummy params fake="é"\n';

void t.test('UTF-8, UTF-16 and declared encodings are decoded', (t) => {
  const little = Buffer.from(TEXT, 'utf16le');
  const big = Buffer.from(little).swap16();
  const rows: Readonly<Record<string, Uint8Array>> = {
    'UTF-8': Buffer.from(TEXT),
    'UTF-8 with a mark': Buffer.from(`\ufeff${TEXT}`),
    'UTF-16': little,
    'UTF-16 with a mark': Buffer.concat([Uint8Array.of(0xff, 0xfe), little]),
    'UTF-16, the big end first': big,
    'the same with a mark': Buffer.concat([Uint8Array.of(0xfe, 0xff), big]),
  };
  for (const [why, bytes] of Object.entries(rows))
    t.same(decodeTextFile(bytes), { ok: true, value: TEXT }, why);
  const declared = '<?xml version="1.0" encoding="ISO-8859-1"?><a b="é"/>';
  t.same(decodeTextFile(Buffer.from(declared, 'latin1')), { ok: true, value: declared });
  t.end();
});

void t.test('a code page is guessed only if a wrong guess is harmless', (t) => {
  const refused = decodeTextFile(Buffer.from(TEXT, 'latin1'));
  t.match(refused, { ok: false, fault: /^line 2, column 32: the byte 0xe9 .*"é" in Windows-1252/ });
  t.match(decodeTextFile(Buffer.from('# für\na\n', 'latin1')), { value: '# für\na\n' });
  t.match(decodeTextFile(Uint8Array.of(0x61, 0x93, 0x62, 0x94)), { value: 'a“b”' });
  t.end();
});

void t.test('a line that starts with # is not a comment in XML', (t) => {
  const text = '<a b="\n# é"/>';
  t.match(decodeTextFile(Buffer.from(text, 'latin1')), { ok: false, fault: /^line 2, column 3/ });
  t.end();
});

void t.test('a damaged UTF-16 file is rejected with the line number', (t) => {
  const bytes = Buffer.from('\ufeffa\nb\nc', 'utf16le');
  // An unpaired surrogate.
  bytes.writeUInt16LE(0xd800, 6);
  t.match(decodeTextFile(bytes), { ok: false, fault: /^line 2: invalid bytes in a UTF-16 file/ });
  t.match(decodeTextFile(Buffer.from('a\0bc')), { ok: true, value: 'a\0bc' });
  t.end();
});
