/** Asks the daemon's subsystems for their problems, which become findings. */
import {
  clusterShutdownWarnings,
  confirmationDueAt,
  fenceLimitWarnings,
  leftActiveWarnings,
  refusedMemberWarnings,
  resumeWarnings,
  startedAloneWarnings,
} from '@holdfast/controller';
import { ringLayoutWarnings, watchdogFencingWarnings } from '@holdfast/fencing';
import { type FindingCode, newFinding } from '@holdfast/findings';
import {
  findingsOfTexts,
  ringFindings,
  type TextsByCode,
  valueFindings,
} from '@holdfast/findings/producers';
import type { ClusterStatus, Finding } from '@holdfast/ipc';
import {
  readNodeFencerActivity,
  readNodeLoans,
  type readNodeMachine,
  readNodePowerOnWarnings,
  readNodeResourceRetries,
} from '@holdfast/node';
import type { RingThreadStatus } from '@holdfast/ring-thread';
import { runningRingLayout } from '../../config/ring-layout.ts';
import { memberCertificateWarnings } from '../../members/certificate-reports.ts';
import { readChangeFindings } from '../../members/change-reports.ts';
import { powerMisreportWarnings } from '../../members/power-reports.ts';
import { clusterSuspensions } from '../../members/suspensions.ts';
import { unlistedDaemonWarnings } from '../../members/unlisted-daemons.ts';
import type { NodeDriver } from '../../node/driver.ts';
import { sbdWatchWarnings } from '../../node/sbd-watch.ts';
import { readMigrationFindings } from '../../preflight/migration.ts';
import { timeoutFindings } from '../../readiness/input.ts';
import { unconfirmedCommitWarnings } from '../configuration/versions.ts';
import { apiQuorumDevice, arbitratorWarnings, confMismatchWarnings } from '../quorum.ts';

type Sources = {
  readonly world: NodeDriver;
  readonly reading: ReturnType<typeof readNodeMachine>;
  readonly thread: RingThreadStatus;
  readonly quorum: ClusterStatus['quorum'];
  readonly nameOf: (id: number) => string;
};

export function daemonFindings(sources: Sources): readonly Finding[] {
  const { world, reading, thread, nameOf } = sources;
  const { node, confFile } = world.parts;
  const self = confFile.configured.self.name;
  const ring = {
    ...{ sealing: thread.sealing, configured: confFile.running.totem.crypto, nameOf },
    ...{ paths: thread.links.paths, protocol: thread.ring.protocol },
  };
  return [
    ...clusterSuspensions(node, reading.cib.dc).map(({ code, subject, text, fix }) =>
      newFinding(code as FindingCode, text, { subject, fix }),
    ),
    ...findingsOfTexts(clusterWarnings(sources), null),
    ...readNodeLoans(node).map(({ resource: subject, borrower }) =>
      newFinding('address-borrowed', `${subject} is borrowed by ${borrower}`, {
        subject,
        node: borrower,
      }),
    ),
    ...valueFindings(reading.root),
    ...timeoutFindings(world.parts),
    ...readChangeFindings(node),
    ...readMigrationFindings(node, thread.ring.members.map(nameOf)),
    ...findingsOfTexts(localWarnings(sources), self),
    ...ringFindings(ring, self),
  ];
}

function clusterWarnings({ world, reading, thread, nameOf }: Sources): TextsByCode {
  const { node } = world.parts;
  const { controller } = node;
  const members = thread.ring.members.map(nameOf);
  const { arbitrator } = runningRingLayout(world, reading.quorum.flags);
  return {
    'cluster-shutdown': clusterShutdownWarnings(controller, world.now()),
    'fencing-limit': fenceLimitWarnings(controller),
    'left-active': leftActiveWarnings(controller),
    'unlisted-daemon': unlistedDaemonWarnings(node, members),
    'unconfirmed-commit': unconfirmedCommitWarnings(
      controller.store.root,
      (untilMs) => confirmationDueAt(controller, untilMs) + controller.wallOffsetMs,
    ),
    certificate: memberCertificateWarnings(node, members),
    'power-misreported': powerMisreportWarnings(node),
    sbd: sbdWatchWarnings(node),
    'arbitrator-placement': ringLayoutWarnings(
      { isTwoNode: false, arbitrator },
      reading.cib.configuration,
    ),
    'retry-pending': readNodeResourceRetries(node, world.now()),
  };
}

function localWarnings({ world, reading, thread, quorum, nameOf }: Sources): TextsByCode {
  const { node, guard, disk, log, confFile } = world.parts;
  const members = thread.ring.members.map(nameOf);
  return {
    'running-alone': [
      ...startedAloneWarnings(node.controller),
      ...resumeWarnings(node.controller, world.now()),
    ],
    'clock-skew': world.diagnostics.clocks.warnings(confFile.configured.self.name, members),
    'power-on-failed': readNodePowerOnWarnings(node),
    watchdog: [
      ...(guard?.warnings ?? []),
      ...watchdogFencingWarnings(guard?.promisedMs, reading.cib.configuration),
    ],
    'fencing-running': readNodeFencerActivity(node, world.now()),
    'log-unwritable': [log.warning() ?? []].flat(),
    'discarded-changes': disk.replacedWarnings,
    'versions-differ': refusedMemberWarnings(node.controller),
    'conf-differs': confMismatchWarnings(quorum),
    'arbitrator-unavailable': arbitratorWarnings(apiQuorumDevice(world, reading.quorum)),
  };
}
