/** Interactive prompts, which are available only if there is a terminal. Aborting `signal` cancels a prompt. */
export type SshQuestions = {
  readonly confirm: (question: string, signal?: AbortSignal) => Promise<boolean>;
  /** Prompts without echoing the input. Returns undefined if the user cancels. */
  readonly secret: (prompt: string, signal?: AbortSignal) => Promise<string | undefined>;
};
