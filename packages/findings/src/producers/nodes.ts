/** The findings about the partition, its nodes and their hosts. */
import { describeSpaceTrend, RENUMBER_ADVICE } from '@holdfast/base';
import type { ClusterStatus, Finding } from '@holdfast/ipc';
import { awaitsRebuild, type Cluster, type ClusterNode, endStandbyCommand } from '@holdfast/status';
import { alertFailureText } from '../texts.ts';
import type { FindingCode } from '../codes.ts';
import { newFinding } from '../finding.ts';
import { silentMembers } from '../conditions.ts';

export function nodeFindings(
  cluster: Cluster,
  { hasDc, isQuorate }: { readonly hasDc: boolean; readonly isQuorate: boolean },
  lost: ClusterStatus['lost'] = [],
): readonly Finding[] {
  const { nodes, options } = cluster;
  const findings: Finding[] = [];
  const details = { fix: 'see crm explain quorum' };
  if (!hasDc) findings.push(newFinding('no-dc', 'the cluster has no DC', details));
  if (!isQuorate) {
    const code = options.quorumPolicy === 'ignore' ? 'quorum-ignored' : 'no-quorum';
    findings.push(newFinding(code, 'this partition has no quorum', details));
  }
  if (options.isMaintenance) {
    const text = 'the cluster is in maintenance mode and will not recover anything';
    const fix = awaitsRebuild(cluster)
      ? 'crm setup rebuild'
      : 'crm configure property maintenance-mode=false';
    findings.push(newFinding('maintenance-mode', text, { fix }));
  }
  return [...findings, ...nodes.flatMap((node) => nodeFinding(node, lost) ?? [])];
}

export function nodeStartAdvice(name: string): string {
  return `crm cluster start (on ${name})`;
}

/** Only a node that was shut down is brought back by starting its daemon. */
export function offlineFinding(
  { name, isExpectedUp }: ClusterNode,
  lost: ClusterStatus['lost'],
): Finding {
  const { cause } = lost.find(({ node }) => node === name) ?? {};
  const finding = (text: string, fix: string): Finding =>
    newFinding('member-offline', `${name} ${text}`, { subject: name, fix });
  if (cause === 'power-loss')
    return finding('is offline, because it has lost power', `restore the power of ${name}`);
  return cause === undefined && !isExpectedUp
    ? finding('is offline', nodeStartAdvice(name))
    : finding('is offline', `if ${name} is off, restore its power; see crm explain ${name}`);
}

function nodeFinding(node: ClusterNode, lost: ClusterStatus['lost']): Finding | undefined {
  const { name, isOnline } = node;
  const finding = (code: FindingCode, state: string, fix: string): Finding =>
    newFinding(code, `${name} is ${state}`, { subject: name, fix });
  if (node.isUnclean)
    return isOnline
      ? finding('member-unclean', 'about to be fenced', `see crm explain fence ${name}`)
      : finding(
          'member-offline',
          'lost and not yet confirmed off',
          `see crm explain fence ${name}`,
        );
  if (!isOnline) return offlineFinding(node, lost);
  if (node.isStandbyOnFail)
    return finding('standby-on-fail', 'in standby after a failure', `see crm explain ${name}`);
  if (node.isStandby) return finding('member-standby', 'in standby', endStandbyCommand(node));
  return node.isMaintenance
    ? finding('maintenance-mode', 'in maintenance', `crm node ready ${name}`)
    : undefined;
}

export function memberFindings(cluster: Omit<ClusterStatus, 'warnings'>): readonly Finding[] {
  const { ring, disks, alertFailures = [] } = cluster;
  const silent = silentMembers(ring);
  return [
    ...silent.map((subject) =>
      newFinding('member-silent', `${subject} is silent and about to be declared lost`, {
        subject,
      }),
    ),
    ...ring.links
      .filter(
        ({ node, state }) =>
          state !== 'up' && ring.members.includes(node) && !silent.includes(node),
      )
      .map(({ link, state, node: subject, sinceMs }) =>
        newFinding('link-down', `link ${link} to ${subject} is down`, {
          subject,
          sinceMs,
          node: cluster.node,
          fix: `check its cable and addresses${state === 'no-interface' ? `; ${RENUMBER_ADVICE}` : ''}`,
        }),
      ),
    ...disks.map(({ node, trouble, sinceMs }) =>
      newFinding('state-unwritable', `${node} cannot write its state: ${trouble}`, {
        node,
        sinceMs,
        fix: `free space on the disk of ${node}, or repair it`,
      }),
    ),
    ...alertFailures.map((each) => {
      const { alert: subject, node, sinceMs } = each;
      const fix = `crm alert test ${subject}`;
      return newFinding('alert-failed', alertFailureText(each), { subject, node, sinceMs, fix });
    }),
  ];
}

export type HostFacts = {
  readonly node: string;
  readonly disks: readonly {
    readonly path: string;
    readonly freeBytes: number;
    readonly freePercent: number;
    /** Set if the disk will be full soon. Only the daemon knows its growth. */
    readonly daysLeft?: number | undefined;
  }[];
  /** The units that systemd starts at boot, or null if unknown. */
  readonly bootUnits: readonly string[] | null;
};

/** The directories whose free space matters, relative to a node's root. */
export const HOST_DIRECTORIES = ['var/lib/holdfast', 'var/log/holdfast'];

const DISK_PERCENT_MIN = 5;
const MIB = 1024 * 1024;
const DISK_BYTES_MIN = 100 * MIB;
const CONFLICTING_UNITS = ['pacemaker.service', 'corosync.service'];

/** Interprets the result of `statfs`, which is undefined if the call has failed. */
export function diskSpace(
  path: string,
  disk: Readonly<Record<'bavail' | 'blocks' | 'bsize', number>> | undefined,
): HostFacts['disks'] {
  if (disk === undefined || disk.blocks === 0) return [];
  const { bavail, blocks, bsize } = disk;
  return [{ path, freeBytes: bavail * bsize, freePercent: Math.floor((100 * bavail) / blocks) }];
}

export function hostFindings({ node, disks, bootUnits }: HostFacts): readonly Finding[] {
  return [
    ...disks.flatMap(({ path, freeBytes, freePercent, daysLeft }) => {
      const isLow = freePercent < DISK_PERCENT_MIN || freeBytes < DISK_BYTES_MIN;
      const trend = daysLeft === undefined ? undefined : describeSpaceTrend(path, daysLeft);
      const text = isLow ? `${path} has only ${Math.floor(freeBytes / MIB)} MiB free` : trend;
      const fix = 'free up space, or changes will be rejected';
      return text === undefined
        ? []
        : newFinding('low-disk-space', text, { subject: path, node, fix });
    }),
    ...CONFLICTING_UNITS.filter((unit) => bootUnits?.includes(unit)).map((subject) =>
      newFinding('conflicting-unit', `${subject} starts at boot and conflicts with Holdfast`, {
        subject,
        node,
        fix: `systemctl disable ${subject}`,
      }),
    ),
  ];
}
