/** The offer of a member that has just started, and knows nothing. */
import type { ViewOffer } from '#src/commands.js';

export const BLANK_OFFER: ViewOffer = {
  ...{ kind: 'offer', previous: '', incarnation: '', term: 0, version: '', atMs: 0, ages: [] },
  ...{ shooting: [], ended: [], watchdogMs: null, history: [], transientAttributes: {} },
  ...{ running: [], knownSbd: {}, hasChangeInTerm: false, watchdogPromise: 'pending' },
  attributes: { values: { transientAttributes: {} }, settings: {} },
  quorum: {
    ...{ isQuorate: false, isWaiting: false, expectedVotes: 2, epoch: undefined, votes: 1 },
    ...{ hasDevice: false, digests: {} },
  },
  testimony: { down: [], left: {}, watchdogs: {}, configuredVotes: 2, allowsMinority: false },
};
