import { needs } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { expect, it } from 'vitest';

const bare = '../../labs/bench/bare';

// The linters run in the directory of each client, for its configuration. Those for Java check the whole repository.
it.for([
  ['black', 'python', '--check', '--config=pyproject.toml', `${bare}/handshake.py`],
  ['flake8', 'python', `${bare}/handshake.py`],
  ['clang-format', 'c', '--dry-run', '-Werror', '--style=file:.clang-format', `${bare}/handshake.c`],
] as const)('the bare programs pass %s', async ([command, client, ...args], { skip }) => {
  skip(needs(command) !== '', needs(command));
  expect(await outputOf([command, ...args], inRepository(`clients/${client}`))).toBe('');
});
