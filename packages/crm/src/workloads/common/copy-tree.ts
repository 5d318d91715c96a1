/** Copies directories for the steps of a plan. */
import { FUNCTION_LIBRARY_START } from './host-steps.ts';

/**
 * `copy_tree FROM TO [OPTION OF TAR]…` keeps owners, modes, times, links, holes, ACLs and extended attributes.
 *
 * It uses tar, because the cp of uutils gives empty directories and symbolic links to root, fails on sockets, and
 * follows links to the wrong place. sh has no pipefail, so failures are reported through another descriptor. The exit
 * code 1 only means that a file has changed, which the caller detects if it matters.
 */
export const COPY_TREE = String.raw`copy_tree() (
  from=$1 to=$2; shift 2
  transfer() { tar --file=- --numeric-owner --acls --xattrs --xattrs-include='*' --warning=none "$@"; }
  mkdir -p -- "$to" || exit
  failed=$({
    { cd -- "$from" && { transfer --create --format=posix --sparse "$@" . || [ $? = 1 ]; } || echo reading >&3; } |
      { cd -- "$to" && transfer --extract --same-permissions || echo writing; }
  } 3>&1)
  [ -z "$failed" ]
)`;

/** The first command of a step that calls `copy_tree`. */
export const COPY_FUNCTIONS = `${FUNCTION_LIBRARY_START}\n${COPY_TREE}`;
