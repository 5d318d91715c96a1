/**
 * Reports the running and unfinished changes to the hosts. Each member publishes its own records, because only the
 * host of a command knows whether it is still running, and a replaced node has no records.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import {
  type ChangeIdentity,
  type ChangeRecord,
  isSameChange,
  newFinding,
  runningChangeText,
  unfinishedChangeAdvice,
} from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { isLocalOwnerRunning, readLocalChanges } from './change-files.ts';
import { type MemberReport, reportEntries, reportText, reportTime } from './report-values.ts';
import { type MemberReportPublisher, publishMemberReport, readMemberReports } from './reports.ts';

type Driver = MemberReportPublisher & { readonly parts: { readonly root: string } };

/** `crm` asks for a check when a change begins or ends, but not when it is killed. */
const CHECK_EVERY = { running: milliseconds(1000), idle: milliseconds(10_000) };
const ENTRIES_MAX = 50;
const TEXT_LENGTH_MAX = 500;

export class ChangeReports {
  readonly #driver: Driver;
  #checkedAt: Instant | undefined;
  #timer: NodeJS.Timeout | undefined;
  #latest: Promise<string | null> = Promise.resolve(null);
  #pending = 0;

  constructor(driver: Driver) {
    this.#driver = driver;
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
    const { node, root } = this.#driver.parts;
    const { config } = node.controller;
    const self = config.names.get(config.self) ?? '';
    const { serial, records } = await readLocalChanges(root);
    const entries: MemberReport[] = [];
    for (const record of records.slice(-ENTRIES_MAX)) {
      const { owner } = record;
      entries.push(entryOf(record, owner?.node === self && (await isLocalOwnerRunning(owner))));
    }
    const running = entries.map(({ running }) => reportText(running)).find((text) => text !== '');
    clearTimeout(this.#timer);
    // An idle node may have no input for half a minute.
    if (running !== undefined)
      this.#timer = setTimeout(() => void this.refresh(), CHECK_EVERY.running).unref();
    const report = serial === 0 && entries.length === 0 ? undefined : { serial, entries };
    if (JSON.stringify(report) !== JSON.stringify(readMemberReports(node, 'changes').get(self)))
      await publishMemberReport(this.#driver, 'changes', report ?? null);
    return running ?? null;
  }
}

function entryOf(record: ChangeRecord, isRunning: boolean): MemberReport {
  const { kind, subject, command, undoCommand, consequence, startedAtMs, owner, step } = record;
  const place = step && `step ${step.number} of ${step.count} (${step.title})`;
  return {
    kind,
    subject,
    command,
    undoCommand,
    consequence,
    startedAtMs,
    running: isRunning && owner !== null ? runningChangeText(record, owner) : undefined,
    place: isRunning ? undefined : place?.slice(0, TEXT_LENGTH_MAX),
  };
}

/** The newest copy of the records counts. */
export function changeFindings(node: NodeMachine): readonly Finding[] {
  const { view, config } = node.controller;
  const all = readMemberReports(node, 'changes');
  const members = view.kind === 'agreed' ? view.members : [config.self];
  const reports = members
    .map((id) => all.get(config.names.get(id) ?? '') ?? {})
    .toSorted((a, b) => (reportTime(b['serial']) ?? 0) - (reportTime(a['serial']) ?? 0));
  return findingsOfReports(reports);
}

/** `reports` begins with the newest one. */
export function findingsOfReports(reports: readonly MemberReport[]): readonly Finding[] {
  const entries = reports.flatMap(reportEntries);
  const isSame = (one: MemberReport, other: MemberReport): boolean =>
    isSameChange(identityOf(one), identityOf(other));
  return reportEntries(reports[0]).map((entry) => {
    const running = entries.find((each) => isSame(each, entry) && each['running'] !== undefined);
    return findingOf(entry, running && reportText(running['running']));
  });
}

function identityOf(entry: MemberReport): ChangeIdentity {
  const { kind, subject, command, undoCommand } = entry;
  return {
    kind: reportText(kind),
    subject: reportText(subject),
    command: reportText(command),
    ...(undoCommand !== undefined && { undoCommand: reportText(undoCommand) }),
  };
}

function findingOf(entry: MemberReport, running: string | undefined): Finding {
  const change = identityOf(entry);
  const details = { subject: change.subject, sinceMs: reportTime(entry['startedAtMs']) };
  if (running !== undefined) return newFinding('change-running', running, details);
  const [place, consequence] = [reportText(entry['place']), reportText(entry['consequence'])];
  const text = `crm ${change.kind} for ${change.subject} is unfinished${place && `; it ended at ${place}`}${consequence && `; ${consequence}`}`;
  return newFinding('change-unfinished', text, { ...details, fix: unfinishedChangeAdvice(change) });
}
