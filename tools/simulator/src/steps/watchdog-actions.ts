/** The steps of `crm cluster init watchdog`. */
import { isFencedByWatchdog } from '../scenario/scenario.ts';
import { drawLongDuration, type StepKinds } from './step-kind.ts';

export const WATCHDOG_ACTIONS: StepKinds = {
  /** A daemon that starts during the step has no watchdog until the step ends. */
  'arm-watchdog-late': {
    weight: 2,
    draw: drawLongDuration,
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
