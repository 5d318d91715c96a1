/**
 * Packs the CIB for transfer to the scheduler thread. Resources and their histories make up nearly all of the CIB, and
 * most are unchanged since the previous request. The thread still has the unchanged ones, so only their indexes are
 * sent.
 */
import type { Cib, ResourceHistory } from '@holdfast/cib';

type Resource = Cib['configuration']['resources'][number];
type CibPart = Resource | ResourceHistory;

export type PackedCib = {
  /** The CIB without resources and histories. */
  readonly rest: Cib;
  /** The resources, then each node's histories. A number refers to the part at that index in the previous request. */
  readonly parts: readonly (CibPart | number)[];
  readonly resourceCount: number;
  readonly historyCounts: readonly number[];
};

/** Remembers which parts a thread already has, so each thread needs its own packer. */
export class SchedulerCibPacker {
  #sent: ReadonlyMap<CibPart, number> = new Map();

  pack(cib: Cib): PackedCib {
    const { configuration, status } = cib;
    const { resources } = configuration;
    const parts = [...resources, ...status.nodes.flatMap(({ history }) => history)];
    const packed = parts.map((part) => this.#sent.get(part) ?? part);
    this.#sent = new Map(parts.map((part, place) => [part, place]));
    const nodes = status.nodes.map((node) => ({ ...node, history: [] }));
    return {
      rest: {
        ...cib,
        configuration: { ...configuration, resources: [] },
        status: { ...status, nodes },
      },
      parts: packed,
      resourceCount: resources.length,
      historyCounts: status.nodes.map(({ history }) => history.length),
    };
  }
}

export class SchedulerCibUnpacker {
  #parts: readonly CibPart[] = [];

  unpack({ rest, parts, resourceCount, historyCounts }: PackedCib): Cib {
    this.#parts = parts.flatMap((part) =>
      typeof part === 'number' ? (this.#parts[part] ?? []) : part,
    );
    let end = resourceCount;
    const nodes = rest.status.nodes.map((node, index) => {
      const start = end;
      end += historyCounts[index] ?? 0;
      return { ...node, history: this.#parts.slice(start, end) as readonly ResourceHistory[] };
    });
    const resources = this.#parts.slice(0, resourceCount) as readonly Resource[];
    return {
      ...rest,
      configuration: { ...rest.configuration, resources },
      status: { ...rest.status, nodes },
    };
  }
}
