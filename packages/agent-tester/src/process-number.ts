/** After a boot, a number from an old pid file may belong to any process. */
import { spawn } from 'node:child_process';

/**
 * clone3 with set_tid, which Node cannot call. Setting `ns_last_pid` instead would give the number to whichever
 * program forks first, and an agent that trusts its pid file would kill that one. The child ends with stdin.
 */
const CLONE = `
my $number = pack 'i', shift;
my $arguments = pack 'Q10', 0, 0, 0, 0, 17, 0, 0, 0, unpack('L!', pack 'P', $number), 1;
my $child = syscall 435, $arguments, length $arguments;
exit 1 if $child < 0;
exec 'cat' if $child == 0;
syswrite STDOUT, "started\\n";
wait;`;

export type NumberedProcess = { readonly end: () => void };

/** Starts one that only waits. Undefined: the number is taken, or cannot be chosen (it takes root and perl). */
export function startProcessNumbered(pid: number): Promise<NumberedProcess | undefined> {
  return new Promise((resolve) => {
    const parent = spawn('perl', ['-e', CLONE, String(pid)], {
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    for (const event of ['error', 'exit'])
      parent.on(event, () => {
        resolve(undefined);
      });
    // One that could not be started may have no pipes.
    if (parent.pid === undefined) return;
    parent.stdout.once('data', () => {
      resolve({ end: () => parent.stdin.destroy() });
    });
  });
}
