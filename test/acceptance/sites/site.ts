/** The description of a site, which is a pair with one kind of fencing hardware. */
import type { HostsOptions, SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export type Site = {
  readonly name: string;
  /** The nodes are haone and hatwo. A third host is not a node. */
  readonly options?: HostsOptions;
  /** The Debian packages that `form` installs. */
  readonly packages?: readonly string[];
  /** Prepares the hardware and creates the cluster. */
  readonly form: (hosts: SystemdHosts) => Promise<unknown>;
  /** Runs after the service has started, and before the rehearsal. */
  readonly complete?: (hosts: SystemdHosts) => Promise<unknown>;
  /** Also ends any device that shares the node's power. Default: switches its outlet of the standard PDU off. */
  readonly losePower?: (node: SystemdHost, hosts: SystemdHosts) => Promise<unknown>;
  /** Default: switches that outlet on. */
  readonly restorePower?: (node: SystemdHost, hosts: SystemdHosts) => Promise<unknown>;
};

/** Runs `init` and `join` with each node's fencing options. `--password-file -` reads the lab's password. */
export async function initAndJoin(
  { one, two }: SystemdHosts,
  optionsOf: (node: SystemdHost) => string,
): Promise<void> {
  const run = (node: SystemdHost, command: string): Promise<string> =>
    node.must(`crm cluster ${command} --address ${node.address} ${optionsOf(node)} <<<secret`);
  await two.authorizeOn(one);
  await run(one, 'init --name shop');
  await run(two, 'join haone');
}
