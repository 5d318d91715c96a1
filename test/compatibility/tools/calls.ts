/** Generates calls of the commands that change the CIB. About one in three has a mistake. */
import { prng, type Prng } from '@holdfast/base';
import { cibadminOptions } from './cibadmin-calls.ts';
import {
  CAPACITY,
  META,
  NODE_VALUES,
  NODES,
  OPERATION_VALUES,
  PARAMETERS,
  PROPERTIES,
  randomCib,
  RESOURCES,
  type Values,
} from './configurations.ts';
import { happens, pick } from './random.ts';

export type Case = {
  readonly cib: string;
  readonly program: string;
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
};

/** Each entry is an option with its value, if it has one. */
type Options = readonly (readonly string[])[];

const maybe = (random: Prng, odds: number, ...option: readonly string[]): Options =>
  happens(random, odds) ? [option] : [];

function pair(random: Prng, values: Values): readonly [name: string, value: string] {
  const [name, choices] = pick(random, Object.entries(values));
  const unusual = ['value++', 'value+=3', 'value+=-2', `${name}++`, '#default', '<"&">'];
  return [name, pick(random, happens(random, 0.15) ? unusual : choices)];
}

function resourceValue(random: Prng): Options {
  const id = pick(random, [...RESOURCES, 'db:0', 'base', 'front']);
  const [tag, flag, values] = pick<readonly [string, Options, Values]>(random, [
    ['meta_attributes', [['--meta']], META],
    ['meta_attributes', [['-m']], META],
    ['instance_attributes', [], PARAMETERS],
    ['utilization', [['-z']], CAPACITY],
  ]);
  const [name, value] = pair(random, values);
  return [
    ['-r', id],
    ...flag,
    ...(happens(random, 0.7)
      ? [
          ['-p', name],
          ['-v', value],
        ]
      : [['-d', name]]),
    ...maybe(random, 0.1, '-s', pick(random, [`${id}-${tag}`, 'new-set'])),
    ...maybe(random, 0.1, '-i', pick(random, [`${id}-${tag}-${name}`, 'new-pair'])),
    ...maybe(random, 0.1, '--force'),
    ...maybe(random, 0.1, '--recursive'),
  ];
}

function resourceMove(random: Prng): Options {
  const verb = pick(random, ['--move', '--ban', '--clear']);
  return [
    ['-r', pick(random, [...RESOURCES, 'web', 'shop', 'dbs', 'dbs', 'db:0'])],
    [verb],
    ...maybe(random, 0.65, '-N', pick(random, NODES)),
    ...maybe(random, 0.2, '--promoted'),
    ...maybe(random, 0.2, '--force'),
    ...maybe(random, verb === '--clear' ? 0.3 : 0.02, '--expired'),
    ...maybe(random, 0.25, '--lifetime', pick(random, ['PT1H', 'P2D', 'P1M', 'P1Y', 'P1W', '2h'])),
  ];
}

function resourceRemoval(random: Prng): Options {
  const type = pick(random, ['primitive', 'primitive', 'group', 'clone', 'bundle']);
  const verb = pick(random, ['--delete', '--delete', '--delete', '--cleanup', '--refresh']);
  return [['-r', pick(random, RESOURCES)], [verb], ['-t', type]];
}

const change = (random: Prng, value: string): readonly string[] =>
  happens(random, 0.7) ? ['-v', value] : ['-D'];

const onNode = (random: Prng): Options => [
  ['--node', pick(random, NODES)],
  ...maybe(random, 0.5, '-l', pick(random, ['reboot', 'forever'])),
];

