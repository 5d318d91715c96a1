/**
 * Applies random operations to random CIBs and compares the results with an installed `cibadmin`. Intentional
 * differences are listed here; they were determined against Pacemaker 2.1.5.
 */
import * as fc from 'fast-check';
import t from 'tap';
import { missing } from '@holdfast/base/test/needs.js';
import {
  changeCib,
  type CibOperation,
  type CibOperationFault,
  formatXml,
  type XmlElement,
} from '@holdfast/cib';
import { changedByPeer } from './support/cibadmin.js';
import { drawnCib, drawnOperation } from './support/drawn-cibs.js';

const skip = missing({ packages: ['pacemaker-cli-utils'] });
const RUNS = 150;

const CODES: Readonly<Record<CibOperationFault['kind'], number>> = {
  'not-an-xpath': 105,
  'unknown-section': 105,
  'no-such-object': 105,
  'object-exists': 108,
  'no-data': 70,
  'not-the-whole-cib': 70,
  'older-version': 103,
  'newer-version': 1,
  'patch-does-not-fit': 1,
  'not-a-patch': 1,
};

type Outcome = { readonly cib: XmlElement; readonly code: number | null };

function changedByUs(cib: XmlElement, operation: CibOperation): Outcome {
  const changed = changeCib(cib, [operation]);
  return changed.ok ? { cib: changed.value, code: 0 } : { cib, code: CODES[changed.fault.kind] };
}

/** Describes an intentional difference, or returns undefined if the results must match. */
function meantDifference(
  operation: CibOperation,
  ours: Outcome,
  theirs: Outcome,
): string | undefined {
  if (theirs.code === null) return 'the reference crashed';
  if (!('scope' in operation)) return undefined;
  const { scope, kind } = operation;
  if (kind === 'create' && scope.kind === 'section' && scope.name === 'alerts') {
    return theirs.code === 70 && ours.code === 0 ? 'a missing section is made' : undefined;
  }
  const isReplaced = kind === 'replace' && scope.kind === 'xpath';
  return isReplaced && ours.code === 0 && lines(ours) === lines(theirs)
    ? 'what replaces another stands in its place, not last'
    : undefined;
}

const content = ({ cib }: Outcome): string => formatXml({ ...cib, attributes: {} });
const version = ({ cib }: Outcome): string => JSON.stringify(cib.attributes);
const lines = (outcome: Outcome): string => content(outcome).split('\n').sort().join('\n');

void t.test('operations give the same results as cibadmin', { skip }, async (t) => {
  const versions = { same: 0, uncounted: 0 };
  const meant = new Set<string>();
  for (const [cib, operation] of await fc.sample(fc.tuple(drawnCib, drawnOperation), {
    numRuns: RUNS,
  })) {
    const ours = changedByUs(cib, operation);
    const theirs = changedByPeer(cib, operation);
    const difference = meantDifference(operation, ours, theirs);
    if (difference !== undefined) {
      meant.add(difference);
      continue;
    }
    const question = `${JSON.stringify(operation)}\n${formatXml(cib)}`;
    if (!t.same([ours.code, content(ours)], [theirs.code, content(theirs)], question)) break;
    // For many additions, the reference does not increment the version, or increments only a less significant field
    // (C8.2.3).
    if (version(ours) === version(theirs)) versions.same += 1;
    else versions.uncounted += 1;
  }
  t.comment([...meant].join('; '), versions);
  t.ok(versions.same > 3 * versions.uncounted, JSON.stringify(versions));
});
