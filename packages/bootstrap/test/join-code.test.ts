import { formatJoinCode, JOIN_SECRET_BYTES, parseJoinCode } from '#src/index.js';
import t from 'tap';

const secret = Uint8Array.from({ length: JOIN_SECRET_BYTES }, (_, index) => 250 - index * 19);

void t.test(
  'a join code is decoded regardless of case, separators and look-alike characters',
  (t) => {
    for (const address of ['192.0.2.1', '2001:db8:0:0:0:0:0:1']) {
      const code = { address, port: 40_123, secret };
      const text = formatJoinCode(code);
      t.match(text, /^([0-9A-Z]{4}-)+[0-9A-Z]{1,4}$/);
      t.same(parseJoinCode(text), { ok: true, value: code });
      const typed = text
        .toLowerCase()
        .replaceAll('-', ' ')
        .replaceAll('0', 'o')
        .replaceAll('1', 'l');
      t.same(parseJoinCode(typed), { ok: true, value: code });
    }
    t.end();
  },
);

void t.test('no three-character error in the address yields a valid code', (t) => {
  const letters = formatJoinCode({ address: '192.0.2.1', port: 40_123, secret }).replaceAll(
    '-',
    '',
  );
  t.equal(letters.length, 32, 'eight groups of four');
  const passed: string[] = [];
  // Try all substitutions of three characters in the address part.
  for (let wrong = 0; wrong < 32 ** 3; wrong += 1) {
    const middle = wrong.toString(32).padStart(3, '0').toUpperCase();
    if (/[ILOU]/.test(middle)) continue;
    const typed = letters.slice(0, 2) + middle + letters.slice(5);
    if (typed !== letters && parseJoinCode(typed).ok) passed.push(typed);
  }
  t.strictSame(passed, []);
  t.end();
});

void t.test('a typing error is detected', (t) => {
  const text = formatJoinCode({ address: '192.0.2.1', port: 40_123, secret });
  const letters = text.replaceAll('-', '');
  for (let at = 0; at < letters.length; at += 1) {
    const other = letters[at] === '7' ? '8' : '7';
    const wrong = letters.slice(0, at) + other + letters.slice(at + 1);
    t.match(parseJoinCode(wrong), { ok: false }, wrong);
  }
  for (const wrong of ['', 'haone', text.slice(1), `${text}2`, `!${text.slice(1)}`])
    t.match(parseJoinCode(wrong), { ok: false, fault: /compare it with/ }, wrong);
  t.end();
});
