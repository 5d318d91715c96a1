/** Logs when a node enters or leaves standby, so that the timeline can show it. */
import { note, type Note } from '@holdfast/base';
import { type CibNodeState, type Configuration, parseBoolean } from '@holdfast/cib';

export class StandbyLog {
  readonly #wasStandby = new Map<string, boolean>();

  update(
    { nodes }: Configuration,
    states: ReadonlyMap<string, CibNodeState>,
    log: (entry: Note) => void,
  ): void {
    for (const node of nodes) {
      const { name } = node;
      const untilReboot = states.get(name)?.transientAttributes['standby'];
      const isStandby = parseBoolean(untilReboot) ?? isInStandby(node);
      const wasStandby = this.#wasStandby.get(name);
      if (isStandby === wasStandby) continue;
      this.#wasStandby.set(name, isStandby);
      const text = `${name} has ${isStandby ? 'entered' : 'left'} standby`;
      if (wasStandby !== undefined) log(note('notice', 'standby', text, { node: name, isStandby }));
    }
  }
}

function isInStandby({ attributes }: Configuration['nodes'][number]): boolean {
  return attributes.some(({ pairs }) =>
    pairs.some(({ name, value }) => name === 'standby' && parseBoolean(value) === true),
  );
}
