/** Performs the effects by which the members reload corosync.conf together. */
import { note } from '@holdfast/base';
import type { NodeEffect } from '@holdfast/node';
import { ringTimeoutsFromConf } from '@holdfast/node-settings';
import type { NodeDriver } from './driver.ts';

export function performConfFileEffect(
  driver: NodeDriver,
  { kind, of }: NodeEffect & { kind: 'reread' | 'take-over' },
): void {
  const { confFile, log, onTakenOver } = driver.parts;
  if (kind === 'reread') {
    driver.nodeInput({ kind, of, ...confFile.reread(of) });
    return;
  }
  for (const text of confFile.takeOver(of)) log.write(note('notice', 'reload', text));
  driver.nodeInput({ kind: 'token-time', tokenMs: ringTimeoutsFromConf(confFile.running).tokenMs });
  onTakenOver();
}
