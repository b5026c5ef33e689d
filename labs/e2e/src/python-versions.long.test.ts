import { existsSync } from 'node:fs';
import { inTool } from '@lic/support/cache';
import { execFileAsync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';

it.for(['3.9', '3.14'])(
  'the Python client passes its tests on Python %s',
  { timeout: 480_000 },
  async (version, { skip }) => {
    const python = inTool(`python${version}`, `bin/python${version}`);
    skip(!existsSync(python), `needs Python ${version}: see tooling/ci/conda-programs.mjs`);
    const { stderr } = await execFileAsync(python, ['-m', 'unittest'], { cwd: inRepository('clients/python') });
    expect(stderr).toMatch(/Ran [1-9]\d* tests/);
  },
);
