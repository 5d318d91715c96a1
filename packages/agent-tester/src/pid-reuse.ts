/**
 * Starts a process with a given PID, to simulate an unrelated process reusing the PID from a stale PID file after a
 * reboot.
 */
import { spawn } from 'node:child_process';

/**
 * Perl script that calls clone3 with `set_tid`, which Node.js cannot do. Setting `ns_last_pid` instead would give the
 * PID to whichever program forks first, and an agent that trusts its PID file would kill that program. The child
 * exits when its stdin closes.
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

/**
 * Starts an idle process with the given PID. Returns undefined if the PID is in use or cannot be chosen, which
 * requires root and Perl.
 */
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
    // A process that failed to spawn may have no pipes.
    if (parent.pid === undefined) return;
    parent.stdout.once('data', () => {
      resolve({ end: () => parent.stdin.destroy() });
    });
  });
}
