/** Compares diffs of random CIBs with those of an installed `crm_diff`. */
import * as fc from 'fast-check';
import t from 'tap';
import { missing } from '@holdfast/base/test/needs.js';
import { applyCibDiff, formatXml, withAttributes, writeCibDiff } from '@holdfast/cib';
import { changedByPeer, peerFile, runPeer } from './support/cibadmin.js';
import { drawnTidyCib } from './support/drawn-cibs.js';

const skip = missing({ packages: ['pacemaker-cli-utils'] });

void t.test('diffs match the output of crm_diff and can be applied', { skip }, async (t) => {
  for (const [before, drawn] of await fc.sample(fc.tuple(drawnTidyCib, drawnTidyCib), {
    numRuns: 40,
  })) {
    const after = withAttributes(drawn, { epoch: '6' });
    const diff = writeCibDiff(before, after, { withVersion: true });
    const theirs = runPeer('crm_diff', [
      ...['-o', peerFile('before.xml', before)],
      ...['-n', peerFile('after.xml', after)],
    ]);
    if (!t.same(diff === undefined ? '' : formatXml(diff), theirs.text, formatXml(before))) break;
    if (diff === undefined) continue;
    const applied = applyCibDiff(before, diff);
    t.ok(
      applied.ok && formatXml(applied.value) === formatXml(after),
      'applying the diff yields the new CIB',
    );
    const patched = changedByPeer(before, { kind: 'patch', diff });
    t.equal(patched.code, 0);
  }
});
