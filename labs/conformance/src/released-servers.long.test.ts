import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { registeredClients } from './clients/registration.ts';
import { explanation } from './report.ts';
import { runSuite } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';

// CI plays these scenarios only for some releases.
it('all clients work with the servers of every release', { timeout: 1_800_000 }, async ({ skip }) => {
  await using directory = await TemporaryDirectory.make();
  const clients = [javascriptClient(directory.path), ...registeredClients()];
  const onReleases = scenarios.filter(({ triad }) => typeof triad === 'object');
  const results = await runSuite({ clients, scenarios: onReleases, timeoutMs: 120_000 });
  expect(results.filter(({ outcome }) => outcome === 'failed').map(explanation)).toEqual([]);
  for (const result of results) if (result.outcome === 'skipped') skip(result.reason);
  expect(results.length).toBeGreaterThanOrEqual(clients.length * onReleases.length);
});
