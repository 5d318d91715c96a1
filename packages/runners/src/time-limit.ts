/** Waits for `work` for at most `limitMs`, and returns whether it has finished. */
export function isDoneWithin(work: Promise<unknown>, limitMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, limitMs, false);
    void work.then(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}
