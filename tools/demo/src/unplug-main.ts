/** The `unplug` command of a cluster that `--keep` has left running. Its arguments are the lab's socket and a node. */
import { NODE_NAMES } from './paths.ts';
import { powerClient } from './power-client.ts';

const [control = '', name] = process.argv.slice(2);
const node = NODE_NAMES.find((each) => each === name);
if (node === undefined) {
  process.stderr.write(`usage: unplug ${NODE_NAMES.join('|')}\n`);
  process.exitCode = 64;
} else await powerClient(control).switch(node, 'off');
