import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { loadConfiguration } from '#src/config/node-configuration.js';
import { pathsUnder } from '#src/config/paths.js';

const confWith = (setting: string): string =>
  `totem {\nversion: 2\ncluster_name: site\ntransport: udpu\n${setting}\n}
nodelist {\nnode {\nname: one\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n}\nquorum {\nprovider: corosync_votequorum\n}\n`;

void t.test('only a first start is refused if Corosync 2 would have encrypted', async (t) => {
  const root = t.testdir({ etc: { corosync: {} } });
  const paths = pathsUnder(root, undefined);
  const start = async (setting: string): Promise<string> => {
    writeFileSync(paths.configuration, confWith(setting));
    const loaded = await loadConfiguration(paths, { node: 'one', bind: [] });
    if (!loaded.ok) return loaded.fault.sentences.join(' ');
    return loaded.value.key === undefined ? 'unencrypted' : 'encrypted';
  };
  t.equal(await start(''), 'unencrypted', 'there is no key');
  writeFileSync(join(root, 'etc/corosync/authkey'), 'k'.repeat(128), { mode: 0o400 });
  t.match(await start(''), /has a cluster key, but totem.secauth is not set/);
  t.equal(await start('secauth: on'), 'encrypted');
  t.equal(await start('secauth: off'), 'unencrypted');
  mkdirSync(paths.state, { recursive: true });
  writeFileSync(join(paths.state, 'cib.xml'), '');
  t.equal(await start(''), 'unencrypted', 'an upgraded node still forms a ring with its peer');
});
