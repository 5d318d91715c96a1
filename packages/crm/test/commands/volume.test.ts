/** Tests `crm volume` on two nodes with a simulated DRBD. Other remote commands are recorded but not run. */
import { fail, ok } from '@holdfast/base';
import {
  CommandPair,
  type DrbdVersion,
  testEachVersion,
} from '@holdfast/simulated-drbd/test/command-pair.js';
import type { ShellIo } from '#src/core/shell.js';
import type { Test } from 'tap';
import { type InProcess, shellFor } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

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
  readonly drbd: CommandPair;
  /** The recorded commands, other than those of DRBD. */
  readonly ran: string[];
  /** The free space that `df` reports, in bytes. */
  readonly room: { free: number };
  /** Callbacks that run while a disk is being copied. */
  readonly meanwhile: (() => void)[];
  readonly asked: string[];
  /** Unreachable nodes. */
  readonly gone: Set<string>;
};

async function bench(t: Test, version: DrbdVersion, answer?: boolean): Promise<Bench> {
  const drbd = new CommandPair({ version }).start();
  const ran: string[] = [];
  const asked: string[] = [];
  const gone = new Set<string>();
  const room = { free: 10 * 1024 ** 3 };
  const meanwhile: (() => void)[] = [];
  const runOn = (node: string, words: readonly string[]): { code: number; stdout: string } => {
    const known = drbd.run(node, words);
    if (known !== undefined) return known;
    const line = words.join(' ');
    if (line.startsWith('cat /sys/block/drbd0/size'))
      return { code: 0, stdout: `${DISK_SECTORS}\n` };
    if (line.startsWith('cat /var/lib/holdfast-volumes/r0.json')) return { code: 0, stdout: ALONE };
    if (line === 'printenv HOLDFAST_ROOT') return { code: 1, stdout: '' };
    if (line.includes('df -B1'))
      return { code: 0, stdout: ` Avail Size\n${room.free} 20000000000\n` };
    // Omit the script and its name.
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
        // Skip the `sh -c SCRIPT sh` prefix, which adds root's directories to PATH.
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
  return { shell, drbd, ran, room, meanwhile, asked, gone };
}

/** Creates a split brain: both nodes have written while disconnected, and only haone is still primary. */
function split(drbd: CommandPair): void {
  drbd.cutLink();
  drbd.drbdadm('hatwo', 'primary');
  drbd.write('haone', 'kept');
  drbd.write('hatwo', 'dropped');
  drbd.drbdadm('hatwo', 'secondary');
  drbd.restoreLink();
}

testEachVersion(
  'status shows the state of each copy and reports a split brain',
  async (t, version) => {
    const { shell, drbd } = await bench(t, version);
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
      volumes: [
        { name: 'r0', state: 'diverged', copies: [{ outOfSyncBytes: 4096 }, { node: 'hatwo' }] },
      ],
    });
    t.equal(await shell.runCommand('volume', 'status', 'r7'), 1);
    t.match(shell.said.err, 'no node has a copy of r7; known resources: r0');
  },
);

testEachVersion(
  "resolve keeps the chosen node's data and backs up the other node's disk",
  async (t, version) => {
    const { shell, drbd, ran, asked } = await bench(t, version, true);
    split(drbd);
    t.equal(
      await shell.runCommand('volume', 'resolve', 'r0', '--keep', 'haone'),
      0,
      shell.said.err,
    );
    t.match(asked, [
      /A backup copy of that node's disk will be saved there in \/var\/lib\/holdfast-volumes\. Discard/,
    ]);
    t.match(shell.said.out, 'Changes made only on hatwo will be discarded: up to 4 KiB');
    const path = '/var/lib/holdfast-volumes/r0-20261125T000000-volume0.img';
    t.same(ran, [`hatwo: /dev/vdb ${path} ${DISK_SECTORS * 512}`]);
    t.match(shell.said.out, `Copy: hatwo:${path}\n`);
    t.match(shell.said.out, /hatwo is resynchronizing from haone.\n$/);
    for (const node of NODES) t.same(drbd.writes(node), ['kept'], node);
    t.equal(drbd.status('haone')?.role, 'Primary', 'haone stayed primary');
  },
);

testEachVersion(
  'no data is discarded without confirmation, space for a backup, and a split brain',
  async (t, version) => {
    const silent = await bench(t, version);
    split(silent.drbd);
    const resolve = (place: Bench, ...more: readonly string[]): Promise<number> =>
      place.shell.runCommand('volume', 'resolve', 'r0', '--keep', 'haone', ...more);
    t.equal(await resolve(silent), 107);
    t.match(silent.shell.said.err, 'add --yes');
    t.equal(await resolve(silent, '--dry-run', '--yes'), 0);
    const refusing = await bench(t, version, false);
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
      t.same(drbd.writes('hatwo'), ['dropped']);
      t.same(ran, []);
    }
    t.equal(await resolve(silent, '--yes', '--no-copy'), 0, silent.shell.said.err);
    t.same(silent.drbd.writes('hatwo'), ['kept']);
    t.same(silent.ran, []);
    t.equal(await resolve(silent, '--yes'), 1);
    t.match(silent.shell.said.err, 'r0 is not in split brain: its copies are connected');
  },
);

testEachVersion('data written during the backup is not discarded', async (t, version) => {
  const { shell, drbd, meanwhile } = await bench(t, version);
  split(drbd);
  meanwhile.push(() => {
    drbd.drbdadm('hatwo', 'primary');
    drbd.write('hatwo', 'too late for the copy');
    drbd.drbdadm('hatwo', 'secondary');
  });
  t.equal(await shell.runCommand('volume', 'resolve', 'r0', '--keep', 'haone', '--yes'), 1);
  t.match(shell.said.err, /hatwo: r0 was written to in the meantime; nothing was discarded/);
  t.same(drbd.writes('hatwo'), ['dropped', 'too late for the copy']);
});

testEachVersion('resolve fails with a reason if a node is unreachable', async (t, version) => {
  const { shell, drbd, gone } = await bench(t, version);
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
  t.same(drbd.writes('hatwo'), ['dropped']);
});
