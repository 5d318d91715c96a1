/**
 * Reports the running and unfinished changes to the hosts. Each member publishes its own records, because only the
 * host of a command knows whether it is still running, and a replaced node has no records.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import {
  type ChangeRecord,
  type ChangeRecords,
  delegatedChangeText,
  isSameChange,
  runningChangeText,
  unfinishedChangeAdvice,
} from '@holdfast/crm-status';
import { changeFinding } from '@holdfast/findings/producers';
import type { Finding } from '@holdfast/ipc';
import type { MemberReport, ReportEntry } from '@holdfast/ipc/reports';
import type { NodeMachine } from '@holdfast/node';
import { isLocalOwnerRunning } from './change-files.ts';
import { type MemberReportPublisher, readMemberReport, updateMemberReport } from './reports.ts';

type Entry = ReportEntry<'changes'>;

/** `crm` asks for a check when a change begins or ends, but not when it is killed. */
const CHECK_EVERY = { running: milliseconds(1000), idle: milliseconds(10_000) };
const ENTRIES_MAX = 50;
const TEXT_LENGTH_MAX = 500;

export class ChangeReports {
  readonly #driver: MemberReportPublisher;
  readonly #read: () => Promise<ChangeRecords>;
  #checkedAt: Instant | undefined;
  #timer: NodeJS.Timeout | undefined;
  #latest: Promise<string | null> = Promise.resolve(null);
  #pending = 0;

  constructor(driver: MemberReportPublisher, read: () => Promise<ChangeRecords>) {
    this.#driver = driver;
    this.#read = read;
  }

  /** Starts a check if one is due. Call this after each input to the node. */
  update(now: Instant): void {
    if (
      this.#pending > 0 ||
      (this.#checkedAt !== undefined && now < instantAfter(this.#checkedAt, CHECK_EVERY.idle))
    )
      return;
    this.#checkedAt = now;
    void this.refresh();
  }

  /** Publishes the records as they are after this call, and describes the change that runs on this host, if any. */
  refresh(): Promise<string | null> {
    this.#pending += 1;
    this.#latest = this.#latest.then(() => this.#check()).finally(() => (this.#pending -= 1));
    return this.#latest;
  }

  async #check(): Promise<string | null> {
    const { node } = this.#driver.parts;
    const { config } = node.controller;
    const self = config.names.get(config.self) ?? '';
    const { serial, records } = await this.#read();
    const entries: Entry[] = [];
    for (const record of records.slice(-ENTRIES_MAX)) {
      const { owner } = record;
      entries.push(entryOf(record, owner?.node === self && (await isLocalOwnerRunning(owner))));
    }
    const running = entries.find((each) => each.running !== undefined)?.running;
    clearTimeout(this.#timer);
    // An idle node may have no input for half a minute.
    if (running !== undefined)
      this.#timer = setTimeout(() => void this.refresh(), CHECK_EVERY.running).unref();
    const report = serial === 0 && entries.length === 0 ? null : { serial, entries };
    await updateMemberReport(this.#driver, 'changes', report);
    return running ?? null;
  }
}

function entryOf(record: ChangeRecord, isRunning: boolean): Entry {
  const { kind, subject, command, undoCommand, consequence, startedAtMs, owner, step } = record;
  const place = step && `step ${step.number} of ${step.count} (${step.title})`;
  const named = { kind, subject, command, startedAtMs };
  if (record.isDelegated === true) return { ...named, running: delegatedChangeText(record) };
  return {
    ...named,
    ...(undoCommand !== undefined && { undoCommand }),
    ...(consequence !== undefined && { consequence }),
    ...(isRunning && owner !== null && { running: runningChangeText(record, owner) }),
    ...(!isRunning && place !== null && { place: place.slice(0, TEXT_LENGTH_MAX) }),
  };
}

/** The newest copy of the records counts. */
export function readChangeFindings(node: NodeMachine): readonly Finding[] {
  const { view, config } = node.controller;
  const members = view.kind === 'agreed' ? view.members : [config.self];
  const reports = members
    .flatMap((id) => readMemberReport(node, 'changes', config.names.get(id) ?? '') ?? [])
    .toSorted((a, b) => b.serial - a.serial);
  return findingsOfReports(reports);
}

/** `reports` begins with the newest one. */
export function findingsOfReports(
  reports: readonly Pick<MemberReport<'changes'>, 'entries'>[],
): readonly Finding[] {
  const running = reports.flatMap(({ entries }) => entries).filter((each) => 'running' in each);
  return (reports[0]?.entries ?? []).map((entry) =>
    changeFinding(
      running.find((each) => isSameChange(each, entry)) ?? entry,
      unfinishedChangeAdvice(entry),
    ),
  );
}
