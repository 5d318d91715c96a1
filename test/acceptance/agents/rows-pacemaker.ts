/** Tests Pacemaker's own agents that run on one machine at a time. */
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { failCount, liveThrough, placeOf } from './life.ts';
import {
  MACHINE_WAIT,
  type MachineName,
  type Machines,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';

const ADDRESS = '10.78.0.120';
const STATE = '/run/Stateful-state.state';

export const ROWS: readonly Row[] = [
  {
    number: 1,
    name: 'Stateful: an IP address follows the promoted instance',
    run: () => withMachines(stateful),
  },
  {
    number: 8,
    name: 'attribute: a node attribute shows where the resource runs',
    run: () =>
      withMachines((machines) =>
        liveThrough(machines, {
          id: 'here',
          lines: 'primitive here ocf:pacemaker:attribute op monitor interval=2s',
          works: async (on) => (await attributeOf(machines, on, 'opa-here')) === '1',
          breakIt: (on) => machines.must(on, `attrd_updater --name opa-here --update 0`),
        }),
      ),
  },
  {
    number: 11,
    name: 'ClusterMon: the status is written as a web page',
    run: () =>
      withMachines((machines) =>
        liveThrough(machines, {
          id: 'page',
          lines: 'primitive page ocf:pacemaker:ClusterMon params update=1 op monitor interval=2s',
          works: async (on) => {
            const alive = 'kill -0 $(cat /tmp/ClusterMon_page.pid)';
            const { said } = await machines.run(on, `${alive} && cat /tmp/ClusterMon_page.html`);
            return said.includes('<html') && said.includes(otherMachine(on));
          },
          breakIt: (on) => machines.must(on, 'kill -KILL $(cat /tmp/ClusterMon_page.pid)'),
        }),
      ),
  },
];

/** Returns the value of a transient attribute, or undefined if it is not set. */
async function attributeOf(
  machines: Machines,
  node: MachineName,
  name: string,
): Promise<string | undefined> {
  const query = `crm_attribute --node ${node} --name '${name}' --lifetime reboot --query --quiet`;
  const { code, said } = await machines.run(node, query);
  return code === 0 ? said : undefined;
}

async function stateful(machines: Machines): Promise<void> {
  await machines.configure(`primitive state ocf:pacemaker:Stateful \\
  op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone states state meta promotable=true notify=true
primitive ip ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=5s
colocation ip-with-promoted inf: ip states:Promoted
order promote-before-ip inf: states:promote ip:start`);
  await machines.settled();
  const { promoted, on } = await placeOf(machines, 'states', 'haone');
  const [first] = promoted;
  if (on.length !== 2 || (first !== 'haone' && first !== 'hatwo'))
    throw new Error(`runs on ${on.join(', ')}, promoted on ${promoted.join(', ')}`);
  const second = otherMachine(first);
  await isPromoted(machines, first, 'after the start');
  if ((await attributeOf(machines, first, 'master-state')) !== '10')
    throw new Error('the agent has not set a score on the promoted node');

  await machines.must(first, `rm ${STATE}`);
  // Demoting the missing resource also fails, which adds to the fail count.
  await eventually(
    'the failure is counted',
    async () => {
      return (await failCount(machines, 'state', first)) >= 1;
    },
    MACHINE_WAIT,
  );
  await machines.settled();
  await isPromoted(machines, (await placeOf(machines, 'ip', first)).on[0], 'after a failure');
  await machines.must(first, 'crm resource cleanup states');

  await machines.must(first, `crm resource move states ${second}`);
  await isPromoted(machines, second, 'after a move');
  await machines.must(first, 'crm resource clear states');
  await machines.must(first, 'crm resource demote states');
  await eventually(
    'no instance is promoted',
    async () => {
      return (await placeOf(machines, 'states', first)).promoted.length === 0;
    },
    MACHINE_WAIT,
  );
  await machines.must(first, 'crm resource promote states');
  await machines.settled();
  const [now] = (await placeOf(machines, 'states', first)).promoted;
  if (now !== 'haone' && now !== 'hatwo')
    throw new Error('no instance was promoted after the failure');

  await machines.cutPower(now);
  await isPromoted(machines, otherMachine(now), 'after a power cut');
  await machines.settled();
  const after = await placeOf(machines, 'states', first);
  if (after.on.length !== 2) throw new Error(`runs only on ${after.on.join()} in the end`);
}

/**
 * Waits until both the agent's state file and the cluster report the node as promoted, and the node has the IP
 * address.
 */
async function isPromoted(
  machines: Machines,
  name: string | undefined,
  when: string,
): Promise<void> {
  if (name !== 'haone' && name !== 'hatwo') throw new Error(`the address is nowhere ${when}`);
  await eventually(
    `${name} is promoted ${when}`,
    async () => {
      const { said } = await machines.run(name, `cat ${STATE}; ip -oneline address show dev eth0`);
      const { promoted } = await placeOf(machines, 'states', name);
      const isThere = /^(promoted|master)/i.test(said) && said.includes(ADDRESS);
      return (isThere && promoted.join() === name) || `${promoted.join()}: ${said}`;
    },
    MACHINE_WAIT,
  );
}
