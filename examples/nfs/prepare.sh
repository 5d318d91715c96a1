#!/bin/sh
# Run once on each node. Only the cluster may start the NFS server, so it must not start at boot.
set -eu
systemctl disable --now nfs-server
systemctl stop nfsdcld
mkdir -p /etc/nfs.conf.d /srv/files
# Serve only NFSv4, which needs one port and no other daemons. Shorten the grace period (default: 90 seconds), during
# which a newly started server accepts no writes while clients reclaim their open files and locks.
printf '[nfsd]\nvers3=n\ngrace-time=15\nlease-time=15\n' >/etc/nfs.conf.d/cluster.conf
# Keep the list of clients on the disk, so that they can reclaim their open files and locks from the other node.
printf '[nfsdcld]\nstoragedir=/srv/files/.nfsdcld\n' >>/etc/nfs.conf.d/cluster.conf
# Use the same fsid on both nodes, so that the file handles of clients remain valid after a failover.
echo '/srv/files 10.78.0.0/24(rw,sync,no_subtree_check,no_root_squash,insecure,fsid=1)' >/etc/exports
