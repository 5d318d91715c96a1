import t from 'tap';
import { isLoopbackHost } from '@holdfast/base/connections';

void t.test('a host is local only if its whole name or address says so', (t) => {
  for (const host of ['localhost', 'localhost.localdomain', '127.0.1.1', '::1', '::ffff:127.0.0.1'])
    t.ok(isLoopbackHost(host), host);
  for (const host of ['localhost.example.com', 'localhostess', '127.0.0.1.example.com', '::10'])
    t.notOk(isLoopbackHost(host), host);
  t.end();
});
