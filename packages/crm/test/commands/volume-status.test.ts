/** Tests `crm volume status` on the recordings of DRBD 9. */
import { fail, ok } from '@holdfast/base';
import { recordedAnswers } from '@holdfast/drbd/test/recordings.js';
import t from 'tap';
import { showVolumeStatus } from '#src/commands/volume/status.js';
import type { CrmShell, ShellIo } from '#src/core/shell.js';

const NODES = [1, 2].map((n) => `node {\nname: n${n}\nnodeid: ${n}\nring0_addr: 192.0.2.${n}\n}\n`);
const CONF = `totem {\nversion: 2\n}\nnodelist {\n${NODES.join('')}}\n`;

type Options = {
  readonly isJson?: boolean;
  readonly absent?: string;
  /** Returns the output of a command in place of the recorded one. */
  readonly edit?: (
    output: string | undefined,
    call: { line: string; nowMs: number },
  ) => string | undefined;
};

async function statusIn(
  state: string,
  { isJson = false, absent, edit = (text) => text }: Options = {},
) {
  let [text, nowMs] = ['', 0];
  const connect: ShellIo['connect'] = (host) => {
    if (host === absent) return Promise.resolve(fail('no route to host'));
    const answers = recordedAnswers(host, state);
    return Promise.resolve(
      ok({
        target: { host, port: 22, user: 'root' },
        run: (words) => {
          const command = words.slice(4).join(' ');
          const output = edit(answers.get(command)?.output, { line: `${host}: ${command}`, nowMs });
          return Promise.resolve(
            ok({
              code: output === undefined ? 1 : 0,
              stdout: Buffer.from(output ?? ''),
              stderr: '',
            }),
          );
        },
        readFile: () => Promise.resolve(ok(undefined)),
        writeFile: () => Promise.resolve(ok(undefined)),
        end: () => undefined,
      }),
    );
  };
  const io: Partial<ShellIo> = {
    connect,
    out: (more) => void (text += more),
    err: () => undefined,
    readBytes: () => Promise.resolve(Buffer.from(CONF)),
    resolves: () => Promise.resolve(true),
  };
  const clock = { now: () => nowMs, sleep: (ms: number) => Promise.resolve((nowMs += ms)) };
  const code = await showVolumeStatus(
    { options: { root: '/nowhere' }, io } as CrmShell,
    undefined,
    isJson,
    clock,
  );
  return { code, text, nowMs };
}

void t.test('only a pair in sync is called replicated', async (t) => {
  t.match(await statusIn('01-in-sync'), { code: 0, text: /^shop: replicated\n/, nowMs: 0 });
  for (const [state, text] of [
    ['03-verify-found-differences', /DEGRADED.*crm volume verify shop --repair-from NODE\n$/s],
    ['04-primary-disk-failed', /DEGRADED.*replace-disk shop --node n2 --disk DISK\n$/s],
    ['05-secondary-disk-failed', /DEGRADED.*replace-disk shop --node n2 --disk DISK\n$/s],
    [
      '08-resync-after-resize',
      /resynchronizing to n2 \(19% done, 399 KiB\/s, about 1m6s remaining\)\n$/,
    ],
    ['09-link-cut-suspended', /not connected.*I\/O on shop is suspended/s],
    ['10-link-cut-resumed', /not connected; n1 has newer data/],
    ['11-split-brain', /SPLIT BRAIN.*crm volume resolve shop/s],
    ['14-primary-disk-hangs', /DEGRADED.*the disk of shop on n1 is stalled/s],
  ] as const) {
    t.match(await statusIn(state), { code: 1, text }, state);
    t.match(await statusIn(state, { isJson: true }), { code: 1, text: /"inSync": false/ });
  }
});

void t.test('a node that does not respond is not in sync, whatever its peer reports', async (t) => {
  for (const state of ['01-in-sync', '02-promoted-after-power-cut', '15-resync-source-lost']) {
    const { text } = await statusIn(state, { absent: 'n1', isJson: true });
    t.match(JSON.parse(text) as object, {
      volumes: [
        { state: 'unknown', inSync: false, problems: [{ kind: 'unreachable', node: 'n1' }] },
      ],
    });
  }
});

void t.test('a slow disk, a transient count and a verification are in sync', async (t) => {
  const change = (afterMs: number, from: RegExp, to: string): Options => ({
    edit: (output, { nowMs }) => (nowMs < afterMs ? output : output?.replace(from, to)),
  });
  t.match(await statusIn('14-primary-disk-hangs', change(12_000, /"written": /, '$&1')), {
    code: 0,
  });
  t.match(await statusIn('03-verify-found-differences', change(1, /(-sync": )1024/, '$1 0')), {
    code: 0,
  });
  t.match(await statusIn('01-in-sync', change(0, /Established/, 'VerifyS')), {
    code: 0,
    text: /A verification is running/,
  });
});

void t.test('a closed connection without a split brain names the way to reconnect', async (t) => {
  const edit: Options['edit'] = (output) => output?.replace('Connecting', 'StandAlone');
  t.match(await statusIn('10-link-cut-resumed', { edit }), { text: /drbdadm adjust shop/ });
  t.notMatch(await statusIn('11-split-brain'), { text: /drbdadm adjust/ });
});

void t.test('a stalled disk is found after its peer has dropped the connection', async (t) => {
  const edit: Options['edit'] = (output, { line }) =>
    line.startsWith('n2') ? output?.replace('"lower-pending": 0', '"lower-pending": 1') : output;
  t.match(await statusIn('10-link-cut-resumed', { edit }), { text: /n2 is stalled.*reboot n2/s });
});

void t.test('a disconnected secondary is no substitute for a lost disk', async (t) => {
  const edit: Options['edit'] = (output, { line }) =>
    line.startsWith('n1') ? output?.replace('UpToDate', 'Diskless') : output;
  t.match(await statusIn('10-link-cut-resumed', { edit }), { text: /only current copy/ });
});

void t.test('reads that complete do not hide writes that hang', async (t) => {
  const reading = (inFlight: string): Options => ({
    edit: (output, { line, nowMs }) =>
      line.endsWith('/inflight') ? inFlight : output?.replace(/"read": \d+/, `"read": ${nowMs}`),
  });
  t.match(await statusIn('14-primary-disk-hangs', reading(' 1 2')), { code: 1, text: /stalled/ });
  t.match(await statusIn('14-primary-disk-hangs', reading(' 3 0')), { code: 0 });
});

void t.test('a copy that stays down because of its disk names the replacement', async (t) => {
  const edit: Options['edit'] = (output, { line }) => {
    if (line === 'n2: drbdsetup status --json') return '[]';
    return line === 'n2: cat /var/lib/holdfast-volumes/shop.failed' ? '{}' : output;
  };
  t.match(await statusIn('10-link-cut-resumed', { edit }), {
    code: 1,
    text: /to replace it, run crm volume replace-disk shop --node n2/,
  });
});
