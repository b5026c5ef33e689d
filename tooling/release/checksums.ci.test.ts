import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { root } from '../workspace/process.mjs';
import { writeChecksums } from './checksums.mjs';

const page = readFileSync(join(root, 'docs/run/install.md'), 'utf8');
const [, verify = 'false'] = /```sh verify\n(.*?)```/s.exec(page) ?? [];

let directory: TemporaryDirectory;
const run = (script: string) => sh(script, directory.path);
const sign = (key?: string) => writeChecksums(directory.path, [directory.at('lic'), directory.at('lic.exe')], key);

beforeEach(async ({ skip }) => {
  directory = await TemporaryDirectory.make();
  skip(spawnSync('which', ['ssh-keygen']).status !== 0, 'needs ssh-keygen');
  await run("for key in releaser other; do ssh-keygen -q -t ed25519 -N '' -f $key; done; echo 1 >lic; echo 2 >lic.exe");
  await sign(directory.at('releaser'));
});
afterEach(() => directory[Symbol.asyncDispose]());

it('the commands of install.md verify the files that were downloaded', async () => {
  expect(await run(`rm lic.exe\n${verify}`)).toMatch(/^Good "file" signature.*\nlic: OK\n$/);
});

it.for([
  ['a changed file', 'echo 3 >lic', 'lic: FAILED'],
  ['a changed file with its checksum', 'echo 3 >lic; sha256sum lic >SHA256SUMS', 'Could not verify signature'],
  ["another key's signature", 'ssh-keygen -Y sign -n file -f other <SHA256SUMS >SHA256SUMS.sig', 'Could not verify'],
])('they refuse %s, also in a shell that goes on after an error', async ([, change, message]) => {
  await expect(run(`${change}\nset +e\n${verify}`)).rejects.toThrow(message);
});

it('an unsigned release keeps no signature of an earlier one', async () => {
  await sign();
  expect(existsSync(directory.at('SHA256SUMS.sig'))).toBe(false);
});

it.for([
  ['LIC_RELEASE_KEY=absent', /LIC_RELEASE_KEY names .*absent, which is not a file/],
  ['LIC_RELEASE_KEY=lic', /must name an SSH key/],
  ['LIC_RELEASE_KEY=releaser LIC_NODE=lic', /it is not Node/],
] as const)('a release with %s fails before it builds', async ([settings, message]) => {
  const output = await run(`! ${settings} node '${root}tooling/run.mjs' release out 2>&1`);
  expect(output).toMatch(message);
  expect(output).not.toContain('Building');
});
