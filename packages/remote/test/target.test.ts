import { parseSshTarget } from '#src/index.js';
import t from 'tap';

void t.test('an SSH target is parsed with an optional user and port', (t) => {
  const rows = [
    ['haone', { host: 'haone' }],
    ['anna@haone.example.com:2222', { user: 'anna', host: 'haone.example.com', port: 2222 }],
    ['192.0.2.1:2222', { host: '192.0.2.1', port: 2222 }],
    ['2001:db8::1', { host: '2001:db8::1' }],
    ['anna@[2001:db8::1]:2222', { user: 'anna', host: '2001:db8::1', port: 2222 }],
    ['fe80::1%eth0', { host: 'fe80::1%eth0' }],
  ] as const;
  for (const [text, value] of rows) t.same(parseSshTarget(text), { ok: true, value }, text);
  for (const text of ['', '-oProxyCommand=x', 'a b', 'haone:99999', '@haone', 'haone:']) {
    t.match(parseSshTarget(text), { ok: false, fault: /is not a valid SSH destination/ }, text);
  }
  t.end();
});
