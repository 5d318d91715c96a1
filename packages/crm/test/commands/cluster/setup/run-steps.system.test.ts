/** Tests resuming and rolling back setup steps in a real directory. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import {
  firstNodeConf,
  formatSetupRecord,
  newNodeSteps,
  type SetupRecord,
} from '@holdfast/bootstrap';
import { addConfNode } from '@holdfast/corosync-conf';
import { catchHostFault } from '#src/host/system-errors.js';
import { writeHostFile } from '#src/host/replace-file.js';
import { carryOutSetup, foreignSetupFiles } from '#src/commands/cluster/setup/run-steps.js';
import {
  interruptedSetupRecord,
  obstacleToSetup,
  writeSetupRecord,
} from '#src/commands/cluster/setup/record.js';
import { runSetupUndo } from '#src/commands/cluster/setup/rollback.js';
import type { CrmShell } from '#src/core/shell.js';
import t, { type Test } from 'tap';
import { shellFor } from '../../../support/crm.js';

const MAIN = programPath('crm');
const CONF = 'etc/holdfast/corosync.conf';
const KEY = 'etc/holdfast/authkey';
const NOTHING: SetupRecord = { command: 'init', node: 'haone', isComplete: false, completed: [] };

async function hostWith(
  t: Test,
  files: Readonly<Record<string, string>>,
): Promise<{ readonly shell: CrmShell; readonly at: (path: string) => string }> {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-setup-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const at = (path: string): string => join(root, path);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
  const { place } = await shellFor({ path: at('nobody.sock') }, false, root);
  return { shell: place.shell, at };
}

/** The last two steps are omitted because they start a daemon. */
const STEPS = newNodeSteps({ key: 'new', conf: 'totem {}', watchdog: undefined }).slice(0, -2);

void t.test('an interrupted setup resumes, and can be rolled back completely', async (t) => {
  const { shell, at } = await hostWith(t, { [CONF]: 'old', 'var/lib/holdfast/cib.xml': '<cib/>' });
  t.strictSame(foreignSetupFiles(shell, STEPS, undefined), [at('var/lib/holdfast'), at(CONF)]);
  const first = await carryOutSetup(shell, STEPS.slice(0, 2), NOTHING);
  t.ok(first.ok);
  const key = readFileSync(at(KEY));
  const begun = interruptedSetupRecord(shell) ?? NOTHING;
  t.strictSame(foreignSetupFiles(shell, STEPS, begun), [at(CONF)]);
  const done = await carryOutSetup(shell, STEPS, begun);
  t.ok(
    readFileSync(at(KEY)).equals(key),
    'the key is kept, because another host may already have it',
  );
  t.equal(readFileSync(at(CONF), 'utf8'), 'totem {}');
  if (!done.ok) throw new Error(done.fault);
  t.match(await runSetupUndo(shell, done.value), { ok: true });
  t.equal(readFileSync(at(CONF), 'utf8'), 'old');
  t.equal(readFileSync(at('var/lib/holdfast/cib.xml'), 'utf8'), '<cib/>');
  t.notOk(existsSync(at(KEY)));
});

void t.test(
  'repeating a setup with different answers removes the effects of the old ones',
  async (t) => {
    const { shell, at } = await hostWith(t, {});
    const watchdog = { device: 'stand-in', disks: [] };
    const first = newNodeSteps({ key: 'new', conf: 'totem {}', watchdog }).slice(0, -2);
    const begun = await carryOutSetup(shell, first, NOTHING);
    if (!begun.ok) throw new Error(begun.fault);
    const started = { ...begun.value, completed: [...begun.value.completed, { kind: 'start' }] };
    await writeSetupRecord(shell, started as SetupRecord);
    t.ok(existsSync(at('etc/holdfast/sbd')));
    const key = readFileSync(at(KEY));
    const again = await carryOutSetup(shell, STEPS, started as SetupRecord);
    t.notOk(existsSync(at('etc/holdfast/sbd')), 'the unwanted watchdog configuration is removed');
    t.ok(readFileSync(at(KEY)).equals(key));
    const kinds = interruptedSetupRecord(shell)?.completed.map(({ kind }) => kind);
    t.strictSame(
      kinds,
      ['empty-folder', 'file', 'file'],
      'the start step must be repeated, because the daemon read the old files',
    );
    t.strictSame(again.ok && again.value, interruptedSetupRecord(shell));
  },
);

void t.test('the files of a completed setup are never overwritten', async (t) => {
  const { shell, at } = await hostWith(t, {});
  const done = await carryOutSetup(shell, STEPS, NOTHING);
  if (!done.ok) throw new Error(done.fault);
  await writeSetupRecord(shell, { ...done.value, isComplete: true });
  t.equal(interruptedSetupRecord(shell), undefined);
  t.strictSame(foreignSetupFiles(shell, STEPS, interruptedSetupRecord(shell)), [at(KEY), at(CONF)]);
});