function attribute(random: Prng): Options {
  const [scope, values, set] = pick<readonly [Options, Values, string]>(random, [
    [maybe(random, 0.5, '-t', 'crm_config'), PROPERTIES, 'cib-bootstrap-options'],
    // Pacemaker 2.1.5 looks up a node even for the defaults.
    [
      [
        ['-t', 'rsc_defaults'],
        ['--node', 'left'],
      ],
      META,
      'rsc_defaults-options',
    ],
    [
      [
        ['-t', 'op_defaults'],
        ['--node', 'left'],
      ],
      OPERATION_VALUES,
      'op_defaults-options',
    ],
    [onNode(random), NODE_VALUES, 'nodes-1'],
    [
      [
        ['--node', 'left'],
        ['-t', pick(random, ['nodes', 'status'])],
      ],
      NODE_VALUES,
      'status-1',
    ],
    [[...onNode(random), ['-z']], CAPACITY, 'nodes-1-utilization'],
  ]);
  const [name, value] = pair(random, values);
  const other = pick(random, [['-P', `^${name.slice(0, 2)}`], ['--promotion=db']]);
  return [
    ...scope,
    values === NODE_VALUES && happens(random, 0.25) ? other : ['-n', name],
    change(random, value),
    ...maybe(random, 0.1, '-s', pick(random, [set, 'new-set'])),
    ...maybe(random, 0.1, '-i', pick(random, [`${set}-${name}`, 'new-pair'])),
  ];
}

function ticket(random: Prng): Options {
  const [name, value] = pair(random, {
    owner: ['2'],
    granted: ['true', 'no', 'yes'],
    standby: ['true'],
  });
  const commands: readonly Options[] = [
    ...['--grant', '--revoke', '--standby', '--activate', '--cleanup'].map((each) => [[each]]),
    [
      ['-S', name],
      ['-v', value],
    ],
    [['--grant'], ['-S', name], ['-v', value]],
    [['-D', name]],
  ];
  return [
    ['-t', pick(random, ['east', 'east', 'west'])],
    ...pick(random, commands),
    ...maybe(random, 0.7, '--force'),
  ];
}

type Family = readonly [weight: number, program: string, options: (random: Prng) => Options];

const FAMILIES: readonly Family[] = [
  [12, 'crm_resource', resourceValue],
  [8, 'crm_resource', resourceMove],
  [2, 'crm_resource', resourceRemoval],
  [9, 'crm_attribute', attribute],
  [12, 'cibadmin', cibadminOptions],
  [4, 'crm_ticket', ticket],
  [2, 'crm_standby', (random) => [...onNode(random), change(random, pick(random, ['on', 'off']))]],
  [
    2,
    'crm_master',
    (random) => [['-r', 'db'], ...onNode(random), change(random, pick(random, ['10', 'value++']))],
  ],
  [1, 'crm_failcount', (random) => [['-r', 'web'], ['--node', pick(random, NODES)], ['-D']]],
];

function withMistake(random: Prng, options: Options): Options {
  const chosen = pick(random, options);
  const [flag = '', value] = chosen;
  const wrong =
    value === undefined ? [] : ['', value.slice(0, -1), value.toUpperCase(), `${value} x`];
  const replacement = pick<readonly string[]>(random, [
    // Without a node, the original programs would look for a cluster on this host.
    ...(flag === '--node' ? [] : [[], chosen.slice(1)]),
    [...chosen, 'stray'],
    [...chosen, ...chosen],
    [`--${flag.replace(/^-+/, '')}x`, ...chosen.slice(1)],
    ...wrong.filter((each) => each !== '' || flag !== '--node').map((each) => [flag, each]),
  ]);
  return options.map((each) => (each === chosen ? replacement : each));
}

export function caseOf(seed: number): Case {
  const random = prng(seed);
  const cib = randomCib(random);
  const [, program, generate] = pick(
    random,
    FAMILIES.flatMap((each) => Array.from({ length: each[0] }, () => each)),
  );
  const options = generate(random);
  const words = (happens(random, 0.33) ? withMistake(random, options) : options).flat();
  const user = pick(random, ['reader', 'deployer', 'stranger', 'root', 'hacluster']);
  const environment = happens(random, 0.06) ? { CIB_user: user } : {};
  return { cib, program, words, environment };
}
