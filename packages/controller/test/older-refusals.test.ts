import t from 'tap';
import { decodeProposalRefusal, encodeProposalRefusal } from '#src/view/older-refusals.js';

void t.test('a stale proposal is marked by a field, and by a prefix for older members', (t) => {
  const stale = { fault: 'web has changed', isStale: true };
  const sent = encodeProposalRefusal(stale);
  t.equal(sent.fault, 'stale: web has changed');
  t.strictSame(decodeProposalRefusal({ ...sent, fault: 'any wording' }), stale);
  t.strictSame(decodeProposalRefusal({ fault: sent.fault }), stale, 'from an older member');
  const other = { fault: 'ESTALE: stale file handle', isStale: false };
  t.strictSame(decodeProposalRefusal(encodeProposalRefusal(other)), other);
  t.end();
});
