// The layers: packages/rooms.json has the rooms by floor, whether they are pure, and what each may import.
// A room has one face, src/index.ts. `npm run layers` holds the table against the imports, both ways.
const ROOMS = require('./packages/rooms.json');

// Rooms that decide and never touch the world: no node: module, no clock, no dice.
const PURE = Object.keys(ROOMS).filter((room) => ROOMS[room].pure);

module.exports = {
  forbidden: [
    {
      name: 'no-circles',
      severity: 'error',
      comment: 'Files import downward only.',
      from: {},
      to: { circular: true },
    },
    {
      name: 'faces-only',
      severity: 'error',
      comment: 'Import another package only through its entry point.',
      from: { path: '^(packages|agents)/([^/]+)/src/' },
      to: {
        path: '^(packages|agents)/[^/]+/src/',
        pathNot: [
          '^$1/$2/',
          '^(packages|agents)/[^/]+/src/index\\.ts$',
          '^packages/(agent/src/process|base/src/installation)\\.ts$',
        ],
      },
    },
    {
      name: 'no-own-face',
      severity: 'error',
      comment: 'A package does not import its own entry point.',
      from: { path: '^packages/([^/]+)/src/' },
      to: { path: '^packages/$1/src/index\\.ts$' },
    },
    {
      name: 'pure-rooms',
      severity: 'error',
      comment:
        'Only base/digest.ts and ipmi/crypto.ts may (node:crypto), base/clock.ts, base/installation.ts, and the drivers ipmi/udp.ts, agent/process.ts and agent/trace-file.ts.',
      from: {
        path: `^packages/(${PURE.join('|')})/src/`,
        pathNot:
          '^packages/(base/src/(clock|digest|installation)|ipmi/src/(crypto|udp)|agent/src/(process|trace-file))\\.ts$',
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'pure-conformance-checks',
      severity: 'error',
      comment: 'The conformance checks of agent-tester perform no I/O.',
      from: { path: '^packages/agent-tester/src/conformance/' },
      to: { pathNot: '^packages/(agent-tester/src/conformance|base|cib)/' },
    },
    {
      name: 'no-dead-files',
      severity: 'error',
      comment: 'Every file is imported, or is an entry point.',
      from: { orphan: true, path: '/src/', pathNot: ['(main|index|thread)\\.ts$', '\\.d\\.ts$'] },
      to: {},
    },
    ...Object.entries(ROOMS).map(([room, { imports: allowed }]) => ({
      name: `layer-${room}`,
      severity: 'error',
      comment: `${room} may import: ${allowed.join(', ') || 'nothing'}`,
      from: { path: `^packages/${room}/src/` },
      to: { path: '^(packages|agents)/', pathNot: `^packages/(${[room, ...allowed].join('|')})/` },
    })),
    {
      name: 'layer-agents',
      severity: 'error',
      comment: 'Agents import the SDK and device libraries, never the cluster packages.',
      from: { path: '^agents/([^/]+)/src/' },
      to: {
        path: '^(packages|agents)/',
        pathNot: ['^packages/(agent|drbd|ipmi|sbd|remote|base)/', '^agents/$1/'],
      },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '(^|/)(dist|dist-test|node_modules)/' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@holdfast/source', 'import', 'default', 'types'],
    },
  },
};
