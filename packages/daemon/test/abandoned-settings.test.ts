/** Tests when the temporary settings of a command count as abandoned. */
import { assert } from '@holdfast/base';
import { ownProcessIdentity } from '@holdfast/base/processes';
import {
  findTemporarySettings,
  formatXml,
  parseXml,
  type SettingOwner,
  settingOwnerComment,
  withoutTemporarySettings,
  type XmlElement,
} from '@holdfast/cib';
import t from 'tap';
import { findLoss } from '#src/members/abandoned-settings.js';

const identity = ownProcessIdentity();
assert(identity !== undefined, 'the host has /proc');
const OWNER: SettingOwner = { ...identity, node: 'ha--one' };

function cibWith(set: string): XmlElement {
  const parsed = parseXml(
    `<cib><configuration><resources><primitive id="web"><meta_attributes id="own"/>${set}</primitive></resources></configuration></cib>`,
  );
  assert(parsed.ok, 'the CIB is well formed');
  return parsed.value;
}

function held(owner: SettingOwner, name = 'target-role'): XmlElement {
  const comment = settingOwnerComment(owner);
  assert(comment.kind === 'comment', 'the owner is a comment');
  return cibWith(
    `<meta_attributes id="held"><!--${comment.text}--><nvpair id="p" name="${name}" value="x"/></meta_attributes>`,
  );
}

void t.test('a setting ends with its node, and a stop also with its process', (t) => {
  const lossOf = (cib: XmlElement, self = OWNER.node, members = [OWNER.node, 'hatwo']) =>
    findTemporarySettings(cib).map((each) => findLoss(each, { self, members }) ?? 'none');
  const exited = { ...OWNER, startTime: '1' };
  t.same(lossOf(held(OWNER)), ['none']);
  t.same(lossOf(held(OWNER), 'hatwo', ['hatwo']), ['node']);
  t.same(lossOf(held({ ...OWNER, bootId: 'abc' })), ['node'], 'the node has rebooted');
  t.same(lossOf(held(exited)), ['process']);
  t.same(lossOf(held(exited), 'hatwo'), ['none'], 'only its own node judges a process');
  t.same(lossOf(held({ ...exited, namespace: '1' })), ['none'], 'a command in a container');
  t.same(lossOf(held(exited, 'critical')), ['none']);
  t.end();
});

void t.test('only the temporary set is removed', (t) => {
  const cib = held(OWNER);
  t.equal(
    formatXml(withoutTemporarySettings(cib, findTemporarySettings(cib))),
    formatXml(cibWith('')),
  );
  t.end();
});
