import t from 'tap';
import { freeSocketPath } from '#src/socket-file.js';

void t.test('a path that is too long for a socket is refused', async (t) => {
  await t.resolves(freeSocketPath('/nonexistent/'.padEnd(107, 'a')));
  await t.rejects(freeSocketPath('/nonexistent/'.padEnd(108, 'a')), /limited to 107 bytes/);
});
