/** Follows the changes of DRBD's state on one host, for the checks and for /sys. */
import type { DrbdState } from '@holdfast/simulated-drbd';
import type { Host } from '@holdfast/world';
import type { TrueRole } from '../agents/outcomes.ts';

export class ReplicaPast {
  /** Whether the resource has had another name in the kernel since it was brought up. */
  isRenamed = false;
  /** Changes whenever the DRBD device is created. */
  diskSequence = 0;
  hangs = 0;
  hasFailed = false;
  /** The last time at which the disk was attached. */
  attachedAtMs = 0;
  /** The time since which a connected primary has had no other good copy than this one. */
  servesPrimarySinceMs: number | undefined;
  /** The daemon that ran on the peer when the copies were last connected. */
  peerDaemonAtLoss: Host['daemon'];
  readonly #host: Host;
  readonly #peer: Host;
  #last: Partial<DrbdState> = {};
  #roleChanges = 0;

  constructor(host: Host, peer: Host) {
    this.#host = host;
    this.#peer = peer;
  }

  note({ isUp, role, disk, peerRole, peerDisk }: DrbdState): void {
    const last = this.#last;
    this.#roleChanges += Number(last.role !== role);
    this.diskSequence += Number(last.isUp !== isUp);
    this.isRenamed &&= isUp;
    if (last.disk !== 'Diskless') this.attachedAtMs = this.#host.now();
    if (last.peerRole !== 'Unknown') this.peerDaemonAtLoss = this.#peer.daemon;
    const isServing = disk === 'UpToDate' && peerRole === 'Primary' && peerDisk !== 'UpToDate';
    this.servesPrimarySinceMs = isServing
      ? (this.servesPrimarySinceMs ?? this.#host.now())
      : undefined;
    this.#last = { isUp, role, disk, peerRole };
  }

  trueRole(): TrueRole {
    const role = this.#last.role === 'Primary' ? 'primary' : 'secondary';
    return { role: this.#last.isUp === true ? role : undefined, epoch: this.#roleChanges };
  }
}
