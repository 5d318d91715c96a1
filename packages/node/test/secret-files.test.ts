/**
 * Tests the distribution of secret files. Either all members store a secret, or the response names the nodes that
 * lack it.
 */
import t from 'tap';
import { ask, boot, cluster, type Cluster, form } from './support/cluster.js';

const SECRET = { resource: 'pdu', parameter: 'community', value: 'hush' } as const;

function pair(): Cluster {
  const c = cluster(['a', 'b'], true);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  return c;
}

function filesIn({ hosts }: Cluster): readonly (string | null | undefined)[] {
  return hosts.map(({ secrets }) => secrets.get('pdu/community'));
}

void t.test('every member writes and removes the secret file', (t) => {
  const c = pair();
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  const request = { kind: 'write-secret', isForMembers: false, ...SECRET } as const;
  t.match(ask(c, b, request)(), { kind: 'outcome', text: '' });
  t.same(filesIn(c), ['hush', 'hush']);
  t.match(ask(c, a, { ...request, value: null })(), { kind: 'outcome' });
  t.same(filesIn(c), [null, null]);
  t.end();
});

void t.test('the error names a node whose disk fails or that is absent', (t) => {
  const c = pair();
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  const request = { kind: 'write-secret', isForMembers: false, ...SECRET } as const;
  b.disk.fails = 'ENOSPC';
  t.match(ask(c, a, request)(), { kind: 'fault', fault: { message: 'b: ENOSPC' } });
  b.disk.fails = undefined;
  b.isUp = false;
  form(c, [a]);
  a.secrets.clear();
  t.match(ask(c, a, request)(), {
    fault: { code: 'unsafe', message: 'b: not in the cluster' },
  });
  t.same(filesIn(c), [undefined, undefined], 'no node has the secret');
  const forced = ask(c, a, { ...request, isForMembers: true })();
  t.match(forced, { kind: 'outcome', text: 'b: not in the cluster' });
  t.same(filesIn(c), ['hush', undefined]);
  t.end();
});
