import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { startFloods } from '../flood/flood.ts';
import { deniedCheckouts } from '../flood/kinds.ts';
import type { Report } from '../report/report.ts';

/** The rate limits allow 440 denials a second. The rest is for the batch that is in flight. */
const commandsPerSecondMax = 500;

/** Measures the commands that the servers commit for a client that sends checkouts without awaiting its denials. */
export async function measurePipelining(triad: TriadUnderTest, seconds: number, report: Report): Promise<void> {
  const flood = await startFloods(triad, [deniedCheckouts]);
  // The first second has the bursts.
  await sleep(1_000);
  const before = await committed(triad);
  await sleep(seconds * 1_000);
  const after = await committed(triad);
  await flood.stop();
  const perSecond = ((after.index - before.index) * 1_000) / (after.atMs - before.atMs);
  report.compare({ what: 'committed denials of a pipelining client', unit: '/s' }, spread([perSecond]), {
    atMost: commandsPerSecondMax,
  });
}

async function committed(triad: TriadUnderTest): Promise<{ readonly index: number; readonly atMs: number }> {
  const { servers } = await triad.status();
  return { index: Math.max(...servers.map(({ lastApplied = 0 }) => lastApplied)), atMs: performance.now() };
}
