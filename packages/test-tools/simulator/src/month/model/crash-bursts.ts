// What guarantee L11 Crashed processes promises to a small team, without the server's accounting of spares.

/** So many restarts in a row get their predecessor's seat. All but the last also free a seat that they don't need. */
export const restartsPerBurst = 4;

/**
 * The crashes that were reported since the budget was surely full. After the last crash of a burst, that takes one hold
 * for each of its crashes, and at most four.
 */
export function crashesInBurst(nowMs: number, reports: readonly { readonly atMs: number }[], holdMs: number): number {
  let crashes = 0;
  let overAtMs = -Infinity;
  for (const { atMs } of reports) {
    crashes = atMs < overAtMs ? crashes + 1 : 1;
    overAtMs = atMs + Math.min(crashes, restartsPerBurst) * holdMs;
  }
  return nowMs < overAtMs ? crashes : 0;
}
