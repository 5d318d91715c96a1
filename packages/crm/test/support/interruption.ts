/** Interrupts a change before and after each of its steps, and finishes it from the other node. */
import { fail, ok, type Result } from '@holdfast/base';
import { CHANGE_RECORDS_PATH, type ChangeRecord, parseChangeRecords } from '@holdfast/crm-status';
import type { NodePair, RecipeNode } from '#src/change/nodes.js';
import type { CrmShell, ShellIo } from '#src/core/shell.js';
import { type ClusterHostAccess, THIS_HOST } from '#src/host/cluster-hosts.js';
import type { Test } from 'tap';
import { withChangeRecords } from './change-records.js';
import { shellFor } from './crm.js';
import type { FakeDaemon } from './fake-daemon.js';
import { CONF } from './recipe-cluster.js';

export type ScriptedPair = {
  readonly nodes: readonly [
    Pick<RecipeNode, 'name' | 'access'>,
    Pick<RecipeNode, 'name' | 'access'>,
  ];
  readonly daemon: Pick<FakeDaemon, 'path'>;
  /** Returns everything that the change must have done, and done only once. */
  readonly state: () => unknown;
  /** Runs a crm command of a step. `real` runs it against the daemon. */
  readonly runCrm?: (words: readonly string[], real: () => Promise<number>) => Promise<number>;
  /** Runs a command line that connects to the nodes in its own way. */
  readonly run?: (shell: CrmShell, nodes: NodePair, line: string) => Promise<number>;
};

export type InterruptedChange = {
  /** The command line, without `crm`, that runs on the first node. */
  readonly line: string;
  /** The command that the record must name. */
  readonly command: string;
  /** The titles of the steps. */
  readonly steps: readonly (string | RegExp)[];
  /** Returns what the user enters on the second node. By default, `--yes` is appended to the recorded command. */
  readonly repeat?: (command: string) => string;
  /** Files that only the first node has. */
  readonly files?: Readonly<Record<string, string>>;
  readonly create: (t: Test) => Promise<ScriptedPair>;
};

/** The connection is lost before the record names this step or, if `isRecorded`, directly afterward. */
type Cut = { readonly step: number; readonly isRecorded: boolean };

type Stores = readonly [Map<string, Buffer>, Map<string, Buffer>];

type Attempt = {
  readonly line: string;
  readonly local: 0 | 1;
  readonly files?: InterruptedChange['files'];
  readonly cut?: Cut;
};

export async function testInterruptions(
  t: Test,
  changes: readonly InterruptedChange[],
): Promise<void> {
  for (const change of changes) await t.test(change.line, (t) => testChange(t, change));
}

async function testChange(t: Test, change: InterruptedChange): Promise<void> {
  const { line, files, command, steps, repeat = (text) => `${text} --yes` } = change;
  const whole = await change.create(t);
  const before = JSON.stringify(whole.state());
  const preview = await attempt(whole, newStores(), {
    line: `${line} --dry-run --json`,
    local: 0,
    files,
  });
  const planned = JSON.parse(preview.out) as { changed: boolean; steps?: { title: string }[] };
  t.matchOnly(
    planned.steps?.map(({ title }) => title),
    steps,
    preview.err,
  );
  t.same(
    [preview.code, planned.changed, JSON.stringify(whole.state())],
    [0, true, before],
    'the dry run',
  );
  const done = await attempt(whole, newStores(), { line, local: 0, files });
  t.equal(done.code, 0, done.err);
  const expected = whole.state();
  t.not(JSON.stringify(expected), before);
  for (const cut of listCuts(steps.length)) {
    const when = cut.isRecorded ? `in step ${cut.step}` : `after step ${cut.step - 1}`;
    const [pair, stores] = [await change.create(t), newStores()];
    await attempt(pair, stores, { line, local: 0, files, cut });
    const number = cut.isRecorded ? cut.step : cut.step - 1;
    t.same(
      stores.map((store) => recordsIn(store).map((each) => [each.command, each.step?.number])),
      [[[command, number]], [[command, number]]],
      `both nodes have the record ${when}`,
    );
    const repeated = await attempt(pair, stores, {
      line: repeat(command).replace(/^crm /, ''),
      local: 1,
    });
    t.equal(repeated.code, 0, `the other node finishes it ${when}: ${repeated.err}`);
    t.same(stores.map(recordsIn), [[], []]);
    t.same(pair.state(), expected, `the state ${when}`);
  }
}

