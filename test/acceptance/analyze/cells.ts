/** The designs and failures for which the prediction of `crm analyze` is compared with real daemons. */
import { BMC_USER, DEVICE_HOST, DEVICE_PORTS, type LabDesign } from './lab-pair.ts';

export type Cell = LabDesign & {
  readonly name: string;
  /** The ID of the row in the analysis. */
  readonly row: 'hang:haone' | 'power:haone' | 'power:hatwo' | 'link:0' | 'crash:web';
};

const COMMON = `location web-on-haone web 10: haone
rsc_defaults resource-stickiness=100
property stonith-timeout=8s
`;

function pdu(name: 'pdu-a' | 'pdu-b', more = ''): string {
  return `primitive ${name} stonith:fence-pdu params ip=${DEVICE_HOST} ipport=${DEVICE_PORTS[name]} community=private pcmk_host_map="haone:1;hatwo:2" ${more}\n`;
}

const BMCS = (['haone', 'hatwo'] as const)
  .map(
    (node) =>
      `primitive bmc-${node} stonith:fence-ipmi params ip=${DEVICE_HOST} ipport=${DEVICE_PORTS[`bmc-${node}`]} username=${BMC_USER.name} password=${BMC_USER.password} pcmk_host_list=${node}\n`,
  )
  .join('');

const STRAIGHT = ['haone', 'hatwo'];
const PAIR = { quorum: 'two_node: 1', outlets: { 'pdu-a': STRAIGHT } };
const WITH_PDU = { ...PAIR, crm: COMMON + pdu('pdu-a', 'pcmk_delay_base=haone:5s') };
const ARBITRATOR = `wait_for_all: 1\ndevice {\nmodel: net\nvotes: 1\nnet {\nhost: ${DEVICE_HOST}\nalgorithm: ffsplit\ntls: off\ntie_breaker: highest\n}\n}`;

export const CELLS: readonly Cell[] = [
  { ...WITH_PDU, name: 'a PDU with a delay', row: 'hang:haone' },
  { ...WITH_PDU, name: 'a PDU with a delay', row: 'link:0' },
  { ...WITH_PDU, name: 'a PDU with a delay', row: 'crash:web' },
  { ...WITH_PDU, name: 'no two_node', row: 'power:hatwo', quorum: '' },
  {
    ...WITH_PDU,
    name: 'crossed plugs',
    row: 'hang:haone',
    outlets: { 'pdu-a': ['hatwo', 'haone'] },
  },
  { ...PAIR, name: 'only BMCs', row: 'power:haone', crm: COMMON + BMCS },
  {
    ...PAIR,
    name: 'BMCs, then a PDU',
    row: 'power:haone',
    crm: `${COMMON}${BMCS}${pdu('pdu-a')}fencing_topology haone: bmc-haone pdu-a hatwo: bmc-hatwo pdu-a`,
  },
  {
    ...WITH_PDU,
    name: 'one of two supplies is switched',
    row: 'hang:haone',
    outlets: { 'pdu-a': STRAIGHT, 'pdu-b': STRAIGHT },
  },
  {
    ...PAIR,
    name: 'no fencing, quorum ignored',
    row: 'link:0',
    crm: `${COMMON}property stonith-enabled=false no-quorum-policy=ignore`,
  },
  {
    ...PAIR,
    name: 'an arbitrator that prefers hatwo',
    row: 'link:0',
    quorum: ARBITRATOR,
    crm: COMMON + pdu('pdu-a'),
  },
];
