export type Progress = {
  /** Sets the text that follows "still", such as "compiling". */
  readonly setActivity: (text: string) => void;
  /** Postpones the next line, because the program has printed one of its own. */
  readonly noteOutput: () => void;
  readonly stop: () => Promise<void>;
};

/** Prints the current activity to stderr whenever the program has been silent for `silenceMs`. */
export function startProgress(activity: string, silenceMs?: number): Progress;
