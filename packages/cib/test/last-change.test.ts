import t from 'tap';
import { lastCibChange } from '@holdfast/cib';

void t.test('the last change shows the user and the client, truncated if long', (t) => {
  const change = (client: string): string => {
    const attributes = { 'update-user': 'ann', 'update-client': client };
    const { user, client: shown } = lastCibChange({ attributes });
    return `${user}: ${shown}`;
  };
  t.equal(change('cibadmin'), 'ann: cibadmin');
  t.equal(change('x'.repeat(60)), `ann: ${'x'.repeat(60)}`);
  t.equal(change('x'.repeat(61)), `ann: ${'x'.repeat(59)}…`);
  t.end();
});
