import { expect, it } from 'vitest';
import { canContinue } from './lineage.ts';
import { planReplacement } from './plan-replacement.ts';
import { search } from './testing/history.ts';

const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed);
const messagesOf = async (plan: typeof planReplacement): Promise<string> =>
  (await search(seeds(20), { plan, isOnePeriod: true })).map(({ message }) => message).join('\n');

it('ends each history with one granting triad that can pull', async () => {
  // Each of these once ended with machines that waited for ever.
  const regressions = [178, 183, 238, 5149, 764719429, 764719494, 764719673];
  expect(await search(regressions, { isOnePeriod: true })).toEqual([]);
  // In 34, a machine waits for over a month after its acceptance. In 35, an admission has an expired file.
  // In 1419269089, an old server returns between a restore and its start.
  // In 603553463, two stopped servers are set up again after the third was recovered.
  expect(await search([...seeds(20), 34, 35, 1419269089, 603553463])).toEqual([]);
}, 120_000);

it('finds a plan that does not check the vendor', async () => {
  const messages = await messagesOf((machine, acceptance, survey) => {
    const { vendor } = acceptance.license;
    const servers = machine.servers.map((one) => ({ ...one, license: { ...one.license, vendor } }));
    return planReplacement({ ...machine, servers }, acceptance, survey);
  });
  expect(messages).toContain("has touched another vendor's server");
}, 120_000);

it('finds a plan that does not wait for the old server', async () => {
  const messages = await messagesOf((machine, acceptance, survey) => {
    const sightings = survey.sightings.filter(({ inForce }) => canContinue(inForce, acceptance));
    return planReplacement(machine, acceptance, { ...survey, sightings });
  });
  expect(messages).toContain('Two pools');
}, 120_000);
