/** Removes the temporary settings of a command that can no longer remove them itself. */
import { monotonicNow, note } from '@holdfast/base';
import { ownProcessIdentity, readProcessStat } from '@holdfast/base/processes';
import {
  findTemporarySettings,
  formatCibVersion,
  type TemporarySetting,
  withoutTemporarySettings,
  type XmlElement,
} from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import type { NodeDriver } from '../node/driver.ts';

type Membership = { readonly self: string; readonly members: readonly string[] };

const CHECK_MS = 1000;
/** A node may rejoin at once, and the last step of a killed command may still be running. */
const GRACE_MS = { node: 3000, process: 10_000 };

/**
 * Returns what the setting's owner has lost. The trial of a service outlasts its process, because a failed setup is
 * continued by another command; only a stop ends with it.
 */
export function findLoss(
  { owner, stopsResource }: TemporarySetting,
  { self, members }: Membership,
): keyof typeof GRACE_MS | undefined {
  if (!members.includes(owner.node)) return 'node';
  const own = owner.node === self ? ownProcessIdentity() : undefined;
  if (own === undefined) return undefined;
  if (own.bootId !== owner.bootId) return 'node';
  if (!stopsResource || own.namespace !== owner.namespace) return undefined;
  const found = readProcessStat(owner.pid);
  return found?.startTime === owner.startTime && !found.hasExited ? undefined : 'process';
}

export function watchTemporarySettings(driver: NodeDriver): void {
  let known: { root?: XmlElement; settings: readonly TemporarySetting[] } = { settings: [] };
  let lostAt = new Map<XmlElement, number>();
  setInterval(() => {
    const { controller } = driver.parts.node;
    const { store, view, quorum, config } = controller;
    const { root } = store;
    if (root !== known.root) known = { root, settings: findTemporarySettings(root) };
    if (known.settings.length === 0 || view.kind !== 'agreed' || quorum.kind !== 'quorate') return;
    const members = view.members.flatMap((id) => config.names.get(id) ?? []);
    const now = monotonicNow();
    const lost = known.settings.flatMap((setting) => {
      const loss = findLoss(setting, { self: config.names.get(config.self) ?? '', members });
      return loss === undefined ? [] : { setting, loss, at: lostAt.get(setting.set) ?? now };
    });
    lostAt = new Map(lost.map(({ setting, at }) => [setting.set, at]));
    const due = lost.filter(({ loss, at }) => now - at >= GRACE_MS[loss]);
    if (due.length > 0)
      void remove(
        driver,
        root,
        due.map(({ setting }) => setting),
      );
  }, CHECK_MS).unref();
}

/** If the configuration has changed in the meantime, the request is rejected, and the next check repeats it. */
async function remove(
  driver: NodeDriver,
  root: XmlElement,
  settings: readonly TemporarySetting[],
): Promise<void> {
  const { kind } = await driver.request({
    kind: 'replace-configuration',
    base: formatCibVersion(readNodeMachine(driver.parts.node).cib.version),
    root: withoutTemporarySettings(root, settings),
    user: 'holdfast',
  });
  if (kind !== 'receipt') return;
  for (const { set, owner } of settings) {
    const text = `removed the temporary settings ${set.attributes['id'] ?? ''}, because the command that needed them on ${owner.node} has ended`;
    driver.parts.log.write(note('notice', 'settings-abandoned', text));
  }
}
