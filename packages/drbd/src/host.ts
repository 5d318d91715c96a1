/** The command runner through which DRBD is queried. */

export type DrbdCommandEnd = {
  /** The exit code, or undefined if the command could not be started or was killed. */
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly failure?: string | undefined;
};

export type DrbdHost = {
  readonly run: (command: readonly string[]) => Promise<DrbdCommandEnd>;
};
