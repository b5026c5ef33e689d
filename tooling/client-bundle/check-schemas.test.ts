import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inTemporaryDirectory, write } from '../release/files.mjs';
import { root } from '../workspace/process.mjs';
import { checkSchemas } from './check-schemas.ts';

const check = (code: string): Promise<void> =>
  inTemporaryDirectory((directory) => {
    const path = join(directory, 'schema.ts');
    write(path, `import * as z from 'zod';\n${code}`);
    return checkSchemas(root, [path]);
  });

test('refuses a schema that the small zod fails to build', async () => {
  await expect(check('export const name = z.string().trim();')).rejects.toThrow(/lacks:\n.*trim is not a function/);
});

test('refuses missing functions and methods in schemas that are built later, but not in dropped code', async () => {
  const code = `
    const dropped = () => z.url().nullish();
    export const fine = () => z.string().min(1).optional();
    export const pair = () => z.tuple([]);
    export const count = () => z.number().default(1);`;
  await expect(check(code)).rejects.toThrow(/lacks:\n.*schema.ts: var pair.*\n.*schema.ts: var count.*$/);
});
