import t from 'tap';
import {
  beginAttempt,
  endAttempt,
  failureFor,
  hangOf,
  isAttemptDue,
  newSeries,
} from '#src/series.js';

void t.test('one request that hangs is not a failure, but two are', (t) => {
  const series = newSeries();
  for (let now = 0; now < 20_000; now += 1000)
    if (isAttemptDue(series, 20_000, now)) beginAttempt(series, now, now);
  const verdicts = [...series.running.keys()].map((attempt) => {
    endAttempt(series, attempt, { result: 'failed', reason: 'no response' }, attempt + 20_000);
    return failureFor(series, 20_000);
  });
  t.strictSame(verdicts, [undefined, 'no response']);
  t.end();
});

void t.test('a hang is reported at the first timeout if the next request hangs too', (t) => {
  const series = newSeries();
  for (const now of [0, 5000]) beginAttempt(series, now, now);
  t.equal(hangOf(series, 20_000), undefined);
  endAttempt(series, 0, { result: 'failed', reason: 'no response' }, 20_000);
  t.equal(hangOf(series, 20_000), 'no response');
  endAttempt(series, 5000, { result: 'passed' }, 21_000);
  t.equal(hangOf(series, 20_000), undefined);
  t.end();
});

void t.test('the verdict comes at the timeout, whatever the reviews have drifted', (t) => {
  for (const reviewMs of [990, 1000, 1010]) {
    const series = newSeries();
    series.passedAt = 0;
    let now = 0;
    for (; failureFor(series, 22_000) === undefined; now += reviewMs) {
      if (!isAttemptDue(series, 22_000, now)) continue;
      beginAttempt(series, now, now);
      endAttempt(series, now, { result: 'failed', reason: 'refused' }, now);
    }
    t.ok(now - reviewMs < 23_000, `${reviewMs} ms`);
  }
  t.end();
});
