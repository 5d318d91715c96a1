/** The `drbdadm` and `drbdsetup` commands that the simulation supports. */

export const DRBDADM_COMMANDS = [
  ...['dump', 'get-gi', 'role', 'cstate', 'dstate', 'create-md', 'up', 'adjust', 'down'],
  ...['primary', 'secondary', 'connect', 'disconnect', 'outdate', 'resume-io'],
  ...['attach', 'detach', 'verify', 'net-options'],
] as const;
export const DRBDSETUP_COMMANDS = [
  ...['status', 'show', 'secondary', 'down', 'resume-io', 'detach', 'disconnect'],
] as const;

export type Command = {
  readonly kind: (typeof DRBDADM_COMMANDS)[number] | (typeof DRBDSETUP_COMMANDS)[number];
  readonly program: string;
  /** True if the only option that the command accepts is enabled, such as `--force` or `--allow-two-primaries`. */
  readonly hasOption: boolean;
};
