/** Connects the readiness tracker to a running node. */
import { nodeName } from '@holdfast/base';
import { withPatchAdvice } from '@holdfast/findings/producers';
import { readNodeActivity } from '@holdfast/node';
import type { Cluster } from '@holdfast/status';
import { readChangeFindings } from '../members/change-reports.ts';
import type { AlertCaller } from '../node/alert-caller.ts';
import type { DaemonLog } from '../process/log.ts';
import type { RehearsalRecord } from '../rehearsal/record.ts';
import type { SchedulerWorker } from '../scheduler/worker.ts';
import type { StateDisk } from '../storage/state-disk.ts';
import { OVERRIDES_FILE, readAdvisoryRecord } from '../storage/load-state.ts';
import { forecastCalculator } from './calculator.ts';
import { type ReadinessSources, readReadinessInput } from './input.ts';
import { OverrideRecorder } from './overrides.ts';
import { ReadinessTracker } from './tracker.ts';
import { transientOverrides } from './transient-overrides.ts';

type WatchParts = ReadinessSources & {
  readonly scheduler: SchedulerWorker;
  readonly log: DaemonLog;
  readonly alerts: AlertCaller;
  readonly disk: StateDisk;
  readonly interpretedCib: () => Cluster;
};

export type NodeReadinessWatch = Pick<ReadinessTracker, 'update' | 'current' | 'close'>;

export function openReadinessWatch(
  parts: WatchParts,
  rehearsal: { readonly current: () => RehearsalRecord },
): NodeReadinessWatch {
  const { node, confFile, scheduler, log, alerts, disk } = parts;
  const { controller } = node;
  const overrides = new OverrideRecorder(
    controller.store,
    readAdvisoryRecord(disk.directory, OVERRIDES_FILE),
    (text) => {
      disk.keep(OVERRIDES_FILE, text);
    },
  );
  const tracker = new ReadinessTracker({
    read: () => readReadinessInput(parts),
    calculate: forecastCalculator(scheduler),
    isSettled: () => readNodeActivity(node) === 'idle',
    overrides: () => [...overrides.records, ...transientOverrides(node)],
    explain: (causes) =>
      causes.length === 0
        ? []
        : withPatchAdvice(causes, readChangeFindings(node), parts.interpretedCib),
    rehearsal: () => rehearsal.current(),
    log: log.write,
    alert: (isReady, description) => {
      // Every member reaches the same verdict, so only the DC reports it.
      if (controller.replica.seniority[0] !== controller.config.self) return;
      const self = nodeName(confFile.configured.self.name);
      const event = { kind: 'failover', node: self, isReady, description } as const;
      alerts.tell(event, controller.store.configuration.alerts);
    },
  });
  return {
    update: () => {
      overrides.update(controller.store);
      tracker.update();
    },
    current: (waitMs) => tracker.current(waitMs),
    close: () => {
      tracker.close();
    },
  };
}
