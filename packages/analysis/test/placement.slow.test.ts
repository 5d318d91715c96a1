/** The analysis of a live cluster starts from its present placement, even against its preferences. */
import { changeChild, newXmlElement } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import t from 'tap';
import { startSimulation } from '#src/run/simulation.js';
import { cibOf, PDU, planOf, REPLICATED_DISK, WEB } from './support/designs.ts';

const crm = `${PDU}${WEB}${REPLICATED_DISK}location home mirrors role=Promoted 50: haone`;

function history(id: string, task: string) {
  const operation = newXmlElement('lrm_rsc_op', {
    ...{ id: `${id}_last_0`, operation: task, 'call-id': '1', interval: '0' },
    ...{ 'rc-code': '0', 'op-status': '0', 'transition-key': '1:1:0:test' },
  });
  return newXmlElement('lrm_resource', { id }, [operation]);
}

function nodeState(id: string, uname: string, tasks: Readonly<Record<string, string>>) {
  const resources = Object.entries(tasks).map(([resource, task]) => history(resource, task));
  return newXmlElement(
    'node_state',
    { id, uname, in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member' },
    [newXmlElement('lrm', { id }, [newXmlElement('lrm_resources', {}, resources)])],
  );
}

void t.test('sticky and promoted resources start where they are now', (t) => {
  const cib = changeChild(cibOf(`node 1: haone\nnode 2: hatwo\n${crm}`), 'status', () =>
    newXmlElement('status', {}, [
      nodeState('1', 'haone', { mirror: 'start' }),
      nodeState('2', 'hatwo', { mirror: 'promote', files: 'start', web: 'start' }),
    ]),
  );
  const { placement, design } = planOf({ crm }, cib);
  t.same(Object.fromEntries(placement), { web: ['hatwo'], mirror: ['hatwo'], files: ['hatwo'] });
  const { world } = startSimulation(design, { seed: 1, level: 'memberships' });
  t.same(
    world.hosts.map(
      ({ daemon }) => daemon && readNodeMachine(daemon.node).cib.configuration.constraints.length,
    ),
    [4, 4],
    'no added constraint remains to cause a failback',
  );
  t.end();
});
