/** Stores the progress of a setup on both nodes, so that either node can resume it or roll it back. */
import { fail, ok, type Result } from '@holdfast/base';
import { type NodePair, onBothNodes, type RecipeNode, runScript } from '../change/nodes.ts';
import { RECIPE_DIRECTORY, type RecipePlan } from '../workloads/common/plan.ts';
import { copiesFiles } from '../workloads/volume/synchronize.ts';

export type RecipeRecord = {
  /** Format 2 marks a plan that earlier releases must not resume, because they would skip parts of it. */
  readonly format: 1 | 2;
  /** Increases with every write. If a write has reached only one node, the higher number identifies the newer copy. */
  readonly serial: number;
  readonly plan: RecipePlan;
  /** The number of steps that have been started. The last of them may be incomplete. */
  readonly started: number;
  /** Whether the cluster may have started the resources. This remains set during a rollback. */
  readonly wasManaged: boolean;
  /** The process that is running the setup, or null if it has exited normally. */
  readonly owner: RecipeOwner | null;
};

export type RecipeOwner = {
  readonly node: string;
  readonly pid: number;
  /** The start time of the process, which distinguishes it from a later one with the same PID. */
  readonly startTicks: string;
};

/** The setup of one recipe on one pair of nodes. */
export type RecordLocation = { readonly nodes: NodePair; readonly recipe: string };

const START_TICKS = `sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20`;

export function newRecord(plan: RecipePlan): RecipeRecord {
  const isExtended =
    plan.started !== undefined ||
    plan.steps.some(
      (step) => 'images' in step || (step.kind === 'synchronize' && copiesFiles(step)),
    );
  return {
    format: isExtended ? 2 : 1,
    serial: 0,
    plan,
    started: 0,
    wasManaged: false,
    owner: null,
  };
}

/** Returns the record of an unfinished setup, or undefined if neither node has one. */
export async function readRecord(
  location: RecordLocation,
): Promise<Result<RecipeRecord | undefined, string>> {
  const path = recordPath(location);
  const copies = await onBothNodes(location.nodes, (node) => readCopy(node, path));
  if (!copies.ok) return copies;
  const [one, other] = copies.value;
  return ok((other?.serial ?? -1) > (one?.serial ?? -1) ? other : one);
}

async function readCopy(
  { name, access }: RecipeNode,
  path: string,
): Promise<Result<RecipeRecord | undefined, string>> {
  const file = await access.readFile(path);
  if (!file.ok) return fail(`${name}: ${file.fault}`);
  if (file.value === undefined) return ok(undefined);
  const record = parseRecord(file.value.toString('utf8'));
  return record === undefined
    ? fail(
        `${name}: ${path} is damaged or was written by another version of Holdfast; remove it to continue`,
      )
    : ok(record);
}

function parseRecord(text: string): RecipeRecord | undefined {
  try {
    const { format, serial, started, plan } = JSON.parse(text) as Partial<RecipeRecord>;
    const isValid =
      (format === 1 || format === 2) &&
      Number.isInteger(serial) &&
      Number.isInteger(started) &&
      Array.isArray(plan?.steps);
    return isValid ? (JSON.parse(text) as RecipeRecord) : undefined;
  } catch {
    return undefined;
  }
}

/** Writes the record to both nodes, and returns it with its new serial number. */
export async function writeRecord(
  location: RecordLocation,
  previous: RecipeRecord,
): Promise<Result<RecipeRecord, string>> {
  const record = { ...previous, serial: previous.serial + 1 };
  const written = await onBothNodes(location.nodes, async ({ name, access }) => {
    const result = await access.writeFile(recordPath(location), JSON.stringify(record), 0o600);
    return result.ok ? result : fail(`${name}: ${result.fault}`);
  });
  return written.ok ? ok(record) : written;
}

export function removeRecord(location: RecordLocation): Promise<Result<unknown, string>> {
  const args = [recordPath(location)];
  return onBothNodes(location.nodes, (node) => runScript(node, 'rm -f -- "$1"', { args }));
}

/** Identifies this process. Returns null if this host is not one of the nodes. */
export async function currentOwner(nodes: NodePair): Promise<RecipeOwner | null> {
  const local = nodes.find(({ isLocal }) => isLocal);
  if (local === undefined) return null;
  const { pid } = process;
  return { node: local.name, pid, startTicks: await readStartTicks(local, pid) };
}

/** Returns true if the owner is another process that is still running. */
export async function isOwnerRunning(nodes: NodePair, owner: RecipeOwner): Promise<boolean> {
  const node = nodes.find(({ name }) => name === owner.node);
  if (node === undefined || (node.isLocal && owner.pid === process.pid)) return false;
  return owner.startTicks !== '' && (await readStartTicks(node, owner.pid)) === owner.startTicks;
}

async function readStartTicks(node: RecipeNode, pid: number): Promise<string> {
  const output = await runScript(node, START_TICKS, { args: [String(pid)] });
  return output.ok ? output.value.trim() : '';
}

function recordPath({ recipe }: RecordLocation): string {
  return `${RECIPE_DIRECTORY}/${recipe}.json`;
}
