import { Batcher } from './batcher.ts';
import { sharedLimits } from './shared-limits.ts';
import type { CustomerChange, CustomerRow, LoadedCustomer, SharedStore, Takeover } from './shared-store.ts';
import type { SpaceWatch } from './space-watch.ts';

/** The calls of a store for one customer each. Those that are made at the same time share a statement. */
export interface StoreBatches {
  readonly describe: Batcher<string, CustomerRow | undefined>;
  readonly take: Batcher<Takeover, boolean>;
  readonly load: Batcher<string, LoadedCustomer | undefined>;
  readonly write: Batcher<CustomerChange, boolean>;
}

export function batchesOf(store: SharedStore, space: SpaceWatch): StoreBatches {
  const { descriptions, takeovers, loads, writes } = sharedLimits;
  return {
    describe: new Batcher({ ...descriptions, send: async (labels) => inOrderOf(labels, await store.describe(labels)) }),
    take: new Batcher({ ...takeovers, send: (batch) => space.watch(store.take(batch)) }),
    load: new Batcher({ ...loads, send: async (labels) => inOrderOf(labels, await store.load(labels)) }),
    write: new Batcher({ ...writes, bytesOf, send: (batch) => space.watch(store.write(batch)) }),
  };
}

/** The row of each label, or undefined if it has none. */
export function inOrderOf<Row extends { readonly label: string }>(
  labels: readonly string[],
  rows: readonly Row[],
): (Row | undefined)[] {
  const byLabel = new Map(rows.map((row) => [row.label, row]));
  return labels.map((label) => byLabel.get(label));
}

function bytesOf({ operation }: CustomerChange): number {
  if (operation.kind === 'append' || operation.kind === 'cutLog')
    return operation.entries.reduce((sum, { data }) => sum + data.length, 0);
  if (operation.kind === 'compact') return operation.snapshot.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  return operation.kind === 'appendFile' ? operation.bytes.length : 0;
}
