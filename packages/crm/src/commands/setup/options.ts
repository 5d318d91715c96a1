/** The options that several recipes have. */
import { JSON_OPTION } from '../../core/level.ts';
import { IMAGE_DIRECTORY } from '../../workloads/guest/image-directory.ts';

export const ADDRESS_OPTION = {
  name: '--address',
  value: { name: 'ADDRESS', kind: 'text' },
  isRepeated: true,
  help: 'unused IP address that clients will connect to; several move together',
} as const;

export const DISK_OPTION = {
  name: '--disk',
  value: { name: 'DISK', kind: 'text' },
  isRepeated: true,
  help: 'block device to replicate; use NODE=DISK for each node if the paths differ',
} as const;

export const REPLICATION_NETWORK_OPTION = {
  name: '--replication-network',
  value: { name: 'CIDR', kind: 'text' },
  help: 'subnet for replication, or NODE=ADDRESS,NODE=ADDRESS',
} as const;

export const SHARED_FILES_OPTION = {
  name: '--shared-files',
  value: { name: 'PATH', kind: 'text' },
  isRepeated: true,
  help: 'further file or directory that must be equal on both nodes, such as a certificate; default: none',
} as const;

export const EXPORT_OPTION = {
  name: '--to',
  value: { name: 'DIR', kind: 'directory' },
  help: `directory for the disks of a guest that leaves the cluster (default: ${IMAGE_DIRECTORY})`,
} as const;

export const PLAN_OPTIONS = [
  {
    name: '--overwrite',
    value: { name: 'CONTENT', kind: 'text' },
    isRepeated: true,
    help: 'confirm that existing data may be replaced; the plan prints the value',
  },
  { name: '--yes', help: 'apply the plan without a prompt; does not replace --overwrite' },
  { name: '--dry-run', help: 'check the nodes and print the plan, but change nothing' },
] as const;

export const RECIPE_OPTIONS = [
  ...PLAN_OPTIONS,
  JSON_OPTION,
  { name: '--undo', help: 'roll back an interrupted or failed setup' },
] as const;

export const UPDATE_OPTION = {
  name: '--update',
  help: "change an existing setup to match the given options, and give it this release's defaults",
} as const;

export const PROCEDURE =
  'The command prompts for any missing setting, checks both nodes over SSH, and prints its plan before it changes anything. To resume an interrupted setup, run the command again on either node. If the setup is finished, the command fails if the given options differ from it, and otherwise restores what the hosts lack.';
