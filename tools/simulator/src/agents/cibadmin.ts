/** Runs the product's `cibadmin` and attribute commands against a simulated daemon, for agents and DRBD's handlers. */
import { attributeRecords } from '@holdfast/attributes';
import { fail, InvariantError, ok, type Result } from '@holdfast/base';
import {
  changeChild,
  type Cib,
  cibChangeBetween,
  cibConfigurationElement,
  parseXml,
  statusToXml,
  type XmlElement,
} from '@holdfast/cib';
import { attributesHere, type OperatorAnswer, type OperatorRequest } from '@holdfast/controller';
import { readNodeMachine } from '@holdfast/node';
import {
  runTool,
  type ToolCib,
  type ToolRequest,
  type ToolResult,
} from '@holdfast/pacemaker-tools';
import type { Host, World } from '@holdfast/world';

type Daemon = NonNullable<Host['daemon']>;
type Reply = (answer: unknown) => void;

export const CLUSTER_COMMANDS: readonly string[] = [
  ...['cibadmin', 'crm_attribute', 'crm_node', 'attrd_updater'],
];

const WATCH_MS = 100;
const KILLED: ToolResult = { code: 1, stdout: '', stderr: 'the daemon did not respond' };

export class Cibadmin {
  readonly #world: World;
  readonly #host: Host;
  readonly #replies = new Map<string, Reply>();
  readonly #environment: Readonly<Record<string, string>>;
  #requests = 0;

  constructor(world: World, host: Host, environment: Readonly<Record<string, string>>) {
    this.#environment = environment;
    this.#world = world;
    this.#host = host;
    world.on('answered', ({ id, answer }) => {
      this.#replies.get(id)?.(apiResult(answer));
      this.#replies.delete(id);
    });
  }

  run(words: readonly string[], isWanted: () => boolean, done: (isSuccess: boolean) => void): void {
    this.execute(['cibadmin', ...words], isWanted, ({ code }) => {
      done(code === 0);
    });
  }

  /** The command fails if the daemon exits, and is killed as soon as `isWanted` returns false. */
  execute(
    [program = '', ...words]: readonly string[],
    isWanted: () => boolean,
    done: (result: ToolResult) => void,
  ): void {
    const host = this.#host;
    const { daemon, name } = host;
    let isOver = false;
    const end = (result: ToolResult): void => {
      if (!isOver) host.later(1, done.bind(undefined, result));
      isOver = true;
    };
    const watch = (): void => {
      if (daemon?.isAlive !== true || !isWanted()) end(KILLED);
      else if (!isOver) host.later(WATCH_MS, watch);
    };
    watch();
    const steps = runTool({
      ...{ program, words, environment: this.#environment, user: 'root', version: '' },
      ...{ node: { name, id: 0 }, host: name, nowMs: host.now() },
    });
    const resume: Reply = (answer) => {
      daemon?.later(1, () => {
        if (isOver) return;
        const step = steps.next(answer);
        if (step.done === true) end(step.value);
        else this.#perform(daemon, step.value, resume);
      });
    };
    resume(undefined);
  }

  #perform(daemon: Daemon, request: ToolRequest, reply: Reply): void {
    const host = this.#host;
    const { cib, root } = readNodeMachine(daemon.node);
    if (request.name === 'cib.read') reply(ok(toolCib(cib, root)));
    else if (request.name === 'time.wait')
      host.later(request.params.ms, () => {
        reply({ nowMs: host.now() });
      });
    else if (request.name === 'attribute.query') {
      const all = attributeRecords(attributesHere(daemon.node.controller));
      reply(ok({ attributes: all.filter(({ name }) => name === request.params.name) }));
    } else if (request.name === 'cluster.status') {
      // No caller runs the command long after it has last seen the peer as a member.
      const absent = cib.status.nodes.filter(({ inCluster }) => inCluster !== true);
      reply(ok({ lost: absent.map(({ name }) => ({ node: name, sinceMs: host.now() })) }));
    } else {
      this.#requests += 1;
      const id = `cibadmin-${host.name}-${this.#world.now()}-${this.#requests}`;
      this.#replies.set(id, reply);
      host.request(id, operatorRequest(request, host));
    }
  }
}

function toolCib(cib: Cib, stored: XmlElement): ToolCib {
  let root: XmlElement | undefined;
  return {
    cib,
    get root() {
      return (root ??= changeChild(stored, 'status', () => statusToXml(cib.status)));
    },
    configuration: cibConfigurationElement(stored),
  };
}

function operatorRequest({ name, params }: ToolRequest, host: Host): OperatorRequest {
  const user = 'root';
  if (name === 'attribute.update') {
    const { name: exact = '', value = null, isPrivate = false } = params;
    return {
      kind: 'update-attributes',
      update: { kind: 'set', name: { exact }, node: host.name, value, isPrivate },
    };
  }
  if (name === 'cib.replace')
    return { kind: 'replace-configuration', base: params.base, root: element(params.xml), user };
  if (name !== 'cib.change') throw new InvariantError(`cibadmin has requested ${name}`);
  const change = cibChangeBetween(element(params.before), element(params.after));
  return { kind: 'change-configuration', change, user };
}

function element(xml: string): XmlElement {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new InvariantError('cibadmin has sent invalid XML');
  return parsed.value;
}

function apiResult(answer: OperatorAnswer): Result<unknown, unknown> {
  if (answer.kind !== 'fault') return ok(answer.kind === 'receipt' ? answer.receipt : answer);
  const { code, message } = answer.fault;
  const isGeneric = code === 'lost' || code === 'refused';
  return fail({ code: isGeneric ? 'failed' : code, message, isOutcomeUnknown: code === 'lost' });
}
