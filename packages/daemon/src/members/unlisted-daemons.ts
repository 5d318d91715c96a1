/** Reports daemons that belong to an earlier layout of this cluster, such as that of a replaced machine. */
import { note } from '@holdfast/base';
import type { UnlistedDaemon } from '@holdfast/links';
import type { NodeMachine } from '@holdfast/node';
import type { DaemonLog } from '../process/log.ts';
import {
  listReport,
  type MemberReportPublisher,
  publishMemberReport,
  readMemberReport,
} from './reports.ts';

type Driver = MemberReportPublisher & { readonly parts: { readonly log: DaemonLog } };

/** Only the nodes whose address such a daemon knows can see it, so they tell the other members. */
export class UnlistedDaemons {
  readonly #driver: Driver;
  #entries: readonly { readonly node: string; readonly address: string }[] = [];
  #isPublished = true;

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  replace(daemons: readonly UnlistedDaemon[]): void {
    const { node: machine, log } = this.#driver.parts;
    const names: ReadonlyMap<number, string> = machine.config.names;
    const known = this.#entries.map(({ address }) => address);
    this.#entries = daemons.map(({ id, address }) => ({
      node: names.get(id) ?? `node ${id}`,
      address,
    }));
    for (const { node, address } of this.#entries)
      if (!known.includes(address))
        log.write(note('warning', 'unlisted-daemon', warningText(node, address)));
    this.#isPublished = false;
    this.publish();
  }

  /** Does nothing unless there is a change that the members have not received. */
  publish(): void {
    if (this.#isPublished) return;
    this.#isPublished = true;
    void publishMemberReport(this.#driver, 'unlisted', listReport(this.#entries)).then((isSent) => {
      this.#isPublished &&= isSent;
    });
  }
}

export function unlistedDaemonWarnings(
  machine: NodeMachine,
  members: readonly string[],
): readonly string[] {
  const texts = members
    .flatMap((member) => readMemberReport(machine, 'unlisted', member)?.entries ?? [])
    .map(({ node, address }) => warningText(node, address));
  return [...new Set(texts)];
}

function warningText(node: string, address: string): string {
  return `a daemon at ${address} is running as ${node}, but corosync.conf does not list it; if that machine was replaced or removed, run crm cluster stop and crm cluster disable on it`;
}
