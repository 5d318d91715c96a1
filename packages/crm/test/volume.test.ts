/** `crm volume` on two nodes whose DRBD does not exist; whatever else it runs there is only written down. */
import { fail, ok } from '@holdfast/base';
import { FakeDrbdPair } from '@holdfast/drbd/test/fake-pair.js';
import type { ShellIo } from '#src/shell/shell.js';
import t, { type Test } from 'tap';
import { type InProcess, shellFor } from './support/crm.js';
import { fakeDaemon } from './support/fake-daemon.js';

const NODES = ['haone', 'hatwo'];
const CONF = `totem {
  version: 2
}
nodelist {
${NODES.map((name, index) => `  node {\n    ring0_addr: 192.0.2.${index + 1}\n    name: ${name}\n    nodeid: ${index + 1}\n  }\n`).join('')}}
`;
const DISK_SECTORS = 128 * 1024;
const ALONE = '[{"from":"2026-11-25T08:00:00.000Z","to":"2026-11-25T08:10:00.000Z","isOver":true}]';

type Bench = {
  readonly shell: InProcess;
  readonly drbd: FakeDrbdPair;
  /** Commands that are not DRBD's. */
  readonly ran: string[];
  /** What `df` says: free bytes, and all. */
  readonly room: { free: number };
  /** Done while a disk is copied. */
  readonly meanwhile: (() => void)[];
  readonly asked: string[];
  /** Nodes that cannot be reached. */
  readonly gone: Set<string>;
};

async function bench(t: Test, answer?: boolean): Promise<Bench> {
  const drbd = new FakeDrbdPair();
  const ran: string[] = [];
  const asked: string[] = [];
  const gone = new Set<string>();
  const room = { free: 10 * 1024 ** 3 };
  const meanwhile: (() => void)[] = [];
  const runOn = (node: string, words: readonly string[]): { code: number; stdout: string } => {
    const known = drbd.run(node, words);
    if (known !== undefined) return { code: known.code ?? -1, stdout: known.stdout };
    const line = words.join(' ');
    if (line.startsWith('cat /sys/block/drbd0/size'))
      return { code: 0, stdout: `${DISK_SECTORS}\n` };
    if (line.startsWith('cat /var/lib/holdfast-volumes/r0.json')) return { code: 0, stdout: ALONE };
    if (line.includes('df -B1'))
      return { code: 0, stdout: ` Avail Size\n${room.free} 20000000000\n` };
    // The script and its name are left out.
    ran.push(`${node}: ${words.slice(4).join(' ')}`);
    for (const act of meanwhile) act();
    return { code: 0, stdout: '' };
  };
  const connect: ShellIo['connect'] = (host) => {
    const node = NODES[Number(host.split('.').at(-1)) - 1] ?? '';
    if (gone.has(node)) return Promise.resolve(fail(`${host} does not answer`));
    return Promise.resolve(
      ok({
        target: { host, port: 22, user: 'root' },
        // `sh -c SCRIPT sh` puts the programs of root into PATH.
        run: (words) => {
          const { code, stdout } = runOn(node, words.slice(4));
          return Promise.resolve(ok({ code, stdout: Buffer.from(stdout), stderr: '' }));
        },
        readFile: () => Promise.resolve(ok(undefined)),
        writeFile: () => Promise.resolve(ok(undefined)),
        end: () => undefined,
      }),
    );
  };
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, false, '/nowhere', {
    connect,
    resolves: () => Promise.resolve(false),
    confirm:
      answer === undefined
        ? undefined
        : (question) => {
            asked.push(question);
            return Promise.resolve(answer);
          },
  });
  shell.files.set('/nowhere/etc/holdfast/corosync.conf', CONF);
  for (const node of NODES) drbd.run(node, ['drbdadm', 'up', 'r0']);
  drbd.run('haone', ['drbdadm', 'primary', 'r0']);
  return { shell, drbd, ran, room, meanwhile, asked, gone };
}

/** Both have written alone, and only haone still serves. */
function split(drbd: FakeDrbdPair): void {
  drbd.cutLink();
  drbd.run('hatwo', ['drbdadm', 'primary', 'r0']);
  drbd.write('haone', 'kept');
  drbd.write('hatwo', 'dropped');
  drbd.run('hatwo', ['drbdadm', 'secondary', 'r0']);
  drbd.mendLink();
}

void t.test('the status says what is where, and names a split brain', async (t) => {
  const { shell, drbd } = await bench(t);
  t.equal(await shell.runCommand('volume', 'status'), 0);
  t.match(shell.said.out, /^r0: replicated\n {2}haone: Primary, UpToDate, Connected\n/);
  split(drbd);
  shell.said.out = '';
  t.equal(await shell.runCommand('volume', 'status', 'r0'), 1);
  t.match(shell.said.out, /^r0: SPLIT BRAIN/);
  t.match(shell.said.out, 'hatwo: Secondary, UpToDate, StandAlone, 4 KiB out of sync');
  t.match(
    shell.said.out,
    'was primary without a peer from 2026-11-25T08:00:00Z to 2026-11-25T08:10:00Z',
  );
  t.match(shell.said.out, 'crm volume resolve r0 --keep haone|hatwo');
  shell.said.out = '';
  t.equal(await shell.runCommand('volume', 'status', '--json'), 1);
  t.match(JSON.parse(shell.said.out) as object, {
    volumes: [{ name: 'r0', state: 'diverged', copies: [{ outOfSyncBytes: 4096 }, {}] }],
  });
  t.equal(await shell.runCommand('volume', 'status', 'r7'), 1);
  t.match(shell.said.err, 'no node has a copy of r7; known resources: r0');
});

