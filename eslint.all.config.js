// The configuration for linting the whole repository. One TypeScript program for all packages is much faster than one
// for each package, but slower for a few files. It also needs no declaration files.
import config from './eslint.config.js';

const project = ['tsconfig.check.json', 'packages/web/browser/tsconfig.check.json'];

export default [
  ...config,
  {
    files: ['**/*.{ts,tsx}'],
    ignores: ['examples/**'],
    languageOptions: { parserOptions: { projectService: false, project } },
  },
];
