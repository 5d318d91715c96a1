/** Parses /proc/PID/stat; see proc(5). */

export type ProcessStat = {
  readonly name: string;
  /** The state of the first thread, such as `R`, `S`, `D` or `Z`. */
  readonly state: string;
  /** A process whose first thread has exited has the state `Z` even while its other threads are running. */
  readonly hasExited: boolean;
  readonly isKernelThread: boolean;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** The process group that may read from the controlling terminal, or -1 without one. */
  readonly foregroundGroup: number;
  readonly cpuTicks: number;
  /** The CPU time of the children that the process has waited for. */
  readonly childrenCpuTicks: number;
  /** Clock ticks since boot. Distinguishes the process from a later one with the same PID. */
  readonly startTime: string;
};

const KERNEL_THREAD_FLAG = 0x200000;

/** Returns undefined if the text is absent or empty, which means that the process no longer exists. */
export function parseProcessStat(text = ''): ProcessStat | undefined {
  // The name may itself contain spaces, newlines and parentheses.
  const nameEnd = text.lastIndexOf(')');
  if (nameEnd < 0) return undefined;
  const fields = text.slice(nameEnd + 2).split(' ');
  const numberAt = (index: number): number => Number(fields[index] ?? 0);
  const [state = 'X'] = fields;
  return {
    name: text.slice(text.indexOf('(') + 1, nameEnd),
    state,
    hasExited: state === 'X' || (state === 'Z' && numberAt(17) <= 1),
    isKernelThread: (numberAt(6) & KERNEL_THREAD_FLAG) !== 0,
    parent: numberAt(1),
    group: numberAt(2),
    session: numberAt(3),
    foregroundGroup: numberAt(5),
    cpuTicks: numberAt(11) + numberAt(12),
    childrenCpuTicks: numberAt(13) + numberAt(14),
    startTime: fields[19] ?? '',
  };
}
