// Records which mutants a test file reaches. Vitest runs this module again before each file.
import { afterAll, beforeAll } from 'vitest';

const reachedMutants = new Set<number>();
Object.assign(globalThis, { reachedMutants });

let loaded: number[] = [];
beforeAll(() => {
  loaded = [...reachedMutants];
});

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the wanted fixtures from this pattern.
afterAll(({}, file) => void Object.assign(file.meta, { loaded, reached: [...reachedMutants] }));
