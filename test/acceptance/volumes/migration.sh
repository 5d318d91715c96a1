#!/bin/sh
# Usage: migration.sh NET_SETTINGS DISK_SETTINGS
#
# Runs on each host. Installs the stand-in guest, and brings up a DRBD resource with the settings of the recipes.
set -eu
# The cluster recognizes a canceled migration only from agents of this provider.
install -D /srv/share/migration-guest.py /usr/lib/ocf/resource.d/holdfast/lab-guest
install -m 600 /dev/stdin /etc/drbd.d/guest.res <<END
resource guest {
  net { protocol C; cram-hmac-alg sha256; shared-secret "lab"; verify-alg sha256; $1 }
  disk { on-io-error detach; fencing resource-and-stonith; $2 }
  handlers {
    fence-peer "/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd/crm-fence-peer.sh";
    after-resync-target "/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd/crm-unfence-peer.sh";
  }
  device /dev/drbd0;
  disk /dev/mapper/disk0;
  meta-disk internal;
  on haone { address 10.78.0.1:7788; }
  on hatwo { address 10.78.0.2:7788; }
}
END
drbdadm create-md --force guest
drbdadm up guest
drbdadm wait-connect guest
sync
