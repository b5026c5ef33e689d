import { readFileSync } from 'node:fs';
import { inRepository } from '@lic/support/repository';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { summary } from './report.ts';
import { runSuite } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';

const page = (path: string): string => readFileSync(inRepository(`docs/guides/${path}`), 'utf8');

it('the built JavaScript client passes the quick scenarios against fake servers', async () => {
  await using directory = await TemporaryDirectory.make();
  const clients = [javascriptClient(directory.path)];
  const quick = scenarios.filter((scenario) => scenario.triad === undefined && scenario.isSlow !== true);
  const results = await runSuite({ clients, scenarios: quick });
  expect(summary(clients, results)).toBe(`JavaScript: ${quick.length} passed, 0 failed`);
  // The bundler names each file that it has read.
  expect(readFileSync(directory.at('driver.mjs'), 'utf8')).toContain('packages/client/dist/node.js');
});

it('scenarios have different names', () => {
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(scenarios.length);
});

it('each attempt in docs/guides/vendor/security.md that a client has to resist has a scenario', () => {
  const rows = page('vendor/security.md')
    .split(/^## /m)
    .flatMap((section) =>
      [...section.matchAll(/^\| (?!Attempt |Who )(.+?) \| (.+?) \|(.*)$/gm)].map(
        ([, attempt = '', defence = '', test]) => ({
          attempt,
          concernsClients:
            section.startsWith('The author of a fake server') ||
            test?.includes('labs/conformance/') === true ||
            /\b(the client|clients|products) (accept|check|hold|refuse|trust|verif)/i.test(defence),
        }),
      ),
    );
  const listed = rows.filter(({ concernsClients }) => concernsClients).map(({ attempt }) => attempt);
  expect(new Set(scenarios.flatMap(({ attempts = [] }) => attempts))).toEqual(new Set(listed));
});
