/** Keeps the secret of a replication link out of texts that are printed or stored. */
import { DRBD_SECRET_SETTING } from '@holdfast/base';

/** DRBD rejects this text, so a file that was copied from a plan cannot end up with a publicly known secret. */
export const HIDDEN_DRBD_SECRET = 'shared-secret (not shown)';

/** If drbdsetup fails, drbdadm prints its arguments. They are not quoted, and a secret may contain spaces. */
const IN_COMMAND = /--shared-secret=.*?(?=' terminated|' did not|$)/gm;

export function hideDrbdSecrets(text: string): string {
  return text.replace(IN_COMMAND, '…').replace(DRBD_SECRET_SETTING, HIDDEN_DRBD_SECRET);
}

export function hasDrbdSecret(text: string): boolean {
  return hideDrbdSecrets(text) !== text;
}
