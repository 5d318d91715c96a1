/** Tests that a long chain of colocations needs no deep recursion, by scheduling it in a thread with a small stack. */
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import t from 'tap';
import { decide, primitive } from './support/cluster.js';

const LENGTH = 1500;
const STACK_MB = 0.5;

function startsInChain(): number {
  const ids = Array.from({ length: LENGTH }, (_, index) => `r${index}`);
  const links = ids.map((id, index) =>
    index === 0
      ? ''
      : `<rsc_colocation id="c${index}" rsc="${id}" with-rsc="r${index - 1}" score="INFINITY"/>`,
  );
  const { graph } = decide({
    properties: { 'stonith-enabled': 'false' },
    resources: ids.map((id) => primitive(id)).join(''),
    constraints: links.join(''),
    nodes: { haone: { is: 'online' } },
  });
  return graph.actions.filter((each) => each.kind === 'resource' && each.task === 'start').length;
}

if (isMainThread) {
  void t.test('every resource of a long chain is started', async (t) => {
    const resourceLimits = { stackSizeMb: STACK_MB };
    const worker = new Worker(new URL(import.meta.url), { resourceLimits });
    const count = await new Promise((resolve, reject) => {
      worker.once('error', reject);
      // The test library in the worker thread also posts messages.
      worker.on('message', (said) => {
        if (typeof said === 'number') resolve(said);
      });
    });
    t.equal(count, LENGTH);
  });
} else {
  parentPort?.postMessage(startsInChain());
}
