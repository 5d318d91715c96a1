/**
 * Tests that a second daemon with the same node ID is reported, but a few late datagrams from an earlier incarnation
 * are not.
 */
import t from 'tap';
import { instant, nodeId } from '@holdfast/base';
import { DuplicateNodeDetector } from '#src/duplicate-nodes.js';

function toldAfter(...times: readonly number[]): number {
  const told: string[] = [];
  const doubles = new DuplicateNodeDetector(({ text }) => told.push(text));
  for (const time of times) doubles.onRejectedDatagram(nodeId(2), instant(time));
  doubles.onRejectedDatagram(undefined, instant(99_999));
  return told.length;
}

const everySecond = (seconds: number): number[] =>
  Array.from({ length: seconds }, (_, index) => 1000 * index);

void t.test('two daemons with the same node ID are reported once', (t) => {
  t.equal(toldAfter(...everySecond(9)), 0, 'late datagrams');
  t.equal(toldAfter(0, 60_000, 120_000), 0, 'occasional datagrams');
  t.equal(toldAfter(...everySecond(60)), 1);
  t.end();
});
