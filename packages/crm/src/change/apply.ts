/** Applies a confirmed plan with the lock held, and records the progress before each step. */
import { fail, ok } from '@holdfast/base';
import {
  type ChangeOwner,
  type ChangeRecord,
  type ChangeRecords,
  isSameChange,
} from '@holdfast/crm-status';
import { type CrmShell, printShellWarning } from '../core/shell.ts';
import { findRehearsal, notifyDaemons } from './daemons.ts';
import { withChangeLock } from './lock.ts';
import { asChangeFailure, type ChangeContext, type ChangePlan, type Outcome } from './plan.ts';
import { openRecordWriter, readChangeRecords, type RecordWriter } from './records.ts';

type Application = Pick<ChangeContext, 'shell' | 'nodes'> & {
  readonly plan: ChangePlan;
  /** The records from which the plan was made. */
  readonly planned: ChangeRecords;
  /** Is called directly before the first change. */
  readonly onBegin: () => void;
};

type Journal = {
  readonly update: (changes: Partial<ChangeRecord>) => ReturnType<RecordWriter>;
  /** Leaves the record as it was before this run. */
  readonly restore: () => ReturnType<RecordWriter>;
  readonly remove: () => ReturnType<RecordWriter>;
};

/** Returns the closing message. */
export async function applyChange(application: Application): Promise<Outcome<string>> {
  const { shell, nodes, plan, planned } = application;
  const result = await withChangeLock(application, plan.change, async (owner) => {
    const current = await readChangeRecords(nodes);
    if (!current.ok) return current;
    // A rollback must never remove the work of another change.
    if (!isSameState(current.value, planned))
      return fail('another change has run since the plan was made; run the command again');
    const obstacle = await plan.recheck?.();
    return obstacle === undefined
      ? runSteps(application, openJournal(application, owner))
      : fail(obstacle);
  });
  await notifyDaemons(shell);
  return result.ok ? result.value : result;
}

/** Applies a plan that has neither a lock nor a record. Returns the closing message. */
export async function applyUnrecorded(
  application: Pick<Application, 'shell' | 'plan' | 'onBegin'>,
): Promise<Outcome<string>> {
  const { plan, onBegin } = application;
  const obstacle = (await plan.recheck?.()) ?? (await plan.steps[plan.from ?? 0]?.guard?.());
  if (obstacle !== undefined) return fail(obstacle);
  onBegin();
  return runRemainingSteps(application, { update: () => Promise.resolve(ok(undefined)) });
}

function isSameState(one: ChangeRecords, other: ChangeRecords): boolean {
  return (
    one.serial === other.serial && JSON.stringify(one.records) === JSON.stringify(other.records)
  );
}

/** A repair must also be possible while the disk with the records is full. */
function tolerantWriter(shell: CrmShell, write: RecordWriter): RecordWriter {
  let hasWarned = false;
  return async (change, record) => {
    const written = await write(change, record);
    if (!written.ok && !hasWarned)
      printShellWarning(shell, `the progress cannot be recorded: ${written.fault}`);
    hasWarned ||= !written.ok;
    return ok(undefined);
  };
}

function openJournal({ shell, nodes, plan, planned }: Application, owner: ChangeOwner): Journal {
  const { change } = plan;
  const writer = openRecordWriter(nodes, planned);
  const write = plan.isRepair === true ? tolerantWriter(shell, writer) : writer;
  const before = planned.records.find((each) => isSameChange(each, change));
  const startedAtMs = before?.startedAtMs ?? shell.io.now();
  const earlier = { startedAtMs, step: before?.step ?? null, data: before?.data };
  let record: ChangeRecord = { ...change, ...earlier, owner };
  return {
    update: (changes) => {
      record = { ...record, ...changes };
      return write(change, record);
    },
    restore: () => write(change, before && { ...before, owner: null }),
    remove: () => write(change, undefined),
  };
}

async function runSteps(application: Application, journal: Journal): Promise<Outcome<string>> {
  const { shell, plan, onBegin } = application;
  const { steps, from = 0 } = plan;
  const announced = await journal.update(steps.length === 0 ? {} : progressAt(plan, from));
  const obstacle = announced.ok
    ? ((await findRehearsal(shell)) ?? (await steps[from]?.guard?.()))
    : announced.fault;
  if (obstacle !== undefined) {
    await journal.restore();
    return fail(obstacle);
  }
  onBegin();
  if (plan.delegation === undefined) return runRecordedSteps(application, journal);
  const delegated = await journal.update(plan.delegation);
  return delegated.ok ? ok('') : delegated;
}

async function runRecordedSteps(
  application: Application,
  journal: Journal,
): Promise<Outcome<string>> {
  const result = await runRemainingSteps(application, journal).catch(async (cause: unknown) => {
    await journal.update({ owner: null });
    throw cause;
  });
  if (result.ok) {
    const removed = await journal.remove();
    return removed.ok ? result : removed;
  }
  const failure = asChangeFailure(result.fault);
  // If this write fails, the record still names a process that has ended.
  await (failure.isSettled === true ? journal.remove() : journal.update({ owner: null }));
  const advice = failure.isSettled === true ? [] : [failureAdvice(application.plan)];
  return fail({ ...failure, errors: [...failure.errors, ...advice] });
}

async function runRemainingSteps(
  { shell, plan }: Pick<Application, 'shell' | 'plan'>,
  journal: Pick<Journal, 'update'>,
): Promise<Outcome<string>> {
  const { steps, from = 0 } = plan;
  for (const [index, step] of [...steps.entries()].slice(from)) {
    if (index > from) {
      const obstacle = await step.guard?.();
      if (obstacle !== undefined) return fail(obstacle);
      const saved = await journal.update(progressAt(plan, index));
      if (!saved.ok && step.isUrgent !== true) return saved;
    }
    shell.io.out(`[${index + 1}/${steps.length}] ${step.title}\n`);
    const done = await step.run({ save: (data) => journal.update({ data }) });
    if (!done.ok) return done;
  }
  return (await plan.finish?.()) ?? ok('');
}

function progressAt({ steps }: ChangePlan, index: number): Partial<ChangeRecord> {
  const { title = '', data } = steps[index] ?? {};
  return {
    step: { number: index + 1, count: steps.length, title },
    ...(data !== undefined && { data }),
  };
}

function failureAdvice({ change, advice }: ChangePlan): string {
  const consequence = change.consequence === undefined ? '' : `${change.consequence}; `;
  return advice ?? `${consequence}correct the problem and run the command again`;
}
