/** The grammar of names in the configuration, and the file names that are derived from them. */
import { md5 } from '../data/digest.ts';

/** Unicode has reclassified a few characters since XML 1.0 listed them as letters or extenders. */
const ID = /^[\p{L}\p{Nl}_\u212e][\p{L}\p{N}\p{M}_.\u00b7\u0387\u06dd\u06de\u212e-]*$/u;

/** The grammar of `isConfigurationId`, for error messages. */
export const CONFIGURATION_ID_RULE =
  'begin with a letter or "_", and use only letters, digits, "_", "-" and "."';

/**
 * Returns whether the text may be the ID of a configuration object. This includes every XML name without a colon, which
 * is what Pacemaker's schema requires. The colon is reserved for clone instances, as in `db:1`.
 */
export function isConfigurationId(text: string): boolean {
  return ID.test(text);
}

/** Returns whether the text may be the name of an XML element or attribute. */
export function isXmlName(text: string): boolean {
  return ID.test(text) || ID.test(text.replaceAll(':', '_'));
}

/** Returns whether the text may name the resource or the parameter of a secret. It cannot leave its directory. */
export function isSecretFileName(text: string): boolean {
  return /^[^.-]/.test(text) && isXmlName(`_${text}`);
}

const FILE_NAME_BYTES_MAX = 255;
/** Allows for a prefix, an instance number and extensions. */
const RESERVED_BYTES = 35;
const READABLE_LENGTH = 64;

const encoder = new TextEncoder();

/**
 * Returns the text that stands for a resource in file names. This is the ID itself, unless it is too long or would
 * refer to another directory. Such an ID is abbreviated and made unique by its digest. An instance number is kept.
 *
 * If `around` is given, it is the rest of the file name, and the ID is kept whenever the whole name fits. Use this for
 * a file that an earlier version may have created under the full ID.
 */
export function resourceFileName(resource: string, around?: string): string {
  const id = resource.replace(/:\d{1,7}$/, '');
  const bytes =
    around === undefined
      ? encoder.encode(id).length + RESERVED_BYTES
      : encoder.encode(resource + around).length;
  if (!/^\.\.?$|[/\n]/.test(id) && bytes <= FILE_NAME_BYTES_MAX) return resource;
  const readable = id.slice(0, READABLE_LENGTH).replaceAll(/[^\w-]/g, '_');
  return `${readable}+${md5(id)}${resource.slice(id.length)}`;
}
