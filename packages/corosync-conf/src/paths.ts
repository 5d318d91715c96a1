/** The standard locations of corosync.conf, relative to the root directory. */

export const HOLDFAST_CONF_PATH = 'etc/holdfast/corosync.conf';

/** The file that Corosync, Pacemaker and their clients read. */
export const COROSYNC_CONF_PATH = 'etc/corosync/corosync.conf';

/** The first of these files that exists is the node's configuration. */
export const COROSYNC_CONF_PLACES: readonly string[] = [HOLDFAST_CONF_PATH, COROSYNC_CONF_PATH];
