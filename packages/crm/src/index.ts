export { putCrmObject } from './draft/put.ts';
export { parseCrmObject } from './language/parse.ts';
export { splitCommandLine } from './language/tokens.ts';
