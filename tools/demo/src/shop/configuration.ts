/** The cluster configuration of the shop: fencing, and the stack of volume, filesystem, address and till. */
import { pathToFileURL } from 'node:url';
import { shellLine } from '@holdfast/base';
import { type DemoNetwork, HOST_NUMBERS, SERVICE_PORT } from '../corosync-conf.ts';
import { DEVICE_LOGINS, deviceAddressOptions } from '../devices.ts';
import { VOLUME_DEVICE } from '../host/mounts.ts';
import { type DemoNodeName, PRELOAD_MAIN, TILL_MAIN } from '../paths.ts';

export const MOUNT_POINT = '/srv/shop';

type ShopOptions = {
  /** The delay before hatwo fences haone, so that haone survives a split. See `crm fence race`. */
  readonly fenceDelayMs: number;
  readonly usesFsync: boolean;
  readonly preferredNode: DemoNodeName;
};

/** Returns the fence devices for the first PDU, with an optional delay that protects haone. */
export function rackPduDevices(net: DemoNetwork, delayMs?: number): string[] {
  const pdu = `${deviceAddressOptions(net, 'rack-pdu')} community=${DEVICE_LOGINS.writeCommunity} power_timeout=1s discharge_time=1s`;
  const delay = delayMs === undefined ? '' : ` pcmk_delay_base=${delayMs / 1000}s`;
  return [
    `primitive fence-haone stonith:fence-pdu params pcmk_host_map="haone:1"${delay} ${pdu}`,
    `primitive fence-hatwo stonith:fence-pdu params pcmk_host_map="hatwo:2" ${pdu}`,
  ];
}

/** Returns the lines of a `crm configure` script. */
export function shopConfiguration(net: DemoNetwork, options: ShopOptions): string[] {
  const ip = `${net.prefix}.${HOST_NUMBERS.service}`;
  const command = shellLine(
    ...[process.execPath, '--import', pathToFileURL(PRELOAD_MAIN).href, TILL_MAIN],
    ...['--directory', MOUNT_POINT, '--listen', `${ip}:${SERVICE_PORT}`],
    ...(options.usesFsync ? [] : ['--no-fsync']),
  );
  return [
    'property stonith-enabled=true stonith-action=reboot stonith-timeout=20s',
    // A busy machine must not turn a slow operation into a failed one.
    'op_defaults timeout=120s',
    'rsc_defaults resource-stickiness=100',
    ...rackPduDevices(net, options.fenceDelayMs),
    'primitive disk ocf:holdfast:volume params drbd_resource=r0 op monitor interval=5s role=Promoted op monitor interval=2s role=Unpromoted',
    'clone disks disk meta promotable=true notify=true',
    `primitive files ocf:lab:filesystem params device=${VOLUME_DEVICE} directory=${MOUNT_POINT} op monitor interval=20s`,
    `primitive address ocf:lab:address params ip=${ip} op monitor interval=10s`,
    // Both nodes are on one host, so the standby sees the port of the running till.
    `primitive till ocf:holdfast:service params command="${command}" meta harmless-warnings=port-in-use op monitor interval=1s`,
    'group shop files address till',
    'colocation shop-with-disk inf: shop disks:Promoted',
    'order disk-before-shop Mandatory: disks:promote shop:start',
    `location disk-prefers-${options.preferredNode} disks role=Promoted 50: ${options.preferredNode}`,
  ];
}
