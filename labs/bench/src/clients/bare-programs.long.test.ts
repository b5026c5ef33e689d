import { needs } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { expect, it } from 'vitest';

const programs = (suffix: string) =>
  ['bare/handshake', 'workers/workers'].map((name) => `../../labs/bench/${name}.${suffix}`);

// The linters run in the directory of each client, for its configuration. Those for Java check the whole repository.
it.for([
  ['black', 'python', '--check', '--config=pyproject.toml', ...programs('py')],
  ['flake8', 'python', ...programs('py')],
  ['clang-format', 'c', '--dry-run', '-Werror', '--style=file:.clang-format', ...programs('c')],
] as const)('the measured programs pass %s', async ([command, client, ...args], { skip }) => {
  skip(needs(command) !== '', needs(command));
  expect(await outputOf([command, ...args], inRepository(`clients/${client}`))).toBe('');
});
