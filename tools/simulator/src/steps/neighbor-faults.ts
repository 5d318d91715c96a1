/** Faults that affect ARP between the nodes. The other network faults leave it intact, as a firewall would. */
import { GOOD_PATH, neighborPort } from '@holdfast/world';
import { AFTER_LOSS, drawDuration, type StepKind, type StepKinds } from './step-kind.ts';

function neighborFault(apply: StepKind['apply']): StepKind {
  return {
    weight: 8,
    causes: AFTER_LOSS,
    draw: drawDuration,
    suits: ({ hasNeighborProbes }) => hasNeighborProbes === true,
    apply,
  };
}

export const NEIGHBOR_FAULTS: StepKinds = {
  /** Drops ARP from the step's node to its peer. The value is the loss in thousandths; by default, all is lost. */
  'drop-arp': neighborFault(({ world, host, peer, step: { forMs = 0, value }, afterward }) => {
    const [from, to] = [neighborPort(host.name), neighborPort(peer.name)];
    world.log(
      'network',
      `drops ${value ?? 1000} in 1000 ARP packets from ${host.name} to ${peer.name} for ${forMs} ms`,
    );
    world.network.setQuality(from, to, { ...GOOD_PATH, lossPerMille: Number(value ?? 1000) });
    afterward(() => {
      world.network.setQuality(from, to, GOOD_PATH);
    });
  }),
  /** The node is disconnected from every network. */
  'pull-cables': neighborFault(({ world, host, step: { forMs = 0 } }) => {
    host.log(`is disconnected from every network for ${forMs} ms`);
    const peers = world.hosts.filter((each) => each !== host).map(({ name }) => name);
    const devices = world.hardware.wiring.plugs.map(({ controller }) => controller);
    world.network.partition([[host.name], [...peers, ...devices]], forMs);
    world.network.partition([[neighborPort(host.name)], peers.map(neighborPort)], forMs);
  }),
  /** A freeze that also stops the kernel's clocks. */
  pause: neighborFault(({ host, step }) => {
    host.pause(step.forMs ?? 0);
  }),
  'break-probe': neighborFault(({ world, host, afterward }) => {
    host.log('cannot send or receive neighbor probes');
    world.neighbors.failing.add(host.name);
    afterward(() => world.neighbors.failing.delete(host.name));
  }),
};
