import { parseSshTarget } from '#src/index.js';
import t from 'tap';

void t.test('an SSH target is parsed with an optional user and port', (t) => {
  const rows: readonly [text: string, user: string, host: string, port: number][] = [
    ['haone', 'root', 'haone', 22],
    ['anna@haone.example.com:2222', 'anna', 'haone.example.com', 2222],
    ['192.0.2.1:2222', 'root', '192.0.2.1', 2222],
    ['2001:db8::1', 'root', '2001:db8::1', 22],
    ['anna@[2001:db8::1]:2222', 'anna', '2001:db8::1', 2222],
    ['fe80::1%eth0', 'root', 'fe80::1%eth0', 22],
  ];
  for (const [text, user, host, port] of rows) {
    t.same(parseSshTarget(text), { ok: true, value: { host, port, user } }, text);
  }
  for (const text of ['', '-oProxyCommand=x', 'a b', 'haone:99999', '@haone', 'haone:']) {
    t.match(parseSshTarget(text), { ok: false, fault: /is not a valid SSH destination/ }, text);
  }
  t.end();
});
