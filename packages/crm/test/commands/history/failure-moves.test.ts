import { emptyCib } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import { loadConfiguration } from '@holdfast/crm-language/test/support/configuration-lines.js';
import t from 'tap';
import { findFailureMoves } from '#src/commands/history/failure-moves.js';

const CONFIGURATION = `primitive web Dummy
primitive db Stateful
clone db-clone db meta promotable=true
primitive ping Dummy
clone pings ping`;
const cluster = readClusterFromXml(loadConfiguration(emptyCib(), CONFIGURATION), 0);

// Each step is a task and its node. An exclamation mark means that it has failed.
for (const [resource, steps, expected] of [
  ['web', 'monitor a !, stop a, start a, monitor a !, stop a, start b', 'a b 2'],
  ['web', 'start a !, stop a, start b, stop b, start a', 'a b 1'],
  ['web', 'monitor a !, stop a, start a, stop a, start b', ''],
  ['web', 'monitor a !, monitor a, stop a, start b', ''],
  ['web', 'stop a !, node-lost a, start b', ''],
  ['db', 'monitor a !, demote a, stop a, start a, monitor a, promote b', 'a b 1'],
  ['db', 'monitor b !, stop b, demote a, promote a', ''],
  ['ping', 'monitor a !, stop a, start b', ''],
  ['hidden', 'monitor a !, stop a, start b', ''],
] as const) {
  const events = steps.split(', ').map((text, atMs) => {
    const [task = '', node = '', mark] = text.split(' ');
    const line = { atMs, node: 'b', severity: 'info', text };
    if (task === 'node-lost') return { ...line, event: task, fields: { node } };
    const operation = { resource, task, intervalMs: task === 'monitor' ? 1000 : 0, rc: 0 };
    return { ...line, event: mark === '!' ? 'op-failed' : 'op-done', fields: { node, operation } };
  });
  const moves = findFailureMoves(events, cluster).map(
    ({ lastFailure, arrival, failures }) =>
      `${lastFailure.node} ${arrival.node} ${failures.length}`,
  );
  t.equal(moves.join(), expected, `${resource}: ${steps}`);
}
