// The import rules that `npm run layers` checks. packages/layers.json records the layer of each package, whether it
// is pure, and which packages it may import.
const PACKAGES = require('./packages/layers.json');

// Pure packages contain only logic and import no Node.js module.
const PURE = Object.keys(PACKAGES).filter((name) => PACKAGES[name].pure);

// The directories of packages/crm/src, from the top. Each imports only those after it, and core and host.
const WORKLOADS = [
  'kubernetes',
  'postgres',
  'guest',
  'service',
  'compose',
  'volume',
  'units',
  'common',
];
const SHELL_LAYERS = [
  'commands',
  'recipes',
  ...WORKLOADS.map((name) => `workloads/${name}`),
  'change',
];
// These levels import one another only in this direction, so they form no cycle.
const SHELL_LEVELS = ['resource', 'cluster', 'volume', 'setup'].map((name) => `commands/${name}`);

function downwardRules(directories) {
  return directories.slice(1).map((directory, index) => {
    const above = directories.slice(0, index + 1);
    return {
      name: `crm-${directory.replace('/', '-')}`,
      severity: 'error',
      comment: `${directory} does not import: ${above.join(', ')}`,
      from: { path: `^packages/crm/src/${directory}/` },
      to: { path: `^packages/crm/src/(${above.join('|')})/` },
    };
  });
}

module.exports = {
  forbidden: [
    {
      name: 'no-cycles',
      severity: 'error',
      comment: 'Imports must not form a cycle.',
      from: {},
      to: { circular: true },
    },
    {
      name: 'entry-points-only',
      severity: 'error',
      comment: 'Import another package only through its entry point.',
      from: { path: '^(packages|agents)/([^/]+)/src/' },
      to: {
        path: '^(packages|agents)/[^/]+/src/',
        pathNot: [
          '^$1/$2/',
          '^(packages|agents)/[^/]+/src/index\\.ts$',
          '^packages/(base/src/time/length-text|crm-status/src/explain/index|findings/src/producers|ipc/src/reports|migration/src/log-fields|agent/src/(process|xml)|crm/src/(commands/analyze/cib-text|host/local-agents)|base/src/(addresses|attachments|confinement|connections|encoding|etcd-call|idle-collection|input-files|installation|network-check|postgres-files|postgres-lineage|postgres-marks|postgres-wal|processes|replace-file|sockets|time-limit|options))\\.ts$',
        ],
      },
    },
    {
      name: 'no-own-entry-point',
      severity: 'error',
      comment: 'A package does not import its own entry point.',
      from: { path: '^packages/([^/]+)/src/' },
      to: { path: '^packages/$1/src/index\\.ts$' },
    },
    {
      name: 'pure-packages',
      severity: 'error',
      comment:
        'A pure package does not import Node.js modules, except in the drivers that this rule lists.',
      from: {
        path: `^packages/(${PURE.join('|')})/src/`,
        pathNot:
          '^packages/(base/src/(time/clock|checks/[\\w-]+|data/digest|confinement|connections|etcd-call|idle-collection|input-files|installation|network-check|postgres-files|postgres-lineage|postgres-wal|processes|replace-file|sockets)|ipmi/src/(crypto|udp)|agent/src/(process|trace-file))\\.ts$',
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
      name: 'product-without-tools',
      severity: 'error',
      comment: 'The product does not import development tools or tests.',
      from: { path: '^(packages|agents)/[^/]+/src/' },
      to: { path: '^(tools|test)/' },
    },
    {
      name: 'daemon-without-shell',
      severity: 'error',
      comment:
        'The daemon does not import the shell. Code that both need belongs in a lower package.',
      from: { path: '^packages/daemon/src/' },
      to: { path: '^packages/crm/' },
    },
    {
      name: 'core-without-commands',
      severity: 'error',
      comment: "The shell's core and the host functions that it uses do not import commands.",
      from: { path: '^packages/crm/src/(core|host)/' },
      to: { path: '^packages/crm/src/', pathNot: '^packages/crm/src/(core|host)/' },
    },
    ...downwardRules(SHELL_LAYERS),
    ...downwardRules(SHELL_LEVELS),
    {
      name: 'crm-workloads-through-registry',
      severity: 'error',
      comment: 'The code that runs the recipes reaches a workload only through the registry.',
      from: { path: '^packages/crm/src/recipes/', pathNot: '/recipes/workloads\\.ts$' },
      to: { path: '^packages/crm/src/workloads/(?!common/)' },
    },
    {
      name: 'crm-known-workloads',
      severity: 'error',
      comment: 'Every workload has a place in WORKLOADS of layers.cjs.',
      from: { path: '^packages/crm/src/' },
      to: { path: `^packages/crm/src/workloads/(?!(${WORKLOADS.join('|')})/)` },
    },
    {
      name: 'no-unused-files',
      severity: 'error',
      comment: 'Every file is imported, or is an entry point.',
      from: { orphan: true, path: '/src/', pathNot: ['(main|index|thread)\\.ts$', '\\.d\\.ts$'] },
      to: {},
    },
    ...Object.entries(PACKAGES).map(([name, { imports: allowed }]) => ({
      name: `layer-${name}`,
      severity: 'error',
      comment: `${name} may import: ${allowed.join(', ') || 'nothing'}`,
      from: { path: `^packages/${name}/src/` },
      to: { path: '^(packages|agents)/', pathNot: `^packages/(${[name, ...allowed].join('|')})/` },
    })),
    {
      name: 'layer-agents',
      severity: 'error',
      comment: 'Agents import the SDK and device libraries, never the cluster packages.',
      from: { path: '^agents/([^/]+)/src/' },
      to: {
        path: '^(packages|agents)/',
        pathNot: [
          '^packages/(agent|certificates|compose|device-http|drbd|guest|ipmi|sbd|remote|base)/',
          '^agents/$1/',
        ],
      },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '(^|/)(dist|dist-test|node_modules)/' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@holdfast/source', 'import', 'default', 'types'],
    },
  },
};
