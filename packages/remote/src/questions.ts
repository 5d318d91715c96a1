/** Interactive prompts, which are available only if there is a terminal. */
export type SshQuestions = {
  readonly confirm: (question: string) => Promise<boolean>;
  /** Prompts without echoing the input. Returns undefined if the user cancels. */
  readonly secret: (prompt: string) => Promise<string | undefined>;
};