void t.test(
  'a split brain ends with the data of the chosen node, and a copy of the other',
  async (t) => {
    const { shell, drbd, ran, asked } = await bench(t, true);
    split(drbd);
    t.equal(
      await shell.runCommand('volume', 'resolve', 'r0', '--keep', 'haone'),
      0,
      shell.said.err,
    );
    t.match(asked, [
      /A copy of its disk will be saved on that node in \/var\/lib\/holdfast-volumes\. Discard/,
    ]);
    t.match(shell.said.out, 'Changes made only on hatwo will be discarded: up to 4 KiB');
    const path = '/var/lib/holdfast-volumes/r0-20261125T000000-volume0.img';
    t.same(ran, [`hatwo: /dev/lodrbd ${path} ${DISK_SECTORS * 512}`]);
    t.match(shell.said.out, `Copy: hatwo:${path}\nhatwo is resynchronizing from haone.\n`);
    for (const node of NODES) t.same(drbd.node(node).writes, ['kept'], node);
    t.equal(drbd.node('haone').role, 'Primary', 'it has served all the time');
  },
);

void t.test(
  'nothing is dropped without consent, without room for a copy, or for no reason',
  async (t) => {
    const silent = await bench(t);
    split(silent.drbd);
    const resolve = (place: Bench, ...more: readonly string[]): Promise<number> =>
      place.shell.runCommand('volume', 'resolve', 'r0', '--keep', 'haone', ...more);
    t.equal(await resolve(silent), 107);
    t.match(silent.shell.said.err, 'use --yes to run without confirmation');
    const refusing = await bench(t, false);
    split(refusing.drbd);
    t.equal(await resolve(refusing), 107);
    silent.room.free = 1024 ** 2;
    t.equal(await resolve(silent, '--yes'), 107);
    t.match(
      silent.shell.said.err,
      /not enough space in \S+ for a copy of 64 MiB \(1 MiB free\): .*--copy-to DIR/,
    );
    t.equal(await silent.shell.runCommand('volume', 'resolve', 'r0'), 64);
    for (const { drbd, ran } of [silent, refusing]) {
      t.same(drbd.node('hatwo').writes, ['dropped']);
      t.same(ran, []);
    }
    t.equal(await resolve(silent, '--yes', '--no-copy'), 0, silent.shell.said.err);
    t.same(silent.drbd.node('hatwo').writes, ['kept']);
    t.same(silent.ran, []);
    t.equal(await resolve(silent, '--yes'), 1);
    t.match(silent.shell.said.err, 'r0 has no split brain: its copies are connected');
  },
);

void t.test('what was written while the disk was copied is not dropped', async (t) => {
  const { shell, drbd, meanwhile } = await bench(t);
  split(drbd);
  meanwhile.push(() => {
    drbd.run('hatwo', ['drbdadm', 'primary', 'r0']);
    drbd.write('hatwo', 'too late for the copy');
    drbd.run('hatwo', ['drbdadm', 'secondary', 'r0']);
  });
  t.equal(await shell.runCommand('volume', 'resolve', 'r0', '--keep', 'haone', '--yes'), 1);
  t.match(shell.said.err, /hatwo: r0 was written to in the meantime; nothing was discarded/);
  t.same(drbd.node('hatwo').writes, ['dropped', 'too late for the copy']);
});

void t.test('while a node does not answer nothing is dropped, and it is said why', async (t) => {
  const { shell, drbd, gone } = await bench(t);
  split(drbd);
  gone.add('hatwo');
  t.equal(await shell.runCommand('volume', 'status'), 1);
  t.match(shell.said.out, 'r0: unknown: a copy is down or unreachable\n  haone: Primary');
  t.match(shell.said.err, /hatwo: .*192\.0\.2\.2 does not answer/);
  for (const [resource, keep, why] of [
    ['r0', 'haone', 'only the copy on haone was found; hatwo must be reachable'],
    ['r0', 'hatwo', 'no copy was found on hatwo; there are copies on haone'],
    ['r7', 'haone', 'no reachable node has a copy of r7; known resources: r0'],
  ] as const) {
    shell.said.err = '';
    t.equal(await shell.runCommand('volume', 'resolve', resource, '--keep', keep, '--yes'), 1);
    t.match(shell.said.err, why);
  }
  t.same(drbd.node('hatwo').writes, ['dropped']);
});
