/** The facts about copies of a service's files that the daemon shares with the shell. */

/** Backups are kept elsewhere, because a service would read a copy in its configuration directory. */
export const FILE_BACKUPS = '/var/backups/holdfast';

/** The most files and directories that the list of a resource may have. */
export const LISTED_FILES_MAX = 100_000;

/** Returns the path of the journal, which exists only while a copy is unfinished. */
export function copyJournalIn(backups: string): string {
  return `${backups}/.unfinished`;
}