/** The first step is left out of the cuts within a step, because nothing would have been done. */
function listCuts(count: number): readonly Cut[] {
  return Array.from({ length: count }, (_, index) => [
    ...(index === 0 ? [] : [{ step: index + 1, isRecorded: true }]),
    { step: index + 2, isRecorded: false },
  ]).flat();
}

function newStores(): Stores {
  return [new Map(), new Map()];
}

function recordsIn(store: ReadonlyMap<string, Buffer>): readonly ChangeRecord[] {
  return parseChangeRecords(store.get(CHANGE_RECORDS_PATH)?.toString() ?? '')?.records ?? [];
}

function breakable(
  access: ClusterHostAccess,
  link: { isLost: boolean; writes: number },
  cut?: Cut,
): ClusterHostAccess {
  const lost = (): Promise<Result<never, string>> =>
    Promise.resolve(fail('the connection was lost'));
  return {
    ...access,
    run: (...args) => (link.isLost ? lost() : access.run(...args)),
    readFile: (path) => (link.isLost ? lost() : access.readFile(path)),
    writeFile: (path, content, mode) => {
      const stored =
        path === CHANGE_RECORDS_PATH
          ? parseChangeRecords(Buffer.from(content).toString())
          : undefined;
      const step = stored === undefined ? 0 : (stored.records[0]?.step?.number ?? Infinity);
      const isDue = cut !== undefined && step >= cut.step;
      if (link.isLost || (isDue && !cut.isRecorded)) {
        link.isLost = true;
        return lost();
      }
      if (isDue) link.writes += 1;
      link.isLost = link.writes === 2;
      return access.writeFile(path, content, mode);
    },
  };
}

async function attempt(
  pair: ScriptedPair,
  stores: Stores,
  { line, local, files = {}, cut }: Attempt,
): Promise<{ code: number; out: string; err: string }> {
  const link = { isLost: false, writes: 0 };
  const nodeAt = (index: 0 | 1): RecipeNode => ({
    name: pair.nodes[index].name,
    address: `192.0.2.${index + 1}`,
    isLocal: index === local,
    access: breakable(withChangeRecords(pair.nodes[index].access, stores[index]), link, cut),
  });
  const [own, peer] = [nodeAt(local), nodeAt(local === 0 ? 1 : 0)];
  const io: Partial<ShellIo> = {
    host: () =>
      Promise.resolve({ hostname: own.name, addresses: [own.address], resolved: new Map() }),
    connect: (host) =>
      Promise.resolve(ok({ ...peer.access, target: { host, port: 22, user: 'root' } })),
  };
  const crm = await shellFor(pair.daemon, false, '/', io);
  const { shell } = crm.place;
  const conf = CONF.replace('haone', pair.nodes[0].name).replace('hatwo', pair.nodes[1].name);
  for (const name of ['holdfast', 'corosync']) crm.files.set(`/etc/${name}/corosync.conf`, conf);
  for (const [path, text] of Object.entries(files)) crm.files.set(path, text);
  const { runCommandIn } = shell;
  shell.runCommandIn = (inner, words) => {
    const real = async (): Promise<number> => (await runCommandIn?.(inner, words)) ?? 1;
    return link.isLost ? Promise.resolve(1) : (pair.runCrm?.(words, real) ?? real());
  };
  const code = await asRootOn(
    own.access,
    () => pair.run?.(shell, [own, peer], line) ?? crm.run(line),
  );
  return { code, ...crm.said };
}

/** Puts a scripted host in the place of the machine that runs the test. */
async function asRootOn(access: ClusterHostAccess, act: () => Promise<number>): Promise<number> {
  const [host, geteuid] = [{ ...THIS_HOST }, process.geteuid?.bind(process)];
  Object.assign(THIS_HOST, access);
  Object.assign(process, { geteuid: () => 0 });
  try {
    return await act();
  } finally {
    Object.assign(THIS_HOST, host);
    Object.assign(process, { geteuid });
  }
}
