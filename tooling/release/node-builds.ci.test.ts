import { chmodSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { whyNotAsPinned } from '../ci/newest-node.mjs';
import { sha256Of, write } from './files.mjs';
import { fuse, nodeForWindows, releaseNode } from './node-builds.mjs';

afterEach(() => vi.unstubAllEnvs());

it("the releaser's Node replaces the pinned one, if it has its license text and fits the system", async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('node-v1-linux-x64/bin/node');
  write(path, `#!/bin/sh\n# ${fuse}\nexec '${process.execPath}' "$@"\n`);
  chmodSync(path, 0o755);
  vi.stubEnv('LIC_NODE', path);
  write(directory.at('node-v1-linux-x64/LICENSE'), 'Of another project');
  await expect(releaseNode()).rejects.toThrow("must come with Node's license text");

  write(directory.at('node-v1-linux-x64/LICENSE'), 'Node.js is licensed');
  expect(await releaseNode()).toMatchObject({
    version: process.versions.node,
    sha256: sha256Of(path),
    origin: 'supplied by the releaser, from node-v1-linux-x64',
    licenseText: 'Node.js is licensed',
  });
  vi.stubEnv('LIC_WINDOWS_NODE', path);
  await expect(nodeForWindows()).rejects.toThrow('is not a Node for win32');
});

it('a program that differs from its pin is refused', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('node');
  write(path, 'as pinned');
  const pin = { prefix: directory.path, path, sha256: sha256Of(path) };
  expect(whyNotAsPinned(pin)).toBe('');
  write(path, 'changed');
  expect(whyNotAsPinned(pin)).toContain(`but ${pin.sha256} is pinned`);
});
