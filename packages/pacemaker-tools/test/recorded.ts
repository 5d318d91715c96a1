/** The two-node cluster on which Pacemaker's commands were recorded (C12). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';

/** Returns the recorded CIB, in which `r1` runs on node1 and the clone `sc` is promoted there. */
export function recordedCib(): string {
  const read = (name: string): string => readFileSync(join(GOLDEN, 'runtime', name), 'utf8');
  const nodes = '<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>';
  const configuration = read('config.xml').replace('<nodes/>', nodes);
  const status = read('status-after-start.xml');
  return `<cib have-quorum="1" dc-uuid="2">${configuration}${status}</cib>`;
}

export function recordedOutput(name: string): string {
  return readFileSync(join(GOLDEN, 'runtime', name), 'utf8');
}
