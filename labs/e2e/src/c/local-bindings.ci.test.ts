import { existsSync } from 'node:fs';
import { compileCpp, compileFortran, missingFor } from '@lic/support/bindings-build';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { trial } from './licenses.ts';

it.for([
  ['C++', 'cpp/tests/without_servers.cpp', compileCpp, missingFor.cpp],
  ['Fortran', 'fortran/tests/without_servers.f90', compileFortran, missingFor.fortran],
] as const)(
  'a product in %s runs as a trial, and on a file once it opts in, and installs a license',
  { timeout: 600_000 },
  async ([, source, compile, missing], { skip }) => {
    skip(missing() !== '', missing());
    await using directory = await TemporaryDirectory.make();
    const program = await compile(inRepository(`clients/${source}`), directory.at('product'));
    const withoutSetting = ['env', 'LIC_SERVERS=', `XDG_CONFIG_HOME=${directory.path}`];
    const output = await outputOf([...withoutSetting, program, trial.vendorKey, trial.path, directory.at('store')]);
    const installed = `${directory.at('acme/licenses/installed-TRIAL.lic')}\n`.repeat(2);
    expect(output).toBe(`trial\nLOCAL_LICENSES_DISABLED\nfile\nNO_SEATS\nsolve small ${trial.path}\n${installed}`);
    expect(existsSync(directory.at('store'))).toBe(true);
  },
);
