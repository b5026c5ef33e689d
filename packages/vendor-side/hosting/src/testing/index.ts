// What the tests of other packages use. It is not published.

export { memoryStorage } from '../storage/memory-storage.ts';
export { MemoryDatabase } from '../storage/testing/memory-database.ts';
export type { PlantedFault } from '../storage/testing/memory-store.ts';
export type { MemoryTables } from '../storage/testing/memory-tables.ts';
