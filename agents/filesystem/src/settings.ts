/** The configuration of a filesystem resource, and the configurations that are refused. */
import type { TimedAgentContext } from '@holdfast/agent';

export type FilesystemContext = TimedAgentContext & {
  readonly resource: string;
  readonly meta: Readonly<Record<string, string>>;
};

export type FilesystemSettings = {
  readonly device: string;
  /** Without symbolic links. */
  readonly directory: string;
  /** Undefined if it is to be detected. */
  readonly type: string | undefined;
  readonly options: readonly string[];
  readonly check: 'auto' | 'full' | 'never';
  /** Whether instances on other nodes may have the same device mounted. */
  readonly isShared: boolean;
};

/** Stopping a mount on one of these would signal most processes of the host. */
export const SYSTEM_DIRECTORIES: readonly string[] = [
  '/',
  '/dev',
  '/etc',
  '/proc',
  '/run',
  '/sys',
  '/usr',
];

const READ_ONLY_TYPES = ['cramfs', 'erofs', 'iso9660', 'squashfs'];
const CLUSTER_TYPES = ['gfs2', 'ocfs2', 'gpfs', 'lustre', 'vxfs', 'acfs', 'cvfs'];

/** A read-only mount still replays the journal, unless it has this option. */
const NO_REPLAY_OPTIONS: Readonly<Record<string, string>> = {
  ext3: 'noload',
  ext4: 'noload',
  xfs: 'norecovery',
  f2fs: 'norecovery',
  btrfs: 'rescue=nologreplay',
};

export function isBindMount({ options }: FilesystemSettings): boolean {
  return options.includes('bind') || options.includes('rbind');
}

export function isRemoteType(type: string): boolean {
  return /^(?:nfs4?$|cifs|smb|ceph|9p|(?:fuse\.)?(?:glusterfs|sshfs|ceph))/.test(type);
}

/** Whether the source is a block device, a tag such as `UUID=…`, or an image file. */
export function hasDisk(settings: FilesystemSettings): boolean {
  const { device, type = '' } = settings;
  const isVirtual =
    isRemoteType(type) || /^(?:tmpfs|ramfs|overlay|virtiofs|fuse(?:\.|$))/.test(type);
  return !isBindMount(settings) && !isVirtual && /^(?:[A-Z]+=|\/[^/])/.test(device);
}

export function isMeantReadOnly({ options }: FilesystemSettings, type: string): boolean {
  return (
    READ_ONLY_TYPES.includes(type) ||
    options.findLast((each) => each === 'ro' || each === 'rw') === 'ro'
  );
}

/** Returns the reason if mounting it on several nodes at once would corrupt it. */
export function findCloneError(settings: FilesystemSettings, type: string): string | undefined {
  const isSafe =
    !hasDisk(settings) || CLUSTER_TYPES.includes(type) || isMeantReadOnly(settings, type);
  if (!settings.isShared || isSafe) return undefined;
  return `a writable ${type} filesystem cannot be cloned, because mounting ${settings.device} on several nodes corrupts it; remove the clone, or set force_clones=true if each node has its own disk`;
}

/** The configured options, and for a shared disk the one that prevents writes to it. */
export function mountOptions(settings: FilesystemSettings, type: string): readonly string[] {
  const noReplay = settings.isShared && hasDisk(settings) ? NO_REPLAY_OPTIONS[type] : undefined;
  return noReplay === undefined ? settings.options : [...settings.options, noReplay];
}
