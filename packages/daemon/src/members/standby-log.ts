/** Logs when the configuration puts a node in standby or takes it out, so that the timeline can show it. */
import { note, type Note } from '@holdfast/base';
import { type Configuration, parseBoolean } from '@holdfast/cib';

export class StandbyLog {
  #nodes: Configuration['nodes'] | undefined;

  update({ nodes }: Configuration, log: (entry: Note) => void): void {
    const previous = this.#nodes;
    this.#nodes = nodes;
    if (previous === undefined || previous === nodes) return;
    const before = new Set<string>(previous.filter(isInStandby).map(({ name }) => name));
    for (const node of nodes) {
      const isStandby = isInStandby(node);
      if (isStandby === before.has(node.name)) continue;
      const text = `${node.name} has ${isStandby ? 'entered' : 'left'} standby`;
      log(note('notice', 'standby', text, { node: node.name, isStandby }));
    }
  }
}

function isInStandby({ attributes }: Configuration['nodes'][number]): boolean {
  return attributes.some(({ pairs }) =>
    pairs.some(({ name, value }) => name === 'standby' && parseBoolean(value) === true),
  );
}
