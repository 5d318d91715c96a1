/** Keeps the records of what runs, from before it begins until nothing of it is left. */
import { note, type Note, resourceId, wallClockNow } from '@holdfast/base';
import { isStateChangingOperation, type Operation, type OperationResult } from '@holdfast/executor';
import { agentLauncherMark } from './agent-launcher.ts';
import { killProcesses } from './process-tree.ts';
import { agentMayChangeService, AgentRunRecords } from './records.ts';
import { AGENT_RUNNER_EXIT_CODES } from './results.ts';

/**
 * These are done without a record where there can be none. One that goes on after this daemon has died
 * starts nothing, and refusing them would have every resource fail, and the node fenced.
 */
const GOES_UNRECORDED: ReadonlySet<string> = new Set(['stop', 'demote']);

/** Stands where an agent is run for no resource. */
const NOBODY = resourceId('none');

/** The agent was not run at all. */
const WITHOUT_RUN: ReadonlySet<string> = new Set(['not-installed', 'no-secrets']);

/** A failed start may have begun something all the same: only a stop ends the doubt. */
function hasUnknownOutcome({ status, rc }: OperationResult): boolean {
  return !WITHOUT_RUN.has(status) && rc !== AGENT_RUNNER_EXIT_CODES.unimplemented;
}

/** A stop that was done, or an answer to a probe. */
function showsState({ task, intervalMs }: Operation, { status, rc }: OperationResult): boolean {
  if (status !== 'done') return false;
  if (task === 'stop') return rc === AGENT_RUNNER_EXIT_CODES.ok;
  const isAnswer =
    rc === AGENT_RUNNER_EXIT_CODES.ok ||
    rc === AGENT_RUNNER_EXIT_CODES.notRunning ||
    rc === AGENT_RUNNER_EXIT_CODES.promoted;
  return task === 'monitor' && intervalMs === 0 && isAnswer;
}

export class AgentRunJournal {
  readonly #records: AgentRunRecords;
  readonly #log: (note: Note) => void;
  readonly #open = new Set<string>();
  #hasTold = false;

  constructor(root: string, log: (note: Note) => void) {
    this.#records = new AgentRunRecords(root);
    this.#log = log;
    process.on('exit', this.#killOpen);
  }

  /** Undefined: it may begin. Else why it may not. */
  begin(mark: string, { resource, agent, task, parameters }: Operation): string | undefined {
    const source = parameters['CRM_meta_migrate_source'];
    const target = parameters['CRM_meta_migrate_target'];
    const migration = source === undefined || target === undefined ? undefined : { source, target };
    const fault = this.#add({ mark, resource, agent, task, migration });
    const isRefused =
      fault !== undefined && isStateChangingOperation(task) && !GOES_UNRECORDED.has(task);
    return isRefused
      ? `${task} was refused because ${fault}: after a crash, the next holdfastd could not find and stop it; free up space or mount the disk`
      : undefined;
  }

  /** It has ended, and all that it started but what it was to leave running. */
  end(mark: string, op: Operation, result: OperationResult): void {
    if (!this.#open.delete(mark)) return;
    const isDone = result.rc === AGENT_RUNNER_EXIT_CODES.ok;
    // What has migrated away is to be stopped here too, even by a later daemon.
    const isOpen = isDone ? op.task === 'migrate_to' : hasUnknownOutcome(result);
    if (agentMayChangeService(op) && isOpen) {
      this.#records.interrupt(mark, isDone);
      return;
    }
    this.#records.remove(mark);
    if (showsState(op, result)) this.#records.settle(op.resource);
  }

  /** A fence agent's run, or a question to an agent. */
  beginRun(mark: string, name: string, task: string): void {
    const agent = { class: 'stonith', provider: '', type: name };
    this.#add({ mark, resource: NOBODY, agent, task });
  }

  endRun(mark: string): void {
    if (this.#open.delete(mark)) this.#records.remove(mark);
  }

  readonly onSpawned = (mark: string, pid: number): void => {
    this.#records.addProcess(mark, pid);
  };

  /** After everything that ran was killed: what may have changed a service stays on record. */
  close(): void {
    process.off('exit', this.#killOpen);
    for (const record of this.#records.all())
      if (this.#open.has(record.mark) && !agentMayChangeService(record))
        this.#records.remove(record.mark);
    this.#open.clear();
    this.#records.close();
  }

  #add(record: Omit<Parameters<AgentRunRecords['add']>[0], 'startedAt'>): string | undefined {
    this.#open.add(record.mark);
    const fault = this.#records.add({ ...record, startedAt: wallClockNow() });
    if (fault !== undefined && !this.#hasTold) {
      const text = `${fault}: no resource is started or promoted on this node until the file is writable; free up space or mount the disk`;
      this.#log(note('error', 'unrecorded', text));
    }
    this.#hasTold = fault !== undefined;
    return fault;
  }

  /** A daemon that ends in the middle of its work leaves none of it behind. */
  readonly #killOpen = (): void => {
    const marks = new Set([...this.#open].flatMap((mark) => [mark, agentLauncherMark(mark)]));
    if (marks.size > 0) killProcesses({ marks, roots: [] });
  };
}
