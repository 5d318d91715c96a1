/** The external requirements of a configuration: host names that must resolve and a key that must exist. */
import { addressKind } from '../address.ts';
import type { CorosyncConf } from '../model.ts';

export type ConfExternalNeeds = {
  /** The distinct link addresses that are host names, each with the line of the first node that uses it. */
  readonly names: readonly { readonly name: string; readonly line: number }[];
  /**
   * The encryption key, or undefined if encryption is off. `inline` is true if the file contains the key. Otherwise
   * `path` is the key file, or undefined for the default location.
   */
  readonly key: { readonly inline: boolean; readonly path: string | undefined } | undefined;
};

/**
 * Returns the requirements that must be checked before a daemon starts with `conf`. The parser cannot check them
 * because it does no I/O.
 */
export function confExternalNeeds(conf: CorosyncConf): ConfExternalNeeds {
  const names = new Map<string, number>();
  for (const { addresses, line } of conf.nodes) {
    for (const address of addresses) {
      if (addressKind(address) === 'name' && !names.has(address)) names.set(address, line);
    }
  }
  const { sealed, keyFile, key } = conf.totem;
  return {
    names: [...names].map(([name, line]) => ({ name, line })),
    key: sealed ? { inline: key !== undefined && keyFile === undefined, path: keyFile } : undefined,
  };
}
