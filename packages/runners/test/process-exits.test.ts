/** Tests the detection of process exits, with the watcher program and with each fallback. */
import { spawn } from 'node:child_process';
import type { Note } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { ProcessExits } from '#src/exits/process-exits.js';
import { identifyProcess, type ProcessId } from '#src/process/process-tree.js';

const REFUSE_ALL = 'while read -r word id; do [ "$word" != watch ] || echo "refused $id"; done';

const CASES: readonly (readonly [why: string, command: string[] | undefined])[] = [
  ['with the watcher', undefined],
  ['without Perl', ['/not/there']],
  ['without pidfds', ['/bin/sh', '-c', REFUSE_ALL]],
  ['after the watcher has exited', ['/bin/sh', '-c', 'read -r line']],
];

function idOf(pid: number | undefined): ProcessId {
  const id = identifyProcess(pid ?? 0);
  if (id === undefined) throw new Error(`process ${pid ?? '?'} is not running`);
  return id;
}

for (const [why, command] of CASES) {
  void t.test(`each exit is reported once ${why}`, async (t) => {
    const notes: Note[] = [];
    const exits = new ProcessExits((note) => notes.push(note), command);
    const child = spawn('sleep', ['60']);
    t.teardown(() => {
      child.kill('SIGKILL');
      exits.close();
    });
    const reported: string[] = [];
    const watch = (name: string, id: ProcessId): (() => void) =>
      exits.watch(id, () => reported.push(name));
    watch('canceled', idOf(child.pid))();
    watch('first', idOf(child.pid));
    watch('also canceled', idOf(child.pid))();
    watch('second', idOf(child.pid));
    watch('running', idOf(process.pid));
    watch('reused PID', { pid: process.pid, startTime: '1' });
    await eventually('the reused PID is reported', () => reported.length > 0);
    t.same(reported, ['reused PID']);
    child.kill('SIGKILL');
    await eventually('the exit is reported', () => reported.length > 1);
    t.same(reported, ['reused PID', 'first', 'second']);
    // The watcher's own notice depends on the kernel of the host.
    if (command !== undefined)
      t.same(
        notes.map(({ event }) => event),
        ['process-watcher'],
      );
  });
}
