/** Tests when the constraint of an "until done" move can be removed. */
import { epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import t from 'tap';
import { finishedManualMoves } from '#src/finished-moves.js';

const NOW = epochMs(Date.UTC(2026, 10, 25));

const NO_PARAMETERS = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';

function finished(more: {
  readonly on: string;
  readonly stickiness: number;
  readonly move: string;
  readonly isMaintained?: boolean;
}) {
  const state = (id: number, name: string): string => {
    const rc = name === more.on ? 0 : 7;
    const task = name === more.on ? 'start' : 'monitor';
    const op = `<lrm_rsc_op id="web_last_0" operation_key="web_${task}_0" operation="${task}" call-id="5" rc-code="${rc}" op-status="0" interval="0" transition-key="1:1:${rc}:a" transition-magic="0:${rc};1:1:${rc}:a" op-digest="${NO_PARAMETERS}"/>`;
    return `<node_state id="${id}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${id}"><lrm_resources><lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">${op}</lrm_resource></lrm_resources></lrm></node_state>`;
  };
  const xml = `<cib validate-with="none" have-quorum="1" dc-uuid="1"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/><nvpair id="o2" name="maintenance-mode" value="${more.isMaintained === true}"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="m1" name="resource-stickiness" value="${more.stickiness}"/></meta_attributes></primitive></resources>
<constraints><rsc_location id="home" rsc="web" node="node1" score="50"/>${more.move}</constraints>
</configuration><status>${state(1, 'node1')}${state(2, 'node2')}</status></cib>`;
  const read = readCib(xml);
  if (!read.ok) throw new Error(JSON.stringify(read.fault));
  return finishedManualMoves(read.value.cib, NOW);
}

const MOVE = (note: string): string =>
  `<rsc_location id="cli-prefer-web" rsc="web" role="Started" node="node2" score="INFINITY"><!-- by root at 2026-11-24T23:00:00Z${note} --></rsc_location>`;
const UNTIL_DONE = MOVE(', until done');

void t.test(
  'the constraint is removed once the resource runs on the target and would stay without it',
  (t) => {
    t.same(finished({ on: 'node2', stickiness: 100, move: UNTIL_DONE }), ['cli-prefer-web']);
    t.same(
      finished({ on: 'node1', stickiness: 100, move: UNTIL_DONE }),
      [],
      'the resource has not moved yet',
    );
    t.same(
      finished({ on: 'node2', stickiness: 0, move: UNTIL_DONE }),
      [],
      'the resource would move back',
    );
    t.same(
      finished({ on: 'node2', stickiness: 100, move: MOVE('') }),
      [],
      'an ordinary move stays until it is cleared',
    );
    t.same(
      finished({ on: 'node2', stickiness: 0, move: UNTIL_DONE, isMaintained: true }),
      [],
      'the resource would move back after maintenance',
    );
    t.end();
  },
);
