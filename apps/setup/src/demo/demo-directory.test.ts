import { readdir, writeFile } from 'node:fs/promises';
import { checkPolicy, parsePolicy } from '@lic/core/internal/policy-text';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { demoDemands } from './demands.ts';
import { demoSizes, prepareDemoDirectory } from './demo-directory.ts';
import { demoFeatures } from './features.ts';
import { demoPeople } from './people.ts';
import { demoPolicy } from './policy.ts';

describe('the demo', () => {
  const prepare = (directory: string, overrides = {}) =>
    prepareDemoDirectory({ directory, basePort: 1, overrides }, demoSizes.small);

  it("leaves a directory alone that is not a demo's", async () => {
    await using directory = await TemporaryDirectory.make();
    await writeFile(directory.at('license.json'), 'a real license');
    await expect(prepare(directory.path)).rejects.toThrow('contains files that are not from a demo');
    expect(await readdir(directory.path)).toEqual(['license.json']);
  });

  it.each(['data', 'license', 'identity', 'vendorKey', 'consensus'])('refuses --set %s', async (key) => {
    await using directory = await TemporaryDirectory.make();
    await expect(prepare(directory.path, { [key]: 'elsewhere' })).rejects.toThrow(`--set ${key} can't be used`);
    expect(await readdir(directory.path)).toEqual([]);
  });

  it.each(Object.entries(demoSizes))('has a policy that fits its license, at the size %s', (_name, { users }) => {
    const people = demoPeople(users);
    expect(new Set(people.map(({ user }) => user)).size).toBe(users);
    expect(checkPolicy(parsePolicy(demoPolicy(people, 'after')), demoFeatures(users, 0))).toEqual([]);
  });

  it('has about 420 holders', () => {
    expect(demoDemands(demoPeople(600)).reduce((sum, { holders }) => sum + holders, 1)).toBeCloseTo(420, -1);
  });
});
