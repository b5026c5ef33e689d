import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { accessProofCases } from '../../testing/vectors/access-proofs.ts';
import { decisionCase } from '../../testing/vectors/decisions.ts';
import { proxyCases } from '../../testing/vectors/proxies.ts';
import { hostCases, storeCases, timeCases } from '../../testing/vectors/rules.ts';
import { settingCases, textCases } from '../../testing/vectors/sources.ts';

const decisions = await Promise.all(Array.from({ length: 60 }, (_, seed) => decisionCase(seed)));

it.each(
  Object.entries({
    settings: settingCases,
    'license-texts': textCases,
    'host-ids': hostCases,
    proxies: proxyCases,
    'access-proofs': accessProofCases,
    'local-decisions': decisions,
    'local-time': timeCases,
    'local-stores': storeCases,
  }),
)('the published %s.json has the results of this client', (name, cases) => {
  const file = new URL(`../../../../core/vectors/${name}.json`, import.meta.url);
  const text = `[\n${cases.map((one) => JSON.stringify(one)).join(',\n')}\n]\n`;
  if (process.env.LIC_GENERATE === '1') writeFileSync(file, text);
  expect(readFileSync(file, 'utf8')).toBe(text);
});

it("the seats of other languages' clients count exactly like those in the ledger", async () => {
  for (const [seed, decided] of decisions.entries()) expect(await decisionCase(seed, true)).toEqual(decided);
});
