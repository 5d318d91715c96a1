/** The settings in which a volume differs from DRBD's defaults. Decision 0038 gives the reasons and the measurements. */

/** `value` is written to the file as it is. */
export type DrbdSetting = {
  readonly section: 'net' | 'disk' | 'handlers' | 'options';
  readonly option: string;
  readonly value: string;
};

/** The values of the options in `DRBD_TUNING` that a configuration sets. */
export type DrbdTuning = ReadonlyMap<string, string>;

/** DRBD's default `ping-timeout`, in tenths of a second. */
export const DRBD_DEFAULT_PING_TIMEOUT = 5;

/** The same sections and values are valid for DRBD 8.4 and 9. */
export const DRBD_TUNING: readonly DrbdSetting[] = [
  // A silent peer is given up after 1 s + 5 s. TCP's backoff can stretch an interruption of 3 s to nearly 6 s.
  { section: 'net', option: 'ping-int', value: '1' },
  { section: 'net', option: 'ping-timeout', value: '50' },
  // The default is `ping-timeout`. A peer with the default timers gives up each new connection before that has passed.
  { section: 'net', option: 'socket-check-timeout', value: String(DRBD_DEFAULT_PING_TIMEOUT) },
  { section: 'disk', option: 'c-min-rate', value: '20M' },
  { section: 'disk', option: 'c-fill-target', value: '1M' },
];

/** One of these without the other would drop a peer too soon or too late. */
const PING_OPTIONS = ['ping-int', 'ping-timeout'];

/**
 * Returns the settings to add to a resource's file. The administrator's choices are kept. That includes a value that
 * only the kernel has, which is added to the file because `drbdadm adjust` would reset it.
 */
export function findMissingDrbdTuning(
  configured: DrbdTuning,
  active: DrbdTuning = new Map(),
): readonly DrbdSetting[] {
  const hasOwnPing = PING_OPTIONS.some((option) => configured.has(option) || active.has(option));
  return DRBD_TUNING.filter(({ option }) => !configured.has(option)).flatMap((setting) => {
    const value = active.get(setting.option);
    if (value !== undefined) return { ...setting, value };
    return hasOwnPing && setting.section === 'net' ? [] : setting;
  });
}

export function formatDrbdSetting({ option, value }: DrbdSetting): string {
  return `${option} ${value};`;
}
