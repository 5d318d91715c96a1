/** Accesses node attributes and promotion scores through the commands that every cluster manager provides to agents. */
import { describeFailedCommand, type Ran, type TimedAgentContext } from './agent-context.ts';

export type NodeAttributeOptions = {
  /** The node to access. Defaults to the local node. */
  readonly node?: string;
  /**
   * With `reboot` (the default), the attribute lasts until the node leaves the cluster. With `forever`, it is stored
   * in the configuration.
   */
  readonly lifetime?: 'reboot' | 'forever';
  /**
   * Whether the attribute is private, meaning for agents only. Changes to it do not trigger the scheduler, and it is
   * removed when the node leaves.
   */
  readonly isPrivate?: boolean;
};

/**
 * Access to node attributes. Each method rejects if the cluster does not respond, and the action then fails with that
 * reason.
 */
export type NodeAttributes = {
  /** Returns the value, or undefined if the node has no such attribute. */
  readonly get: (name: string, options?: NodeAttributeOptions) => Promise<string | undefined>;
  /** Returns the values of a transient attribute, keyed by node. */
  readonly getAll: (name: string) => Promise<ReadonlyMap<string, string>>;
  readonly set: (
    name: string,
    value: string | number,
    options?: NodeAttributeOptions,
  ) => Promise<void>;
  readonly remove: (name: string, options?: NodeAttributeOptions) => Promise<void>;
};

/**
 * Access to promotion scores. The instance with the highest score is promoted, and an instance without a score never
 * is.
 */
export type PromotionScore = {
  readonly get: (node?: string) => Promise<number | undefined>;
  readonly set: (score: number, node?: string) => Promise<void>;
  readonly remove: (node?: string) => Promise<void>;
};

export type Caller = {
  readonly run: TimedAgentContext['run'];
  readonly resource: string;
};

/** Exit codes of `crm_attribute` for a missing attribute. Old versions return 6. */
const NO_SUCH: readonly (number | undefined)[] = [105, 6];

const INFINITE_SCORE = 1_000_000;

export function nodeAttributes(caller: Caller): NodeAttributes {
  const words = (name: string, options: NodeAttributeOptions = {}): readonly string[] => [
    ...['--name', name, '--lifetime', options.lifetime ?? 'reboot'],
    ...nodeWords(options.node),
  ];
  return {
    get: async (name, options) =>
      options?.isPrivate === true
        ? [...(await queryUpdater(caller, name, nodeWords(options.node))).values()][0]
        : query(caller, words(name, options)),
    getAll: (name) => queryUpdater(caller, name, ['--all']),
    set: async (name, value, options) => {
      const update = ['--update', String(value)];
      await (options?.isPrivate === true
        ? run(caller, ['attrd_updater', '--private', ...updaterWords(name, options), ...update])
        : run(caller, ['crm_attribute', ...words(name, options), ...update]));
    },
    remove: (name, options) =>
      options?.isPrivate === true
        ? run(caller, ['attrd_updater', ...updaterWords(name, options), '--delete'])
        : remove(caller, words(name, options)),
  };
}

/**
 * Returns true if this node is allowed to run resources even though it has not seen another node since its daemon
 * started, for example after `crm quorum unblock`. The node's data may then be stale. Always false under Pacemaker.
 */
export async function hasNodeStartedAlone(attributes: NodeAttributes): Promise<boolean> {
  return (await attributes.get('holdfast-started-alone')) === 'true';
}

export function promotionScore(caller: Caller): PromotionScore {
  const words = (node: string | undefined): readonly string[] => [
    `--promotion=${caller.resource}`,
    ...nodeWords(node),
  ];
  return {
    get: async (node) => {
      const score = await query(caller, words(node));
      return score === undefined ? undefined : scoreOf(score);
    },
    set: async (score, node) => {
      const update = ['--update', String(Math.trunc(score))];
      await run(caller, ['crm_attribute', ...words(node), ...update]);
    },
    remove: (node) => remove(caller, words(node)),
  };
}

function updaterWords(name: string, { node }: NodeAttributeOptions): readonly string[] {
  return ['--name', name, ...nodeWords(node)];
}

/**
 * Returns the `--node` option, if any. Without it, the command takes the node from its environment, even in a
 * container.
 */
function nodeWords(node: string | undefined): readonly string[] {
  return node === undefined ? [] : ['--node', node];
}

/** Returns undefined if the option is not set. */
export function readClusterOption(
  caller: Pick<Caller, 'run'>,
  name: string,
): Promise<string | undefined> {
  return query(caller, ['--type', 'crm_config', '--name', name]);
}

async function query(
  caller: Pick<Caller, 'run'>,
  words: readonly string[],
): Promise<string | undefined> {
  const command = ['crm_attribute', ...words, '--query', '--quiet'];
  const ran = await caller.run(command);
  if (isMissing(ran)) return undefined;
  if (ran.code !== 0) throw refused(command, ran);
  const value = ran.stdout.trim();
  return value === '' || value === '(null)' ? undefined : value;
}

/** Returns true if the command failed because the attribute does not exist, and not because the node is unknown. */
function isMissing({ code, stderr }: Ran): boolean {
  return NO_SUCH.includes(code) && !stderr.includes('Could not map name');
}

/** Queries the attribute daemon, which also holds private attributes. */
async function queryUpdater(
  caller: Caller,
  name: string,
  words: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const command = ['attrd_updater', '--query', ...words, '--name', name];
  const { code, stdout, stderr, failure } = await caller.run(command);
  // `attrd_updater` fails in two cases: no node has the attribute, or the cluster does not respond.
  const isUnknown = code !== undefined && /does not exist|No such/i.test(stderr);
  if (code !== 0 && !isUnknown) throw refused(command, { code, stdout, stderr, failure });
  const lines = stdout.matchAll(/host="([^"]*)" value="(.*)"$/gm);
  const values = [...lines].map(([, node = '', value = '']) => [node, value] as const);
  return new Map(values.filter(([, value]) => value !== ''));
}

async function run(caller: Caller, command: readonly string[]): Promise<void> {
  const ran = await caller.run(command);
  if (ran.code !== 0) throw refused(command, ran);
}

async function remove(caller: Caller, words: readonly string[]): Promise<void> {
  const command = ['crm_attribute', ...words, '--delete'];
  const ran = await caller.run(command);
  if (ran.code !== 0 && !isMissing(ran)) throw refused(command, ran);
}

function refused(command: readonly string[], ran: Ran): Error {
  return new Error(`${command.join(' ')} failed: ${describeFailedCommand(ran)}`);
}

function scoreOf(text: string): number {
  if (/^\+?INFINITY$/i.test(text)) return INFINITE_SCORE;
  return /^-INFINITY$/i.test(text) ? -INFINITE_SCORE : Number(text);
}
