/** The constraint that DRBD's fence-peer handler adds protects data, so an explanation must not advise its removal. */
import { colocation, has, proveAnswers } from './support/answered.js';
import { meta, primitive, RUNS, STOPPED } from './support/cluster.js';

const ID = 'drbd-fence-by-handler-r0-disks';
const CAUSE = `constraint ${ID}, which DRBD added because the copy may be outdated (see crm volume status)`;
const resources = `<clone id="disks">${meta('disks', { promotable: 'true' })}${primitive('disk')}</clone>${primitive('web')}`;
const constraints = `${colocation('web', 'disks', 'score="INFINITY" with-rsc-role="Promoted"')}
  <rsc_location id="${ID}" rsc="disks">
    <rule id="rule" role="Promoted" score="-INFINITY">
      <expression id="expression" attribute="#uname" operation="ne" value="haone"/>
    </rule>
  </rsc_location>`;
const hatwo = has({ disk: RUNS, web: STOPPED }, { 'master-disk': '10' });
const haone = has({ disk: RUNS, web: RUNS }, { 'master-disk': '10' });

proveAnswers([
  {
    why: 'a handler with another ID prefix is recognized',
    about: 'disks',
    shape: {
      resources,
      constraints: constraints.replace(ID, 'own-r0-disks').replace('"rule"', '"own-r0-rule-disks"'),
      nodes: { hatwo },
    },
    answer: [
      'disks runs on hatwo',
      `  not promoted on hatwo: ${CAUSE.replace(ID, 'own-r0-disks')}`,
    ],
  },
  {
    why: 'no command deletes a rule that reads a data record',
    about: 'web',
    shape: {
      resources: primitive('web'),
      constraints: `<rsc_location id="current" rsc="web"><rule id="rule" score="-INFINITY">
        <expression id="expression" attribute="db-data-status" operation="eq" value="DISCONNECT"/>
      </rule></rsc_location>`,
      nodes: { hatwo: has({ web: STOPPED }, { 'db-data-status': 'DISCONNECT' }) },
    },
    answer: ['web is stopped', '  it cannot run: constraint current'],
  },
  {
    why: 'the outdated copy is alone, and no command is suggested',
    about: 'web',
    shape: { resources, constraints, nodes: { hatwo } },
    answer: [
      'web is stopped',
      `  it cannot run: colocation web-with-disks with disks, which is not promoted on any node; ${CAUSE}`,
    ],
  },
  {
    why: 'the volume itself has the same explanation',
    about: 'disks',
    shape: { resources, constraints, nodes: { hatwo } },
    answer: ['disks runs on hatwo', `  not promoted on hatwo: ${CAUSE}`],
  },
  {
    why: 'no command is suggested that moves the service to the outdated copy',
    about: 'web',
    shape: { resources, constraints, nodes: { haone, hatwo } },
    answer: [
      'web runs on haone',
      '  not on hatwo: colocation web-with-disks with disks, which is promoted on haone',
    ],
  },
]);
