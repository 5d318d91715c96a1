/** Tests the link from Corosync's path to Holdfast's corosync.conf. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { COROSYNC_CONF_PATH, HOLDFAST_CONF_PATH, parseCorosyncConf } from '@holdfast/corosync-conf';
import t, { type Test } from 'tap';
import { linkCorosyncConf } from '#src/config/conf-link.js';

const confText = (cluster: string, node: string, address: string): string =>
  `totem {\nversion: 2\ncluster_name: ${cluster}\n}\nnodelist {\nnode {\nname: ${node}\nnodeid: 1\nring0_addr: ${address}\n}\n}\nquorum {\nprovider: corosync_votequorum\n}\n`;

const OWN = confText('shop', 'haone', '10.0.0.1');

function hostWith(t: Test, existing: string | undefined) {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-conf-link-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const own = join(root, HOLDFAST_CONF_PATH);
  const inherited = join(root, COROSYNC_CONF_PATH);
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(path), { recursive: true });
    rmSync(path, { force: true });
    writeFileSync(path, text);
  };
  write(own, OWN);
  if (existing !== undefined) write(inherited, existing);
  const link = (file = own): string | undefined => {
    const conf = parseCorosyncConf(OWN, file);
    if (!conf.ok) throw new Error(JSON.stringify(conf.fault));
    return linkCorosyncConf(root, conf.value)[0]?.severity;
  };
  return {
    inherited,
    link,
    write,
    read: (suffix = '') => readFileSync(inherited + suffix, 'utf8'),
  };
}

void t.test('a missing file becomes a link, unless the daemon runs from another file', (t) => {
  const { inherited, link } = hostWith(t, undefined);
  link('/somewhere/else.conf');
  t.notOk(existsSync(inherited));
  t.same([link(), link()], [undefined, undefined]);
  t.equal(readlinkSync(inherited), '../holdfast/corosync.conf');
  t.end();
});

void t.test(
  'outdated copies and the example are replaced, and the latest is kept under the name that a rollback restores',
  (t) => {
    const [stale, example] = [
      confText('shop', 'haone', '10.9.9.9'),
      confText('debian', 'node1', '127.0.0.1'),
    ];
    const { inherited, link, write, read } = hostWith(t, stale);
    t.equal(link(), 'notice');
    write(inherited, example);
    t.equal(link(), 'notice');
    t.same([read(), read('.before-holdfast'), read('.before-holdfast.2')], [OWN, example, stale]);
    t.end();
  },
);

void t.test('the file of another cluster stays in place', (t) => {
  for (const text of [
    confText('pve', 'haone', '10.0.0.1'),
    confText('shop', 'far', '10.7.0.1'),
    'totem {',
  ]) {
    const { link, read } = hostWith(t, text);
    t.equal(link(), 'warning');
    t.equal(read(), text);
  }
  t.end();
});
