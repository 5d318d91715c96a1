/** Returns the pause after a rejected login. It grows quickly, because devices lock out users after a few failures. */
export function deniedLoginRetryMs(consecutiveDenials: number): number {
  return Math.min(3_600_000, 60_000 * 5 ** (consecutiveDenials - 1));
}
