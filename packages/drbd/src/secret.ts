/** Keeps the secret of a replication link out of texts that are printed or stored. */

/** DRBD rejects this text, so a file that was copied from a plan cannot end up with a publicly known secret. */
export const HIDDEN_DRBD_SECRET = 'shared-secret (not shown)';

const IN_FILE = /\bshared-secret(?:\s|#.*\n)*(?:"(?:[^"\\]|\\.)*"|(?<=\s)[^\s;"#]+(?=\s*[;#]))/g;
/** If drbdsetup fails, drbdadm prints its arguments. They are not quoted, and a secret may contain spaces. */
const IN_COMMAND = /--shared-secret=.*?(?=' terminated|' did not|$)/gm;

export function hideDrbdSecrets(text: string): string {
  return text.replace(IN_COMMAND, '…').replace(IN_FILE, HIDDEN_DRBD_SECRET);
}

export function hasDrbdSecret(text: string): boolean {
  return hideDrbdSecrets(text) !== text;
}