void t.test(
  'an undo completes even if it was interrupted or the backup file is missing',
  async (t) => {
    const { shell, at } = await hostWith(t, { [CONF]: 'mine' });
    const completed = [{ kind: 'file', path: CONF, keptAs: `${CONF}.old` }] as const;
    const undone = await runSetupUndo(shell, { ...NOTHING, completed });
    t.match(undone, {
      ok: true,
      value: [`${at(CONF)}.old does not exist, so ${at(CONF)} is left unchanged`],
    });
    t.equal(readFileSync(at(CONF), 'utf8'), 'mine');
  },
);

void t.test(
  'the state directory can be a mount point',
  { skip: missing({ root: true }) },
  async (t) => {
    const { at } = await hostWith(t, { 'etc/hosts': '' });
    const state = at('var/lib/holdfast');
    const path = 'var/lib/holdfast';
    const keptAs = `${path}/holdfast.before`;
    const completed = [{ kind: 'empty-folder', path, keptAs }] as const;
    const record = formatSetupRecord({ ...NOTHING, completed });
    const script = `mkdir -p ${state} && mount -t tmpfs tmpfs ${state} && cd ${state} &&
mkdir holdfast.before && echo old >holdfast.before/cib.xml && echo new >cib.xml && cat >bootstrap.json &&
${process.execPath} ${MAIN} --root ${at('')} cluster init --undo && cat cib.xml holdfast.2*/cib.xml`;
    const ended = await runProgram(['unshare', '--mount', 'sh', '-c', script], {}, record);
    t.match(ended, { code: 0, out: 'old\nnew\n' }, ended.err);
  },
);

void t.test('a step that cannot be performed or recorded keeps the old file', async (t) => {
  const steps = STEPS.filter((step) => 'path' in step && step.path === CONF);
  for (const blocked of [`${CONF}.new`, 'var/lib/holdfast/bootstrap.json.new']) {
    const { shell, at } = await hostWith(t, { [CONF]: 'old' });
    mkdirSync(at(blocked), { recursive: true });
    t.match(await catchHostFault(() => carryOutSetup(shell, steps, NOTHING)), { ok: false });
    t.equal(readFileSync(at(CONF), 'utf8'), 'old', blocked);
    const rest = readdirSync(dirname(at(CONF))).filter((name) => !name.endsWith('.new'));
    t.strictSame(rest, ['corosync.conf'], blocked);
  }
});

const PAIR = addConfNode(firstNodeConf('ha', 'haone', ['127.0.0.1']), {
  name: 'hatwo',
  addresses: ['127.0.0.2'],
});

void t.test(
  'the setup of a first node counts as complete once another node has joined',
  async (t) => {
    const { shell, at } = await hostWith(t, {});
    await writeSetupRecord(shell, NOTHING);
    t.match(interruptedSetupRecord(shell), NOTHING);
    mkdirSync(dirname(at(CONF)), { recursive: true });
    const conf = PAIR.ok ? PAIR.value : '';
    writeFileSync(at(CONF), conf);
    t.equal(interruptedSetupRecord(shell), undefined);
    const undone = await runCluster(at(''), 'init', '--undo');
    t.match(undone, {
      code: 107,
      err: /haone belongs to a cluster with hatwo; run crm cluster rem/,
    });
    t.equal(readFileSync(at(CONF), 'utf8'), conf);
  },
);

void t.test('an interrupted setup can be resumed only by the same command', async (t) => {
  const { shell, at } = await hostWith(t, {});
  await writeSetupRecord(shell, { ...NOTHING, command: 'join', node: 'hatwo' });
  const init = ['init', '--node', 'hatwo', '--address', '127.0.0.2', '--fence', 'manual'];
  const refused = await runCluster(at(''), ...init);
  t.match(refused, {
    code: 64,
    err: /crm cluster join was interrupted on this host for node hatwo;/,
  });
  t.notOk(existsSync(at(CONF)));
  const rows = [
    ['join', 'HATWO', undefined],
    ['join', 'hathree', /for node hatwo/],
    ['init', 'hatwo', /crm cluster join was interrupted/],
  ] as const;
  for (const [command, node, wanted] of rows)
    t.match(obstacleToSetup(interruptedSetupRecord(shell), { command, node }), wanted);
});

function runCluster(root: string, ...words: readonly string[]): ReturnType<typeof runProgram> {
  return runProgram([process.execPath, MAIN, '--root', root, 'cluster', ...words]);
}

void t.test('a system error is reported as a message and leaves the old file intact', async (t) => {
  const { at } = await hostWith(t, { [CONF]: 'old' });
  const write = (path: string): ReturnType<typeof catchHostFault> =>
    catchHostFault(async () => {
      await writeHostFile(path, 'text', { mode: 0o600 });
      return { ok: true, value: undefined };
    });
  t.match(await write(at(`${CONF}/below/a/file`)), { ok: false, fault: /not a directory/ });
  t.strictSame(readdirSync(dirname(at(CONF))), ['corosync.conf']);
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), {
    ...{ code: 'ENOSPC', syscall: 'write', path: '/etc/holdfast/authkey' },
  });
  const fault = 'the disk is full: cannot write /etc/holdfast/authkey; free some space';
  t.strictSame(await catchHostFault(() => Promise.reject(full)), { ok: false, fault });
  await t.rejects(
    catchHostFault(() => Promise.reject(new Error('ours'))),
    'a mistake of ours',
  );
});
