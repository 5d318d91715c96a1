/** What the daemon hands to the driver of its node. */
import type { NodeMachine } from '@holdfast/node';
import type { RingThread } from '@holdfast/ring-thread';
import type { Runners } from '@holdfast/runners';
import type { AlertCaller } from './alert-caller.ts';
import type { ConfFile } from '../config/conf-file.ts';
import type { DecisionRecorder } from '../storage/decision-recorder.ts';
import type { WatchdogGuard } from './watchdog.ts';
import type { ActiveResourcesFile } from '../storage/active-resources.ts';
import type { KeptAttributesFile } from '../storage/saved-attributes.ts';
import type { DaemonLog } from '../process/log.ts';
import type { SchedulerWorker } from '../scheduler/worker.ts';
import type { StateDisk } from '../storage/state-disk.ts';
import type { ResumeFile } from '../storage/resume-file.ts';

export type NodeDriverParts = {
  /** The root directory of all of this node's files. */
  readonly root: string;
  readonly node: NodeMachine;
  readonly ring: RingThread;
  readonly runners: Runners;
  readonly scheduler: SchedulerWorker;
  readonly decisions: DecisionRecorder;
  /** Undefined until a watchdog is armed. */
  guard: WatchdogGuard | undefined;
  readonly log: DaemonLog;
  readonly confFile: ConfFile;
  readonly disk: StateDisk;
  readonly resumeFile: ResumeFile;
  readonly attributes: KeptAttributesFile;
  readonly active: ActiveResourcesFile;
  readonly alerts: AlertCaller;
  /** Resolved once by `onLeft`, after the node has left the ring. */
  readonly left: Promise<void>;
  readonly onLeft: () => void;
  /** Called when all members have applied a new corosync.conf, so that the ring's links and key can be updated. */
  readonly onTakenOver: () => void;
  /** Exits immediately, because the cluster considers this node confirmed off or its shutdown has timed out. */
  readonly onEndAtOnce: (code: 'ok' | 'fenced' | 'panic') => void;
  /** Called on an invariant violation to record the state and exit. The cluster fences this node if necessary. */
  readonly onBroken: (cause: unknown) => void;
};
