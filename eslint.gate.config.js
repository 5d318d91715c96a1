// The gate lints all files, but applies the rules that need type information only to the source. The nightly run
// applies them to the tests too.
import tseslint from 'typescript-eslint';
import config from './eslint.config.js';

const SOURCE = ['{agents,packages,tools}/*/src/**/*.ts', 'packages/web/browser/**/*.{ts,tsx}'];
const project = ['tsconfig.source.json', 'packages/web/browser/tsconfig.check.json'];

export default [
  ...config,
  { files: SOURCE, languageOptions: { parserOptions: { projectService: false, project } } },
  {
    ...tseslint.configs.disableTypeChecked,
    files: ['**/*.{ts,tsx}'],
    ignores: SOURCE,
    linterOptions: { reportUnusedDisableDirectives: 'off' },
  },
];
