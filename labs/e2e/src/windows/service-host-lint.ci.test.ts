import { readdir } from 'node:fs/promises';
import { needs } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { expect, it } from 'vitest';

const inRoot = (...command: readonly string[]) => outputOf(command, inRepository('.'));

it("the service host passes clang-format and clang-tidy with the C client's settings", async ({ skip }) => {
  const missing = needs('clang-format', 'clang-tidy', 'x86_64-w64-mingw32-gcc');
  skip(missing !== '', missing);
  const names = (await readdir(inRepository('packaging/windows'))).filter((name) => /\.[ch]$/.test(name));
  const files = [...names.map((name) => `packaging/windows/${name}`), 'labs/e2e/src/windows/scripted-server.c'];
  const format = ['clang-format', '--style=file:clients/c/.clang-format', '--dry-run', '--Werror'];
  expect(await inRoot(...format, ...files)).toBe('');
  const tidy = ['clang-tidy', '--quiet', '--config-file=clients/c/.clang-tidy', '--header-filter=packaging/windows'];
  const flags = ['--target=x86_64-w64-mingw32', '-std=c2x', '-D__USE_MINGW_ANSI_STDIO=0'];
  expect(await inRoot(...tidy, ...files.filter((file) => file.endsWith('.c')), '--', ...flags)).toBe('');
});
