/** Draws configurations and requests with unusual names and values. Many of them are invalid. */
import { nodeName, type Prng } from '@holdfast/base';
import { CLUSTER_PROPERTIES, newXmlElement, type XmlElement } from '@holdfast/cib';
import type { OperatorRequest } from '@holdfast/controller';

const words = (text: string): readonly string[] => text.split(' ');

const IDS = [
  ...words('db büro 数据库 हिंदी a·b İ _ a.b a-0 a_start_0 a_last_failure_0 haone HATWO all'),
  ...words('__proto__ constructor toString hasOwnProperty length null undefined'),
  'ü'.repeat(300),
];
const TEXTS = [
  ...IDS,
  ...words('db:main db:1 10.0.0.5 fe80::1 ../x a#b a=b a,b ( [ \\ * $& %0 %s <&"\'> 😀 lrm://'),
  ...['', ' ', 'a b', 'a\nb', '\0', '\ud800', '\u202e'],
];
const NUMBERS = words('0 1 2 3 -1 0.5 1e3 NaN INFINITY -INFINITY 2147483648 9007199254740993');
const TIMES = words('0 1s 7s 1500ms 1.5s 30d P1Y PT5S -1s 4294967296 99999999999999999999');
const FLAGS = words('true false');
const ROLES = words('Started Stopped Promoted Unpromoted');
const TASKS = words('start stop promote demote');
const NODES = words('haone hatwo');
const ATTRIBUTES = words(
  'standby maintenance #health-a #uname site-name resource-discovery-enabled',
);

type Choices = Readonly<Record<string, readonly string[]>>;

function each(names: string, values: readonly string[]): Choices {
  return Object.fromEntries(words(names).map((name) => [name, values]));
}

const META: Choices = {
  ...each('priority resource-stickiness migration-threshold', NUMBERS),
  ...each('is-managed maintenance allow-migrate critical', FLAGS),
  ...each('failure-timeout remote-connect-timeout', TIMES),
  ...each('remote-node container', TEXTS),
  'target-role': ROLES,
  requires: words('nothing quorum fencing unfencing'),
  'multiple-active': words('block stop_only stop_start stop_unexpected'),
};
const CLONE_META: Choices = {
  ...each('promotable notify globally-unique ordered interleave', FLAGS),
  ...each(
    'clone-max clone-node-max clone-min promoted-max',
    NUMBERS.filter((n) => n !== '1e3'),
  ),
};
const OPERATION: Choices = {
  ...each('timeout start-delay', TIMES),
  ...each('enabled record-pending', FLAGS),
  role: ROLES,
  'interval-origin': words('2020-01-01 02:00 9999-12-31'),
  'on-fail': words('ignore block stop restart standby fence demote restart-container'),
};

export class InputDraw {
  /** The IDs of the resources that have been drawn. */
  readonly resources = ['web'];
  readonly #random: Prng;
  #serial = 0;

  constructor(random: Prng) {
    this.#random = random;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  text(): string {
    return this.pick(this.pick([TEXTS, TEXTS, NUMBERS, TIMES, FLAGS]));
  }

