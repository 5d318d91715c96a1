/** A primary on the simulated DRBD, with the product's `cibadmin` on a CIB in memory. */
import type { Performed } from '@holdfast/agent';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { changeChild, formatXml } from '@holdfast/cib';
import { callTool } from '@holdfast/pacemaker-tools/test/call.js';
import { oneCluster, xmlOf } from '@holdfast/pacemaker-tools/test/one-cluster.js';
import { CommandPair, type DrbdVersion } from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';

const PEER_STATES = {
  member: 'in_ccm="true" crmd="online" expected="member"',
  lost: 'in_ccm="false" crmd="offline" expected="member"',
  fenced: 'in_ccm="false" crmd="offline" expected="down"',
};
export const ORIGINAL = 'drbd-fence-by-handler-r0-disks';
export const COPY = 'drbd-fence-by-handler-r0-copy-disks';

export function constraint(id: string, node: string): string {
  return `<rsc_location id="${id}" rsc="disks"><rule id="${id}-r" role="Master" score="-INFINITY"><expression id="${id}-e" attribute="#uname" operation="ne" value="${node}"/></rule></rsc_location>`;
}

/** Returns a result to make the command fail. */
type Hook = (command: readonly string[]) => { readonly code: number } | undefined;

type Options = { readonly constraints?: string; readonly handler?: string };
type Cause = 'user' | 'fencing';

type PrimaryNode = {
  readonly drbd: CommandPair;
  readonly host: ReturnType<typeof createAgentTestHost>;
  readonly perform: (task: string, meta: Record<string, string>) => Promise<Performed>;
  beforeCibadmin: Hook;
  readonly monitor: () => Promise<Performed>;
  readonly setPeer: (state: keyof typeof PEER_STATES) => void;
  readonly setConstraints: (xml: string) => void;
  readonly suspend: (...causes: readonly Cause[]) => void;
  readonly isSuspended: () => boolean | undefined;
  readonly constraints: () => readonly string[];
};

/** The model has no `suspend-io`, so this changes the cause of a suspension in its status. */
function withCauses(status: string, causes: readonly Cause[]): string {
  return status
    .replace('suspended:fencing', `suspended:${causes.join()}`)
    .replace('"suspended-fencing":true', causes.map((cause) => `"suspended-${cause}":true`).join());
}

/** Returns haone as the primary of a connected pair. */
export function primary(
  version: DrbdVersion,
  { constraints = '', handler }: Options = {},
): PrimaryNode {
  const drbd = new CommandPair({ version, handler }).start();
  let causes: readonly Cause[] = [];
  const cluster = oneCluster(
    xmlOf(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
      <resources><clone id="disks"><primitive id="disk" class="ocf" provider="holdfast" type="volume"/></clone></resources>
      <constraints>${constraints}</constraints></configuration><status/></cib>`),
  );
  const host = createAgentTestHost({
    run: (command) => {
      if (command[0] === 'cibadmin')
        return (
          node.beforeCibadmin(command) ??
          callTool(command, cluster.answers, { OCF_RESOURCE_INSTANCE: 'disk' })
        );
      const ran = drbd.run('haone', command);
      return ran && { ...ran, stdout: withCauses(ran.stdout, causes) };
    },
  });
  const perform = (task: string, meta: Record<string, string>) => {
    const parameters = { drbd_resource: 'r0', CRM_meta_on_node: 'haone', ...meta };
    return agent.perform({ task, resource: 'disk', parameters }, host);
  };
  const node: PrimaryNode = {
    ...{ drbd, host, perform },
    beforeCibadmin: () => undefined,
    monitor: () => perform('monitor', { CRM_meta_interval: '10000' }),
    setPeer: (state: keyof typeof PEER_STATES): void => {
      const status = `<status><node_state id="2" uname="hatwo" ${PEER_STATES[state]}/></status>`;
      cluster.cib = changeChild(cluster.cib, 'status', () => xmlOf(status));
    },
    setConstraints: (xml) => {
      cluster.cib = changeChild(cluster.cib, 'configuration', (configuration) =>
        changeChild(configuration, 'constraints', () => xmlOf(`<constraints>${xml}</constraints>`)),
      );
    },
    suspend: (...given: readonly Cause[]): void => {
      causes = given;
      drbd.handlerExit = 1;
      drbd.cutLink();
    },
    isSuspended: () => drbd.status('haone')?.isSuspended,
    constraints: () => formatXml(cluster.cib).match(/(?<=<rsc_location [^>]*id=")[^"]*/g) ?? [],
  };
  node.setPeer('member');
  return node;
}
