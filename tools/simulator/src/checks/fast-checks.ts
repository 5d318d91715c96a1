/**
 * Checks the result that each node publishes for the fast check of a hot standby, under any faults. `failing` needs a
 * timeout or two errors in a row, and the result follows the true state of the instance within seconds.
 */
import { FAST_CHECK_PREFIX, hotStandbys, isInstanceRunning, topAncestorOf } from '@holdfast/status';
import type { World } from '@holdfast/world';
import { trueResult } from './service-checks.ts';
import { REVIEW_GAP_MS, Stopwatch } from './stopwatch.ts';

/** Time for a review, for a confirmed attempt, and for the 3 s in which an instance counts as `returned`. */
const FOLLOW_MS = 5000;
/** The value that a node must publish, by the true result. */
const EXPECTED = { passed: 'passing', failed: 'failing' };

export function watchFastChecks(world: World): void {
  watchConfirmation(world);
  const stopwatch = new Stopwatch(world, REVIEW_GAP_MS);
  const decided = new Map<string, string | null>();
  let hasFalseAlarm = false;
  world.on('false-alarm', () => (hasFalseAlarm = true));
  world.on('fast-check-changed', ({ node, name, value }) => decided.set(`${node} ${name}`, value));
  // An attempt also shows the true state, which a short fault changes between two reviews.
  world.on('fast-check-answered', ({ node, resource, answer }) => {
    for (const real of Object.keys(EXPECTED))
      if (answer.result !== real) stopwatch.heldMs(`${node} ${resource} ${real}`, false);
  });
  world.on('checks-due', ({ node, situation: { cluster, self, services } }) => {
    for (const { clone } of hotStandbys(cluster)) {
      const service = services.findLast(({ resource }) => topAncestorOf(resource) === clone);
      if (service?.isLoopback !== true) continue;
      const key = `${node} ${FAST_CHECK_PREFIX}${clone.xmlId}`;
      const value = decided.get(key) ?? 'nothing';
      const isChecked =
        isInstanceRunning(clone, self) && !clone.isMaintenance && !self.isMaintenance;
      const result = trueResult(world, world.host(node), service.resource.xmlId);
      // After a false alarm, an attempt may hang for as long as one of the ordinary check.
      const limitMs = FOLLOW_MS + (hasFalseAlarm ? 2 * service.timeoutMs : 0);
      for (const [real, wanted] of Object.entries(EXPECTED)) {
        const isWrong = isChecked && result === real && ![wanted, 'suspended'].includes(value);
        if (stopwatch.heldMs(`${node} ${service.resource.xmlId} ${real}`, isWrong) > limitMs)
          world.report('wrong-fast-check', `${node} publishes ${value} instead of ${wanted}`);
      }
    }
  });
}

function watchConfirmation(world: World): void {
  /** The failed attempts of each node since its last pass. A timeout needs no confirmation, and counts twice. */
  const failures = new Map<string, number>();
  world.on('fast-check-answered', ({ node, answer: { result }, isTimeout }) => {
    if (result === 'passed') failures.delete(node);
    if (result === 'failed') failures.set(node, (failures.get(node) ?? 0) + (isTimeout ? 2 : 1));
  });
  world.on('fast-check-changed', ({ node, value }) => {
    if (value === 'failing' && (failures.get(node) ?? 0) < 2)
      world.report('wrong-fast-check', `${node} publishes failing without a confirmed failure`);
  });
}
