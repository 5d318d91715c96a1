/** The DRBD process of one lab machine. Its argument is the node's root directory. */
import { DrbdNode } from './node.ts';

new DrbdNode(process.argv[2] ?? '');
