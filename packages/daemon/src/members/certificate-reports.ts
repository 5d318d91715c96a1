/** Reports the certificates of this node that expire soon, so that the status of every member shows them. */
import { note, wallClockNow } from '@holdfast/base';
import { type CertificateExpiry, certificateExpiryWarning } from '@holdfast/certificates';
import type { NodeMachine } from '@holdfast/node';
import type { DaemonLog } from '../process/log.ts';
import {
  listReport,
  type MemberReportPublisher,
  readMemberEntries,
  updateMemberReport,
} from './reports.ts';

type Driver = MemberReportPublisher & { readonly parts: { readonly log: DaemonLog } };

const CHECK_EVERY_MS = 10_000;

export class CertificateReports {
  readonly #driver: Driver;
  readonly #byUse = new Map<string, readonly CertificateExpiry[]>();
  #checkAt = 0;

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  set(use: 'web' | 'arbitrator', certificates: readonly CertificateExpiry[]): void {
    this.#byUse.set(use, certificates);
    this.#checkAt = 0;
    this.update(0);
  }

  /** Call this after each input to the node. */
  update(now: number): void {
    const { node, log } = this.#driver.parts;
    const { view } = node.controller;
    if (now < this.#checkAt || view.kind !== 'agreed') return;
    this.#checkAt = now + CHECK_EVERY_MS;
    if (node.config.qdevice === undefined) this.#byUse.delete('arbitrator');
    const entries = [...this.#byUse.values()]
      .flat()
      .flatMap((each) => certificateExpiryWarning(each, wallClockNow()) ?? [])
      .map((text) => ({ text }));
    void updateMemberReport(this.#driver, 'certificates', listReport(entries)).then((isNew) => {
      if (isNew) for (const { text } of entries) log.write(note('warning', 'certificate', text));
    });
  }
}

export function memberCertificateWarnings(
  node: NodeMachine,
  members: readonly string[],
): readonly string[] {
  return readMemberEntries(node, 'certificates', members).map(
    (each) => `${each.node}: ${each.text}`,
  );
}
