/** Runs a recipe on a pair that records its commands instead of running them. */
import { CHANGE_RECORDS_PATH, type ChangeRecord, parseChangeRecords } from '@holdfast/crm-status';
import { parseXml } from '@holdfast/cib';
import type { Test } from 'tap';
import { fail, ok } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { RecipePlan, RecipeStep } from '#src/workloads/common/plan.js';
import type { RecipeInput } from '#src/recipes/session.js';
import { runRecipe } from '#src/recipes/run.js';
import type { ShellIo } from '#src/core/shell.js';
import { type InProcess, shellFor } from './crm.js';
import { fakeDaemon, type FakeDaemon } from './fake-daemon.js';
import { cibText, type ClusterState, CONF, GOAL, NODES } from './recipe-cluster.js';
import { valueOf } from './recipe-facts.js';
import type { Workload } from '#src/workloads/common/workload.js';
import { typedAnswers } from './recipe-answers.js';
import { withAnyAnswers } from '#src/recipes/option-texts.js';
import { SERVICE } from '#src/workloads/service/workload.js';
import type { ServiceAnswers } from '#src/workloads/service/questions.js';

function step(node: string, name: string): RecipeStep {
  return { kind: 'commands', node, title: name, commands: [`do-${name}`], undo: [`undo-${name}`] };
}

export const PLAN: RecipePlan & Required<Pick<RecipePlan, 'goal'>> = {
  steps: [
    step('haone', 'first'),
    step('hatwo', 'second'),
    { kind: 'configure', objects: [['clone', 'db-clone', 'db']] },
  ],
  losses: [{ description: 'hatwo: /dev/sdb contains photos', token: 'hatwo:ext4:photos' }],
  warnings: [],
  goal: GOAL,
  originalNode: 'haone',
  summary: ['All done.'],
};

type Fixture = {
  readonly shell: InProcess;
  readonly daemon: FakeDaemon;
  /** The commands that were run, as `NODE: COMMAND`. */
  readonly commands: string[];
  /** The files on the nodes, by `NODE:PATH`. */
  readonly files: Map<string, string>;
  /** Returns the records of the second node. */
  readonly records: () => readonly ChangeRecord[];
  readonly failing: Set<string>;
  /** The output of the scripts that contain a text. */
  readonly outputs: Map<string, string>;
  readonly setState: (state: ClusterState) => void;
  readonly run: (
    input?: Partial<RecipeInput> & { readonly options?: SetupAnswers },
  ) => Promise<number>;
};

export async function fixture(
  t: Test,
  io: Partial<ShellIo> = {},
  isForced = false,
  changes: Partial<Workload<ServiceAnswers>> = {},
): Promise<Fixture> {
  const commands: string[] = [];
  const files = new Map<string, string>();
  const failing = new Set<string>();
  const outputs = new Map<string, string>();
  const connect: ShellIo['connect'] = (host) => {
    const node = NODES[Number(host.at(-1)) - 1] ?? '';
    return Promise.resolve(
      ok({
        target: { host, port: 22, user: 'root' },
        run: ([, , script = '']) => {
          const command = script.split('\n').at(-1) ?? '';
          if (/do-|rm -f service\.json/.test(command)) commands.push(`${node}: ${command}`);
          if (failing.has(command)) return Promise.resolve(fail('the connection was lost'));
          const [, output = 'streaming hatwo\n'] =
            [...outputs].find(([text]) => script.includes(text)) ?? [];
          return Promise.resolve(ok({ code: 0, stdout: Buffer.from(output), stderr: '' }));
        },
        readFile: (path) => {
          const text = files.get(`${node}:${path}`);
          return Promise.resolve(ok(text === undefined ? undefined : Buffer.from(text)));
        },
        writeFile: (path, content) => {
          files.set(`${node}:${path}`, Buffer.from(content).toString());
          return Promise.resolve(ok(undefined));
        },
        end: () => undefined,
      }),
    );
  };
  const daemon = await fakeDaemon(t);
  const setState = (state: ClusterState): void => {
    daemon.cib = valueOf(parseXml(cibText(state)));
  };
  setState({});
  const shell = await shellFor(daemon, isForced, '/', { connect, ...io });
  shell.place.shell.runCommandIn = () => Promise.resolve(0);
  for (const directory of ['holdfast', 'corosync'])
    shell.files.set(`/etc/${directory}/corosync.conf`, CONF);
  const recipe: Workload<ServiceAnswers> = {
    ...SERVICE,
    name: 'test',
    questions: () => [
      { option: 'mount', text: 'Mount point', proposal: '/srv/a', isSettled: true },
    ],
    readSetup: () => undefined,
    survey: () => Promise.resolve([]),
    plan: () => Promise.resolve(ok(PLAN)),
    ...changes,
  };
  const defaults = {
    yes: true,
    overwrite: ['hatwo:ext4:photos'],
    dryRun: false,
    json: false,
    undo: false,
  };
  const run: Fixture['run'] = ({ options = {}, ...input } = {}) =>
    runRecipe(shell.place.shell, withAnyAnswers(recipe), {
      ...defaults,
      ...input,
      ...typedAnswers(recipe, options),
    } as never);
  const records: Fixture['records'] = () =>
    parseChangeRecords(files.get(`hatwo:${CHANGE_RECORDS_PATH}`) ?? '')?.records ?? [];
  return { shell, daemon, commands, files, records, failing, outputs, setState, run };
}
