# /etc/drbd.d/r0.res on both nodes. Put in the disks and addresses.
resource r0 {
  # For DRBD 8.4, which Debian's kernel has. For DRBD 9, see docs/operate/volumes.md.
  disk { fencing resource-and-stonith; }
  handlers {
    fence-peer "/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd/crm-fence-peer.sh";
    after-resync-target "/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd/crm-unfence-peer.sh";
  }
  on haone {
    device /dev/drbd0;
    disk /dev/lodrbd;
    address 192.0.2.1:7788;
    meta-disk internal;
  }
  on hatwo {
    device /dev/drbd0;
    disk /dev/lodrbd;
    address 192.0.2.2:7788;
    meta-disk internal;
  }
}
