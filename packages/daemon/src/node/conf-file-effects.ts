/** Performs the effects by which the members reload corosync.conf together. */
import { note } from '@holdfast/base';
import type { NodeEffect, NodeInput } from '@holdfast/node';
import { ringTimeoutsFromConf } from '@holdfast/node-settings';
import type { ConfFile } from '../config/conf-file.ts';
import type { DaemonLog } from '../process/log.ts';

type Driver = {
  readonly parts: {
    readonly confFile: ConfFile;
    readonly log: DaemonLog;
    readonly onTakenOver: () => void;
  };
  readonly nodeInput: (input: NodeInput) => void;
};

export function performConfFileEffect(
  driver: Driver,
  { kind, of }: NodeEffect & { kind: 'reread' | 'take-over' },
): void {
  const { confFile, log, onTakenOver } = driver.parts;
  if (kind === 'reread') {
    void confFile.reread(of).then((read) => {
      if (read !== undefined) driver.nodeInput({ kind, of, ...read });
    });
    return;
  }
  for (const text of confFile.takeOver(of)) log.write(note('notice', 'reload', text));
  driver.nodeInput({ kind: 'token-time', tokenMs: ringTimeoutsFromConf(confFile.running).tokenMs });
  onTakenOver();
}
