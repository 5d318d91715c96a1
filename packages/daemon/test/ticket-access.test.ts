/** Tests that ACLs apply to tickets like any other part of the status section. */
import { aclPermissionsFor } from '@holdfast/cib';
import t from 'tap';
import { ticketChangeRefusal } from '#src/api/access/ticket-access.js';
import { readingOf } from './support/acl-reading.js';

const GRANT = { ticket: 'A', values: { granted: 'true' }, user: 'ann' };
const CLEANUP = { ticket: 'A', values: {}, cleanup: true, user: 'ann' };

void t.test("a change needs write access to the ticket's element", (t) => {
  for (const [kind, xpath, isAllowed] of [
    ['write', '/cib', true],
    ['write', '/cib/status/tickets', true],
    ['write', "//ticket_state[@id='A']", true],
    ['write', "//ticket_state[@id='B']", false],
    ['write', '/cib/configuration', false],
    ['write', '//node_state', false],
    ['read', '/cib', false],
  ] as const) {
    const reading = readingOf(`<acl_permission id="p" kind="${kind}" xpath="${xpath}"/>`);
    const permissions = aclPermissionsFor(reading.root, { name: 'ann', groups: [] });
    for (const params of [GRANT, CLEANUP]) {
      const refusal = ticketChangeRefusal({ kind: 'rules', permissions }, reading, params);
      t.equal(refusal?.code, isAllowed ? undefined : 'forbidden', `${kind} ${xpath}`);
    }
  }
  t.end();
});
