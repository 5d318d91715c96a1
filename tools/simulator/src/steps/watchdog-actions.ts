/** The steps of `crm cluster init watchdog`. They are drawn only for the runs about leases. */
import { isFencedByWatchdog } from '../scenario/scenario.ts';
import type { StepKinds } from './step-kind.ts';

export const WATCHDOG_ACTIONS: StepKinds = {
  /** A daemon that starts during the step has no watchdog until the step ends. */
  'arm-watchdog-late': {
    weight: 0,
    suits: isFencedByWatchdog,
    methods: ['watchdog.arm'],
    apply: ({ world, host, step }) => {
      if (host.watchdogFile === undefined || host.watchdogFile.sbd !== undefined) return;
      host.watchdogFile = undefined;
      world.queue.after(step.forMs ?? 0, () => {
        host.armWatchdog();
      });
    },
  },
};
