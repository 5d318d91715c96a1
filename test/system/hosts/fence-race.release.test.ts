import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const options = { skip: missingSystemdHosts() };

void t.test('the commands of crm fence race measure and set the delay', options, async (t) => {
  const { one } = await pairFor(t);
  const follow = 'crm fence race | sed -n "s/^    crm/crm --force/p" | sh -e';
  t.match(await one.must('crm fence race'), /for haone: unknown[^]*not been measured/);
  await one.must(follow);
  await one.until('crm_mon -1', /Online: \[ haone hatwo \]/);
  await one.must(follow);
  const text = await one.must('crm fence race');
  t.match(text, /Shortest safe delay for haone: (\d+s) \(now \1\)/, text);
  t.match(await one.must('crm fence race --json'), /"configuredMs": (\d+),\s+"shortestMs": \1,/);
});
