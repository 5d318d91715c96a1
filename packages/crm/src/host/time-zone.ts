/** The time zone of this host, as a value of `cluster-time-zone`. */
import { wallClockNow } from '@holdfast/base';
import { hostTimeZone } from '@holdfast/cib';

export function localTimeZone(): string {
  return hostTimeZone(wallClockNow(), process.env['TZ']);
}
