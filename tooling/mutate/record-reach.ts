// Records which mutants a test file reaches. Vitest runs this module again before each file.
// biome-ignore-all lint/correctness/noEmptyPattern: Vitest reads the wanted fixtures from this pattern.
import { afterAll, beforeAll } from 'vitest';

// A file whose tests are all skipped runs no hooks, so what it has loaded counts for the next file.
const { reachedMutants = new Set<number>() } = globalThis as { reachedMutants?: Set<number> };
Object.assign(globalThis, { reachedMutants });

beforeAll(({}, file) => void Object.assign(file.meta, { loaded: [...reachedMutants] }));
afterAll(({}, file) => {
  Object.assign(file.meta, { reached: [...reachedMutants] });
  reachedMutants.clear();
});
