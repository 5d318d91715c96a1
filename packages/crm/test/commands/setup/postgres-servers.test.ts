import t from 'tap';
import type { RecipeNode } from '#src/change/nodes.js';
import type { Database } from '#src/workloads/postgres/database.js';
import { findServers } from '#src/workloads/postgres/servers.js';
import { valueOf } from '../../support/recipe-facts.js';
import { scriptedHost } from '../../support/scripted-host.js';

function databaseOn(primary: string): Database {
  const nodeByName = new Map(['haone', 'hatwo'].map((name) => [name, { isOnline: true }]));
  const status = { found: { nodeByName } } as unknown as Database['status'];
  const names = { id: 'db', clone: 'db-clone', pgdata: '/data', user: 'postgres' };
  return { ...names, parameters: { pgdata: '/data' }, primary, status };
}

void t.test('a host is searched again only if its known server does not respond', async (t) => {
  const ports = new Map([
    ['haone', 5432],
    ['hatwo', 5432],
  ]);
  const searched: string[] = [];
  const nodeOf = (name: string): RecipeNode => ({
    ...{ address: '', isLocal: false },
    ...scriptedHost(name, (script) => {
      const port = ports.get(name) ?? 0;
      if (script.includes('real=$real')) return `version=17\nport=${port}`;
      if (!script.includes('getent passwd'))
        return script.includes(`--port=${port}`) ? '1' : undefined;
      searched.push(name);
      return 'home=/pg\nbin=/usr/lib/postgresql/17/bin';
    }),
  });
  const nodes = [nodeOf('haone'), nodeOf('hatwo')] as const;
  const known = valueOf(await findServers(nodes, databaseOn('haone')));
  t.strictSame(searched.splice(0), ['haone', 'hatwo']);
  ports.set('hatwo', 5433);
  const { primary, standby } = valueOf(await findServers(nodes, databaseOn('hatwo'), known));
  t.strictSame(searched, ['hatwo']);
  t.strictSame([primary.node.name, primary.port], ['hatwo', 5433]);
  t.equal(standby, known.primary);
});
