/** Converts the link settings in corosync.conf to the configuration of the link state machine. */
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { LinksSettings } from '@holdfast/links';

/** Size of the IPv4 and UDP headers. */
const PACKET_HEADER_BYTES = 28;

export function linksSettings({ nodes, totem }: CorosyncConf, self: ConfNode): LinksSettings {
  const packet = totem.mtu ?? totem.netMtu;
  return {
    peers: nodes.map(({ id }) => id).filter((id) => id !== self.id),
    links: totem.links,
    mode: totem.linkMode,
    datagramBytes: packet === undefined ? undefined : packet - PACKET_HEADER_BYTES,
    mtuIntervalMs: totem.mtuProbeIntervalMs,
  };
}
