/** Corosync 2 encrypts unless the file disables that. Corosync 3 and Holdfast encrypt only if the file enables it. */
import { getConfValues } from './edit/edit.ts';

/**
 * Returns true if Corosync 2 would protect the ring of this file, although the file does not say so. Such a file is
 * ambiguous, and a key shows that the protection was intended. The parser cannot simply assume it, because the
 * members of a running cluster would then disagree during an upgrade.
 */
export function reliesOnImpliedEncryption(text: string): boolean {
  const valueOf = (key: string): string | undefined => {
    const values = getConfValues(text, `totem.${key}`);
    return values.ok ? values.value.at(-1) : undefined;
  };
  return (
    valueOf('transport') !== 'knet' &&
    valueOf('secauth') === undefined &&
    valueOf('crypto_hash') === undefined
  );
}
