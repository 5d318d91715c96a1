/** `crm explain` while the address of a lost node is borrowed. */
import t from 'tap';
import { BROKEN_DEVICE, given } from '../../support/troubled-pair.js';

void t.test('a borrowed address does not wait for the fencing', async (t) => {
  const status = { loans: [{ resource: 'web', borrower: 'haone' }] };
  const { ask } = await given(t, { ...BROKEN_DEVICE, status });
  t.match(
    (await ask('explain web')).out,
    /^web is served by haone, which has borrowed it until hatwo/,
  );
  t.match((await ask('explain fence')).out, /^hatwo is not confirmed off\b(?!, so)/);
});
