# Install as /etc/drbd.d/r0.res on both nodes. Substitute your own disks and addresses.
# When the volume runs, crm volume secure r0 adds a generated secret and verify-alg.
resource r0 {
  # These settings are for DRBD 8.4, which is included in Debian's kernel. For DRBD 9, see docs/operate/volumes.md.
  net { ping-int 1; ping-timeout 50; socket-check-timeout 5; }
  disk { on-io-error detach; fencing resource-and-stonith; c-min-rate 20M; c-fill-target 1M; }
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
