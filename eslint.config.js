// The lint rules that need no type information. The others are in .oxlintrc.json.
import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import globals from 'globals';
import tseslint from 'typescript-eslint';
import layers from './packages/layers.json' with { type: 'json' };

/** Pure packages use no clock, randomness, timers or I/O. They receive the time and a generator as arguments. */
const PURE = Object.keys(layers)
  .filter((name) => layers[name].pure)
  .map((name) => `packages/${name}/src/**/*.ts`);
const WALL_CLOCK = [
  {
    object: 'Date',
    property: 'now',
    message: 'Use monotonicNow() for durations and wallClockNow() for the time of day.',
  },
];
const RESTRICTED_SYNTAX = [
  { selector: 'ExportDefaultDeclaration', message: 'Export by name.' },
  { selector: 'TSEnumDeclaration', message: 'Use a union of string literals.' },
  {
    selector: "CallExpression[callee.name='instant'] MemberExpression[object.name='performance']",
    message: 'Use monotonicNow(), which also counts the time that a machine was suspended.',
  },
];
const RESTRICTED_IN_TESTS = [
  {
    selector:
      ':matches(WhileStatement, DoWhileStatement, ForStatement[test=null]) CallExpression[callee.name=/^(sleep|setTimeout)$/]',
    message: 'Wait with eventually(), which has a limit and reports what it last saw.',
  },
  {
    selector: "CallExpression[callee.object.name='t'][callee.property.name='setTimeout']",
    message: 'The test runner limits the time of each file.',
  },
  {
    selector:
      "Program > ExpressionStatement > AwaitExpression CallExpression[callee.property.name='test']",
    message: 'Use `void t.test(…)`: tests start only after their file has been loaded.',
  },
];
const IMPURE_GLOBALS = ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'process'];

export default defineConfig(
  {
    ignores: [
      '**/dist/',
      '**/dist-test/',
      'build/',
      'build.new/',
      '.tap/',
      '.peers/',
      'coverage/',
      '.demo*/',
      'node_modules/',
      '**/*.d.ts',
    ],
  },
  {
    // The build scripts and the test runner are plain JavaScript, because they run before anything is compiled.
    files: ['**/*.{js,mjs}'],
    extends: [js.configs.recommended],
    languageOptions: { globals: globals.node },
    rules: { eqeqeq: 'error' },
  },
  {
    files: ['**/*.cjs'],
    extends: [js.configs.recommended],
    languageOptions: { sourceType: 'commonjs', globals: globals.node },
    rules: { eqeqeq: 'error' },
  },
  {
    files: ['**/*.{ts,tsx}'],
    extends: [tseslint.configs.strict],
    rules: {
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/explicit-module-boundary-types': 'error',
      'no-restricted-syntax': ['error', ...RESTRICTED_SYNTAX],
      eqeqeq: 'error',
      // A switch over a union is one decision, however many cases it names.
      complexity: ['error', { max: 12, variant: 'modified' }],
      'max-depth': ['error', 3],
      'max-params': ['error', 4],
      'max-lines': ['error', { max: 300, skipBlankLines: true, skipComments: true }],
      'max-lines-per-function': ['error', { max: 60, skipBlankLines: true, skipComments: true }],
    },
  },
  {
    // The wall clock can jump, and the monotonic clock of Node.js stops while the machine is suspended.
    files: ['packages/*/src/**/*.ts', 'agents/*/src/**/*.ts', 'tools/{demo,simulator}/src/**/*.ts'],
    rules: { 'no-restricted-properties': ['error', ...WALL_CLOCK] },
  },
  {
    files: [...PURE, 'packages/agent-tester/src/conformance/**/*.ts'],
    rules: {
      'no-restricted-globals': ['error', ...IMPURE_GLOBALS],
      'no-restricted-properties': [
        'error',
        { object: 'Date', property: 'now', message: 'Take `now` as an argument.' },
        { object: 'Math', property: 'random', message: 'Take a Prng as an argument.' },
        { object: 'performance', property: 'now', message: 'Take `now` as an argument.' },
      ],
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            'node:*',
            '@holdfast/base/idle-collection',
            '@holdfast/base/confinement',
            '@holdfast/base/connections',
            '@holdfast/base/time-limit',
            '@holdfast/base/input-files',
            '@holdfast/base/installation',
            '@holdfast/base/network-check',
            '@holdfast/base/etcd-call',
            '@holdfast/base/options',
            '@holdfast/base/postgres-files',
            '@holdfast/base/processes',
            '@holdfast/base/replace-file',
            '@holdfast/base/sockets',
          ],
          paths: [
            {
              name: '@holdfast/base',
              importNames: ['monotonicNow', 'wallClockNow'],
              message: 'Take `now` as an argument.',
            },
          ],
        },
      ],
      'no-console': 'error',
    },
  },
  {
    // Their functions follow the numbered rules of docs/internals/spec, each a list of cases in a given order.
    files: ['packages/scheduler/src/**/*.ts', 'packages/status/src/**/*.ts'],
    rules: {
      complexity: ['error', { max: 18, variant: 'modified' }],
      'max-depth': ['error', 4],
      'max-params': ['error', 6],
    },
  },
  {
    files: [
      'packages/base/src/{checks/*,confinement,connections,data/digest,etcd-call,idle-collection,input-files,installation,network-check,postgres-files,processes,replace-file,sockets,time-limit}.ts',
      'packages/ipmi/src/crypto.ts',
    ],
    rules: { 'no-restricted-imports': 'off', 'no-restricted-globals': 'off' },
  },
  {
    files: ['packages/base/src/time/clock.ts'],
    rules: {
      'no-restricted-imports': 'off',
      'no-restricted-globals': 'off',
      'no-restricted-properties': 'off',
    },
  },
  {
    files: ['packages/ipmi/src/udp.ts', 'packages/agent/src/{process,trace-file}.ts'],
    rules: {
      'no-restricted-imports': 'off',
      'no-restricted-globals': 'off',
      'no-restricted-properties': 'off',
    },
  },
  {
    files: ['**/test/**/*.ts', 'tools/bench/**/*.ts'],
    rules: { 'max-lines-per-function': 'off', complexity: 'off' },
  },
  {
    files: ['**/*.test.ts'],
    rules: { 'no-restricted-syntax': ['error', ...RESTRICTED_SYNTAX, ...RESTRICTED_IN_TESTS] },
  },
);
