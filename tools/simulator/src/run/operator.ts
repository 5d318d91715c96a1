/** Simulates an operator's shell, which sends requests to a daemon and reads the responses. */
import {
  cibChangeBetween,
  cibConfigurationElement,
  formatCibVersion,
  readCibVersion,
  type XmlElement,
} from '@holdfast/cib';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import type { QuorumAsk } from '@holdfast/quorum';
import type { Host, World } from '@holdfast/world';

export const OPERATOR_USER = 'simulated';

type OnAnswer = (answer: OperatorAnswer) => void;

export type EditOptions = {
  /** Whether to replace the whole configuration instead of sending a patch that tolerates concurrent changes. */
  readonly isReplacement?: boolean;
  readonly user?: string;
  readonly confirmWithinMs?: number;
  readonly onAnswer?: OnAnswer;
};

export class Operator {
  readonly #world: World;
  readonly #open = new Map<string, OnAnswer | undefined>();
  #requests = 0;

  constructor(world: World) {
    this.#world = world;
    world.on('answered', ({ id, answer }) => {
      if (!this.#open.has(id)) return;
      world.log('operator', `${id}: ${describe(answer)}`);
      this.#open.get(id)?.(answer);
      this.#open.delete(id);
    });
  }

  /** Returns `preferred` if its daemon responds, and otherwise another host whose daemon does. */
  terminal(preferred?: Host): Host | undefined {
    return [preferred, ...this.#world.hosts].find(
      (host) => host?.daemon !== undefined && !host.isFrozen(),
    );
  }

  send(
    host: Host,
    description: string,
    request: OperatorRequest | QuorumAsk,
    onAnswer?: OnAnswer,
  ): void {
    this.#requests += 1;
    const id = `request-${this.#requests}`;
    this.#world.log('operator', `${id} on ${host.name}: ${description}`);
    this.#open.set(id, onAnswer);
    host.request(id, request);
  }

  /** Reads the configuration from the host's daemon, changes it, and commits the result. */
  edit(
    host: Host,
    description: string,
    change: (cib: XmlElement) => XmlElement,
    options: EditOptions = {},
  ): void {
    const before = host.daemon?.node.controller.store.root;
    if (before === undefined) return;
    const root = change(before);
    const common = {
      user: options.user ?? OPERATOR_USER,
      note: { confirmWithinMs: options.confirmWithinMs },
    };
    const request: OperatorRequest =
      options.isReplacement === true
        ? {
            kind: 'replace-configuration',
            base: formatCibVersion(readCibVersion(before)),
            root,
            ...common,
          }
        : {
            kind: 'change-configuration',
            change: cibChangeBetween(
              cibConfigurationElement(before),
              cibConfigurationElement(root),
            ),
            ...common,
          };
    this.send(host, description, request, options.onAnswer);
  }
}

function describe(answer: OperatorAnswer): string {
  switch (answer.kind) {
    case 'receipt': {
      const { version, storedOn, durable } = answer.receipt;
      return `version ${version} stored on ${storedOn.join(' ')}${durable ? '' : ', not durable'}`;
    }
    case 'outcome':
      return answer.text;
    case 'fault':
      return `${answer.fault.code}: ${answer.fault.message}`;
  }
}
