/** Keeps a journal record of each agent run from before the run starts until all of its processes have exited. */
import {
  note,
  isCanceledMigration,
  type Note,
  OCF_OPERATION_STATUS,
  resourceId,
  wallClockNow,
} from '@holdfast/base';
import { isStateChangingOperation, type Operation, type OperationResult } from '@holdfast/executor';
import { agentLauncherMark } from '../process/launcher.ts';
import { killProcesses } from '../process/process-tree.ts';
import { agentMayChangeService, AgentRunRecords } from './records.ts';
import { AGENT_RUNNER_EXIT_CODES } from '../results.ts';

/**
 * Operations that proceed even if they cannot be journaled. Such an operation cannot start a service if it outlives
 * this daemon, whereas refusing to run it would make every resource fail and cause the node to be fenced.
 */
const GOES_UNRECORDED: ReadonlySet<string> = new Set(['stop', 'demote']);

/** The placeholder resource ID for agent runs that belong to no resource. */
const NOBODY = resourceId('none');

/** Statuses that mean that the agent was not run at all. */
const WITHOUT_RUN: ReadonlySet<string> = new Set(['not-installed', 'no-secrets']);

/**
 * Returns true if a failed operation may still have had an effect. A failed start may have started something, and
 * only a stop resolves the uncertainty.
 */
function hasUnknownOutcome({ agent, task }: Operation, { status, rc }: OperationResult): boolean {
  if (isCanceledMigration(agent, { task, rc, opStatus: OCF_OPERATION_STATUS[status] }))
    return false;
  return !WITHOUT_RUN.has(status) && rc !== AGENT_RUNNER_EXIT_CODES.unimplemented;
}

/** Returns true if the result establishes the resource's state: a successful stop or a conclusive probe. */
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

  /** Journals an operation. Returns undefined if it may start, otherwise the reason why it may not. */
  begin(mark: string, { resource, agent, task, parameters }: Operation): string | undefined {
    const source = parameters['CRM_meta_migrate_source'];
    const target = parameters['CRM_meta_migrate_target'];
    const migration = source === undefined || target === undefined ? undefined : { source, target };
    const fault = this.#add({ mark, resource, agent, task, migration });
    const isRefused =
      fault !== undefined && isStateChangingOperation(task) && !GOES_UNRECORDED.has(task);
    return isRefused
      ? `${task} was refused because ${fault}: after a crash, the next holdfastd would be unable to find and stop the operation; free up space or mount the disk`
      : undefined;
  }

  /**
   * Records that an operation and its processes have finished, except for the processes that the operation was meant
   * to leave running.
   */
  end(mark: string, op: Operation, result: OperationResult): void {
    if (!this.#open.delete(mark)) return;
    const isDone = result.rc === AGENT_RUNNER_EXIT_CODES.ok;
    // A resource that has migrated away must still be stopped on this node, even by a later daemon.
    const isOpen = isDone ? op.task === 'migrate_to' : hasUnknownOutcome(op, result);
    if (agentMayChangeService(op) && isOpen) {
      this.#records.interrupt(mark, isDone);
      return;
    }
    this.#records.remove(mark);
    if (showsState(op, result)) this.#records.settle(op.resource);
  }

  /** Journals a fence agent run or an agent query. */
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

  /**
   * Closes the journal after all running agents have been killed. Operations that may have changed a service stay
   * recorded.
   */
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
      const text = `${fault}: no resources will be started or promoted on this node until the file is writable; free up space or mount the disk`;
      this.#log(note('error', 'unrecorded', text));
    }
    this.#hasTold = fault !== undefined;
    return fault;
  }

  /** Kills all unfinished operations when the daemon exits, so that none is left behind. */
  readonly #killOpen = (): void => {
    const marks = new Set([...this.#open].flatMap((mark) => [mark, agentLauncherMark(mark)]));
    if (marks.size > 0) killProcesses({ marks, roots: [] });
  };
}
