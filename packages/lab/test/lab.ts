/** Computers for the lab, and the waiting that tests of real processes need. */

export const NODE = process.execPath;

/** A computer that leaves its process group, as real ones do: a child in a session of its own. */
export const COMPUTER: readonly string[] = [
  NODE,
  '-e',
  `require('node:child_process').spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'],
     { detached: true, stdio: 'ignore' }).unref();
   setInterval(() => {}, 1000);`,
];
