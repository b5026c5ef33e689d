import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';

const directory = 'packages/shared/sockets/src/node/private-apis';
const privateNames = /\b_(handle|parent|socket|receiver|sender|consumed|(read|writ)ableState)\b|resetAnd(Closing)/;

test(`private parts of Node and ws are used only in ${directory}`, () => {
  const files = sourceFiles(/\.(tsx?|[mc]js)$/).filter((path) =>
    privateNames.test(readFileSync(join(root, path), 'utf8')),
  );
  expect(files).toContain(`${directory}/socket-handle.ts`);
  expect(files.filter((file) => !file.startsWith(directory))).toEqual([]);
});
