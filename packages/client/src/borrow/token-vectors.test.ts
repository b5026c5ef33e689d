import { readFileSync } from 'node:fs';
import { errorCode } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { memoryStore } from '../testing/borrow-stores.ts';
import { openBorrow } from './open-borrow.ts';
import { saveBorrow } from './stored-borrow.ts';

interface Vector {
  readonly name: string;
  readonly error: string | null;
  readonly vendorKey: string;
  readonly host: string;
  readonly feature: string;
  readonly version: string;
  readonly nowMs: number;
  readonly token: string;
}

const file = new URL('../../../protocol/conversations/borrow-tokens.json', import.meta.url);
const vectors = JSON.parse(readFileSync(file, 'utf8')) as readonly Vector[];

it.each(vectors)('a published token $name: error $error', async (vector) => {
  const { error, vendorKey, host, feature, version, nowMs, token } = vector;
  const store = memoryStore();
  await saveBorrow(store, { token, markMs: 0 });
  const runtime = { ...createVirtualWorld({ seed: 1 }).runtime(host), now: () => nowMs };
  expect(await openBorrow({ store, vendorKey, host, feature, version, runtime }).then(() => null, errorCode)).toBe(
    error,
  );
});
