/** A host that runs User-Mode Linux. It injects those faults itself that a container needs help for. */
import { SystemdHost } from './host.ts';

/** Each attempt takes the only processor from the host's own work, and programs start slowly. */
export const KERNEL_WAIT = { timeoutMs: 300_000, intervalMs: 1500 } as const;

export class KernelHost extends SystemdHost {
  protected override readonly wait = KERNEL_WAIT;

  /** See scripts/kernel/init.sh. */
  override async setClientLink(state: 'up' | 'down'): Promise<void> {
    await this.must(`ip -netns test-host link set cable1 ${state}`);
  }

  override hangDataDisk(): Promise<void> {
    return this.hangFilesystem('/dev/ubdd');
  }

  override async hangFilesystem(device: string): Promise<void> {
    await this.must(`fsfreeze --freeze "$(findmnt -nf -o TARGET --source ${device})"`);
  }

  override async enableForwarding(): Promise<void> {
    await this.write('/etc/sysctl.d/forward.conf', 'net.ipv4.ip_forward=1\n');
    await this.must('sysctl -q --system');
  }
}
