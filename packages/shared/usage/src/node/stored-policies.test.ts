import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { afterEach, expect, it } from 'vitest';
import { policyDocuments, policyOf } from '../records/policy-of.ts';
import { msAt, Story } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';
import { StoredPolicies, storedPoliciesMax, storedPolicyCharsMin } from './stored-policies.ts';

const largePolicy = (group: string): string =>
  `policy: 1\ngroups: { ${group}: [ann] }\n#${'-'.repeat(storedPolicyCharsMin)}`;

/** Pushes all policies out of memory, as a new process would find it. */
function forget(): void {
  for (const group of ['a', 'b', 'c']) policyOf(`policy: 1\ngroups: { ${group}: [] }`);
}

afterEach(forget);

async function recorded() {
  const pathOf = await temporaryDirectory();
  const files = await new Story()
    .license(0, { name: 'cad', count: 2 })
    .add(0, 'policy', { text: largePolicy('first') })
    .add(25, 'policy', { text: largePolicy('civil') })
    .hold([50, 75], 'Ann', 'cad')
    .write(pathOf);
  const summary = () => directoryReader(pathOf()).summary({ nowMs: msAt(80) });
  const stored = async () => (await readdir(pathOf('summaries'))).filter((name) => name.startsWith('policy-'));
  return { pathOf, files, summary, stored, first: await summary() };
}

it('lets a new process read the stored policy instead of its text', async () => {
  const { pathOf, summary, stored, first } = await recorded();
  expect(first.groups).toMatchObject([{ group: 'civil' }]);
  forget();
  expect(await summary()).toEqual(first);
  const other = policyDocuments.of(largePolicy('other'));
  for (const name of await stored()) await writeFile(pathOf('summaries', name), gzipSync(JSON.stringify(other)));
  forget();
  expect((await summary()).groups[0]).toMatchObject({ group: 'other' });
});

it('replaces a damaged file', async () => {
  const { pathOf, summary, stored, first } = await recorded();
  const path = pathOf('summaries', (await stored())[0]!);
  const content = await readFile(path);
  await writeFile(path, 'damaged');
  forget();
  expect(await summary()).toEqual(first);
  expect(await readFile(path)).toEqual(content);
});

it('deletes a policy with the files that had it', async () => {
  const { pathOf, files, summary, stored } = await recorded();
  await new StoredPolicies(pathOf('summaries'), true).load(largePolicy('first'));
  expect(await stored()).toHaveLength(2);
  for (const file of files.slice(0, 2)) await rm(file);
  await summary();
  expect(await stored()).toHaveLength(1);
});

it('stores a limited number of policies, and none if it may not write', async () => {
  const pathOf = await temporaryDirectory();
  await new StoredPolicies(pathOf(), false).load(largePolicy('civil'));
  expect(policyDocuments.has(largePolicy('civil'))).toBe(true);
  expect(await readdir(pathOf())).toEqual([]);
  for (let n = 0; n <= storedPoliciesMax; n++) await new StoredPolicies(pathOf(), true).load(largePolicy(`g${n}`));
  expect(await readdir(pathOf())).toHaveLength(storedPoliciesMax);
});
