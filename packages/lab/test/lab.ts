/** Simulated computers for lab tests that use real processes. */

export const NODE = process.execPath;

/**
 * A command that simulates a computer. Like a real node, it has a process outside its process group: a child in its
 * own session.
 */
export const COMPUTER: readonly string[] = [
  NODE,
  '-e',
  `require('node:child_process').spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'],
     { detached: true, stdio: 'ignore' }).unref();
   setInterval(() => {}, 1000);`,
];
