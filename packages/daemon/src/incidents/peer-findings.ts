/** Passes on the findings that only one member knows, so that the DC can report them. */
import { alarmingFindings, type FindingCode, findingRule, newFinding } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import type { MemberReport } from '@holdfast/ipc/reports';

type Report = MemberReport<'findings'>;

const ENTRIES_MAX = 10;

/** Returns this node's report if it must be published. A changing text, such as the free space, is no reason. */
export function changedFindingsReport(
  findings: readonly Finding[],
  published: Report | undefined,
): Report | undefined {
  const entries = alarmingFindings(findings)
    .filter(({ code }) => isLocal(code))
    .slice(0, ENTRIES_MAX);
  const keysOf = (all: readonly object[]): string => JSON.stringify(all, ['code', 'subject']);
  return published !== undefined && keysOf(entries) === keysOf(published.entries)
    ? undefined
    : { entries };
}

export class PeerFindings {
  /** The report of an absent node is kept, because leaving the cluster repairs nothing. */
  readonly #reports = new Map<string, Report>();

  read(peers: readonly string[], reports: ReadonlyMap<string, Report>): readonly Finding[] {
    for (const [node, report] of reports) this.#reports.set(node, report);
    return peers.flatMap((node) =>
      (this.#reports.get(node)?.entries ?? [])
        .filter(({ code }) => isLocal(code))
        .map(({ code, subject, text, fix }) =>
          newFinding(code as FindingCode, `${node}: ${text}`, { node, subject, fix }),
        ),
    );
  }
}

function isLocal(code: string): boolean {
  return findingRule(code).isLocal === true;
}
