/** Parses and compares CIB versions, which have the form `admin_epoch.epoch.num_updates`. */
import { fail, ok, type Result } from '@holdfast/base';
import type { CibVersion } from './model.ts';
import type { XmlElement } from '../xml/xml.ts';

export type CibVersionFault = { readonly kind: 'not-a-version'; readonly text: string };

export function parseCibVersion(text: string): Result<CibVersion, CibVersionFault> {
  const match = /^(\d{1,10})\.(\d{1,10})(?:\.(\d{1,10}))?$/.exec(text);
  if (match === null) return fail({ kind: 'not-a-version', text });
  return ok({
    adminEpoch: Number(match[1]),
    epoch: Number(match[2]),
    numUpdates: Number(match[3] ?? '0'),
  });
}

export function formatCibVersion({ adminEpoch, epoch, numUpdates }: CibVersion): string {
  return `${adminEpoch}.${epoch}.${numUpdates}`;
}

/** Compares two versions. A negative result means that `a` is older. */
export function compareCibVersions(a: CibVersion, b: CibVersion): number {
  if (a.adminEpoch !== b.adminEpoch) return a.adminEpoch - b.adminEpoch;
  if (a.epoch !== b.epoch) return a.epoch - b.epoch;
  return a.numUpdates - b.numUpdates;
}

/**
 * Returns an error message if a change based on version `base` is stale, or undefined if it is not. Status updates do
 * not make a change stale.
 */
export function staleCibBase(current: CibVersion, base: string): string | undefined {
  const [adminEpoch, epoch] = base.split('.');
  return `${adminEpoch ?? ''}.${epoch ?? ''}` === `${current.adminEpoch}.${current.epoch}`
    ? undefined
    : `the configuration is now at version ${formatCibVersion(current)}, but the change is based on ${base}; reread the configuration and retry the change`;
}

/** Returns the version of a `<cib>` element. Missing or invalid components count as 0. */
export function readCibVersion(cib: XmlElement): CibVersion {
  const number = (name: string): number => {
    const value = Number(cib.attributes[name] ?? '0');
    return Number.isSafeInteger(value) && value >= 0 ? value : 0;
  };
  return {
    adminEpoch: number('admin_epoch'),
    epoch: number('epoch'),
    numUpdates: number('num_updates'),
  };
}
