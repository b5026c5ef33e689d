import { describe, expect, it } from 'vitest';
import type { ClientUnderTest } from '../clients/client-under-test.ts';
import { javascriptClient } from '../clients/javascript.ts';
import { registeredClients } from '../clients/registration.ts';
import { explanation, replayNotes } from '../report.ts';
import { exit, type Result } from '../runner/run-suite.ts';
import type { Subject } from '../runner/scenario.ts';

/** All clients of this repository, or the one that `LIC_CLIENT` names. JavaScript's is bundled from its sources. */
export function chosenClients(directory: string): readonly ClientUnderTest[] {
  const all = [javascriptClient(directory, []), ...registeredClients()];
  const name = process.env['LIC_CLIENT'];
  const chosen = all.filter(({ id }) => !name || id === name);
  if (chosen.length === 0) throw new Error(`LIC_CLIENT must be one of ${all.map(({ id }) => id).join(', ')}.`);
  return chosen;
}

/** Declares a test for each client and scenario. A hook before them has produced the results. */
export function testResults(
  clients: readonly ClientUnderTest[],
  scenarios: readonly Subject[],
  results: () => readonly Result[],
): void {
  describe.for(clients)('the client for $name', (client) => {
    const resultsOf = (subject: Subject) =>
      results().filter((one) => one.client === client && one.scenario === subject);

    for (const scenario of scenarios)
      it(scenario.name, ({ skip }) => {
        const [result] = resultsOf(scenario);
        // Some reporters hide the console's output of a test that passes.
        for (const note of resultsOf(scenario).flatMap(replayNotes)) process.stderr.write(note);
        if (result?.outcome === 'skipped') skip(result.reason);
        expect(result?.outcome, result && explanation(result)).toBe('passed');
      });

    it(exit.name, ({ skip }) => {
      if (client.missing !== '') skip(client.missing);
      expect(resultsOf(exit).map(explanation)).toEqual([]);
    });
  });
}
