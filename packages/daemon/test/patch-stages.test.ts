/** Tests which resources a patch moves together. */
import { epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import type { ClusterFacts } from '#src/patch/protocol.js';
import { connectedResources, nextStage } from '#src/patch/stages.js';

const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;

/** Each letter is a top-level resource. The group `g` has the member `member`. */
function stagesOf(letters: string, constraints = ''): readonly string[] {
  const ids = letters.split('');
  const resources = ids.map((id) =>
    id === 'g' ? `<group id="g">${primitive('member')}</group>` : primitive(id),
  );
  const read = readCib(`<cib><configuration><crm_config/><nodes/>
    <resources>${resources.join('')}</resources><constraints>${constraints}</constraints>
    </configuration><status/></cib>`);
  if (!read.ok) throw new Error(JSON.stringify(read.fault));
  const roles = ids.map((resource) => ({ resource, task: 'start' as const }));
  const connected = connectedResources(readClusterStatus(read.value.cib, epochMs(0)));
  const facts = { self: { roles }, connected } as unknown as ClusterFacts;
  const stages = [nextStage(facts, [])];
  while (stages.flat().length < roles.length && stages.length < 20)
    stages.push(nextStage(facts, stages.flat()));
  return stages.map((stage) => stage.map(({ resource }) => resource).join(''));
}

void t.test('resources that a constraint connects move together', (t) => {
  t.same(stagesOf('abc', '<rsc_location id="l" rsc="a" node="n" score="1"/>'), ['a', 'b', 'c']);
  const pairs = `<rsc_colocation id="x" rsc="a" with-rsc="d" score="50"/>
    <rsc_order id="y" first="member" then="c" kind="Optional"/>
    <rsc_order id="z" first="c" then="d"/>`;
  t.same(stagesOf('abcdg', pairs), ['acdg', 'b'], 'indirectly, and through a member of a group');
  const set = `<rsc_order id="s"><resource_set id="t">
    <resource_ref id="a"/><resource_ref id="c"/></resource_set></rsc_order>`;
  t.same(stagesOf('abc', set), ['ac', 'b']);
  t.end();
});

void t.test('many services move in at most five stages', (t) => {
  t.same(stagesOf('hijklmnopqrstu'), ['hij', 'klm', 'nop', 'qrs', 'tu']);
  t.end();
});
