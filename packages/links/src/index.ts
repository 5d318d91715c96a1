export { linksDeadline, links, stepLinks } from './machine.ts';
export type {
  LinksConfig,
  LinksEffect,
  LinksInput,
  LinksSettings,
  LinksState,
  OutFrame,
} from './state.ts';
export { linksStatus, type LinksStatus } from './status.ts';
export { checkLinksInvariants } from './invariants.ts';
