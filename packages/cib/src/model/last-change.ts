/** Reads who last changed the configuration, for status output. */
import type { Cib } from '../read/read.ts';

export type LastCibChange = {
  /** The time as recorded in the CIB, or an empty string if there is none. */
  readonly time: string;
  readonly user: string;
  readonly client: string;
  readonly origin: string;
};

/**
 * Maximum displayed length of the client description, which can be a long command line. The history keeps the full
 * text.
 */
const CLIENT_LENGTH_MAX = 60;

export function lastCibChange({ attributes }: Pick<Cib, 'attributes'>): LastCibChange {
  const client = attributes['update-client'] ?? '';
  return {
    time: attributes['cib-last-written'] ?? '',
    user: attributes['update-user'] ?? '',
    client:
      client.length > CLIENT_LENGTH_MAX ? `${client.slice(0, CLIENT_LENGTH_MAX - 1)}…` : client,
    origin: attributes['update-origin'] ?? '',
  };
}
