// What the tests of other packages use. It is not published.

export { MemoryStore } from './memory-store.ts';