  /** Returns a new object, and the name of the section to which it belongs. */
  object(): readonly [string, XmlElement] {
    const kind = this.#random.below(10);
    if (kind < 5) return ['resources', this.#resource()];
    if (kind < 8) return ['constraints', this.#constraint()];
    if (kind < 9) return ['op_defaults', this.#set('meta_attributes', this.#some(OPERATION))];
    const values = { [this.pick(CLUSTER_PROPERTIES).name]: this.#usual([...FLAGS, ...TIMES]) };
    return ['crm_config', this.#set('cluster_property_set', values)];
  }

  request(): OperatorRequest {
    const node = nodeName(this.pick(NODES));
    const resource = this.#usual(this.resources);
    const own = [
      `master-${resource}`,
      `fail-count-${resource}`,
      `last-failure-${resource}#start_0`,
    ];
    const name = this.pick(this.pick([TEXTS, ATTRIBUTES, own]));
    const [value, user] = [this.text(), 'root'];
    const isUtilization = this.#random.chance(1, 3);
    return this.pick<OperatorRequest>([
      { kind: 'set-attribute', node, name, value, lifetime: 'reboot', user },
      { kind: 'set-attribute', node, name, value, lifetime: 'forever', user },
      {
        kind: 'update-attributes',
        update: { kind: 'set', name: { exact: name }, value, isUtilization },
      },
      { kind: 'update-attributes', update: { kind: 'set', name: { pattern: name }, value } },
      {
        kind: 'change-ticket',
        ticket: this.#usual(IDS),
        values: { granted: this.#usual(FLAGS), [this.#usual(IDS)]: value },
        user,
      },
      { kind: 'fail-resource', resource, node },
      { kind: 'cleanup', resource, node },
    ]);
  }

  /** Returns one of the values, or sometimes any text. */
  #usual(values: readonly string[]): string {
    return this.#random.chance(1, 10) ? this.text() : this.pick(values);
  }

  #some(choices: Choices): Record<string, string> {
    const all = Object.entries(choices);
    const chosen = all.filter(() => this.#random.chance(1, all.length));
    return Object.fromEntries(chosen.map(([name, values]) => [name, this.#usual(values)]));
  }

  #element(
    name: string,
    attributes: Record<string, string>,
    ...children: XmlElement[]
  ): XmlElement {
    this.#serial += 1;
    return newXmlElement(name, { id: `e${this.#serial}`, ...attributes }, children);
  }

  #set(kind: string, values: Record<string, string>): XmlElement {
    const pairs = Object.entries(values).map(([name, value]) =>
      this.#element('nvpair', { name, value }),
    );
    return this.#element(kind, {}, ...pairs);
  }

  #resourceId(): string {
    const id = this.#usual(IDS);
    this.resources.push(id);
    return id;
  }

  #resource(): XmlElement {
    const kind = this.pick(words('primitive primitive primitive group clone clone bundle'));
    if (kind === 'primitive') return this.#primitive();
    const id = this.#resourceId();
    if (kind === 'group') return this.#element(kind, { id }, this.#primitive(), this.#primitive());
    if (kind === 'bundle')
      return this.#element(kind, { id }, newXmlElement('podman', { image: this.text() }));
    const meta = { promotable: this.pick(FLAGS), ...this.#some(CLONE_META) };
    return this.#element(kind, { id }, this.#set('meta_attributes', meta), this.#primitive());
  }

  #primitive(): XmlElement {
    const agent = this.#random.chance(1, 8)
      ? { class: this.#usual(words('stonith systemd lsb')), type: this.text() }
      : {
          class: 'ocf',
          provider: 'pacemaker',
          type: this.#usual(words('Dummy Dummy Stateful remote')),
        };
    const name = this.pick(['monitor', 'monitor', this.#usual(TASKS), this.pick(IDS)]);
    const interval = TASKS.includes(name) ? '0' : this.pick(['5s', this.#usual(TIMES)]);
    return this.#element(
      'primitive',
      { id: this.#resourceId(), ...agent },
      this.#set(
        this.pick(words('instance_attributes instance_attributes meta_attributes utilization')),
        { [this.text()]: this.text() },
      ),
      this.#set('meta_attributes', this.#some(META)),
      this.#element(
        'operations',
        {},
        this.#element('op', { name, interval, ...this.#some(OPERATION) }),
      ),
    );
  }

  #constraint(): XmlElement {
    const [rsc, other] = [this.pick(this.resources), this.pick(this.resources)];
    const score = this.#usual(NUMBERS);
    const expression = this.#element('expression', {
      attribute: this.text(),
      operation: this.#usual(words('eq lt gte defined')),
      value: this.text(),
      ...this.#some({ type: words('number integer version'), 'value-source': words('param meta') }),
    });
    const rule = this.#element(
      'rule',
      this.#random.chance(1, 2) ? { score } : { 'score-attribute': this.text() },
      expression,
    );
    return this.pick([
      this.#element('rsc_location', { rsc, score, node: this.#usual(NODES) }),
      this.#element('rsc_location', { 'rsc-pattern': this.text() }, rule),
      this.#element('rsc_location', { rsc }, rule),
      this.#element('rsc_colocation', {
        rsc,
        'with-rsc': other,
        score,
        ...this.#some({ 'with-rsc-role': ROLES, 'node-attribute': TEXTS }),
      }),
      this.#element('rsc_order', {
        first: rsc,
        then: other,
        ...this.#some(each('first-action then-action', TASKS)),
      }),
      this.#element('rsc_ticket', {
        rsc,
        ticket: this.#usual(IDS),
        'loss-policy': this.#usual(words('stop demote fence freeze')),
      }),
    ]);
  }
}
