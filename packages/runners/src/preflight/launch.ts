/** The circumstances in which a command runs. */

export type Account = {
  readonly name: string;
  readonly uid: number;
  readonly gids: readonly number[];
};

export type Launch = {
  /** Undefined for root. */
  readonly account: Account | undefined;
  readonly hasCapabilities?: boolean;
  /** Set if the command is the service itself, or leads to it. */
  readonly isMain?: boolean;
  readonly directory: string;
  readonly env: Readonly<Record<string, string | undefined>>;
};
