/** The facts about `crm cluster renumber` that the daemon shares with the shell. */

/** The daemon does not start while this file exists. Its first line holds the command's arguments. */
export const RENUMBER_MARKER_PATH = 'var/lib/holdfast/renumbering';

export const RENUMBER_ADVICE =
  'if the addresses were changed on purpose, run crm cluster renumber OLD=NEW';
