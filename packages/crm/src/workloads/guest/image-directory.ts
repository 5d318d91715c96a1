/** The default directory for the disks of a guest that leaves the cluster. */

export const IMAGE_DIRECTORY = '/var/lib/libvirt/images';
