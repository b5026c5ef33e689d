/**
 * Measures one row of the ledger's costs: `node --expose-gc ledger.js GRANTS RULES` prints a `LedgerCost` as JSON. It
 * runs in its own process, because a heap used by earlier rows would distort the result.
 */
import { setImmediate } from 'node:timers/promises';
import type { Ledger } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { checkPolicy, parsePolicy } from '@lic/core/internal/policy-text';
import { runtime } from '@lic/runtime';
import { PolicyReviewer } from '@lic/server-app/internal';
import { quantile } from '@lic/support/quantiles';
import { BlockingTime, durationOf, longestBlockOf } from './blocking-time.ts';
import type { LedgerCost } from './cost.ts';
import { FilledLedger } from './filled-ledger.ts';
import { policyOfManyRules } from './rules.ts';

const warmUpPairs = 20_000;
const batches = 15;
const pairsPerBatch = 2_000;

const [grants = 1_000, rules = 0] = process.argv.slice(2).map(Number);
process.stdout.write(`${JSON.stringify(await measure(grants, rules > 0))}\n`);

async function measure(grants: number, isWithRules: boolean): Promise<LedgerCost> {
  const text = policyOfManyRules();
  const document = parsePolicy(text);
  const filled = new FilledLedger(grants);
  const { ledger } = filled;
  const issues = checkPolicy(document, ledger.license()!.features);
  if (issues.length > 0) throw new Error(JSON.stringify(issues.slice(0, 5)));
  const bareBytes = heapBytes();
  if (isWithRules) await filled.loadPolicy(text, document);
  const emptyBytes = heapBytes();
  const headBytes = bytesOf((await takeSnapshot(ledger)).chunks);
  let longestCommandMs = 0;
  const fillMs = durationOf(() => {
    for (let i = 0; i < grants; i++)
      longestCommandMs = Math.max(
        longestCommandMs,
        durationOf(() => filled.take(i)),
      );
  });
  const heapBytesPerGrant = (heapBytes() - emptyBytes) / grants;
  const snapshot = await takeSnapshot(ledger);
  const restoreStopMs = await restore(snapshot.chunks);

  // The restored copy is garbage, and collecting it would slow down the next batches.
  heapBytes();
  for (let i = 0; i < warmUpPairs; i++) filled.checkOutAndIn(i);
  const pairsPerSecond = rateOf((i) => filled.checkOutAndIn(warmUpPairs + i));
  for (let i = 0; i < pairsPerBatch; i++) filled.checkOutDenied(i);
  const denialsPerSecond = rateOf((i) => filled.checkOutDenied(pairsPerBatch + i));

  const previewStopMs = await longestBlockOf(async () => {
    const read = await new PolicyReviewer({ runtime }).readForCheck({ text, features: ledger.license()!.features });
    for (const looking = ledger.previewPolicy(read.document); looking.next().done !== true; ) await setImmediate();
  });
  return {
    grants,
    rules: isWithRules ? document.rules.length : 0,
    fillPerSecond: (grants / fillMs) * 1_000,
    longestCommandMs,
    commandsPerSecond: 2 * pairsPerSecond,
    denialsPerSecond,
    heapBytesPerGrant,
    policyHeapBytes: emptyBytes - bareBytes,
    snapshotBytesPerGrant: (bytesOf(snapshot.chunks) - headBytes) / grants,
    snapshotStopMs: snapshot.longestMs,
    restoreStopMs,
    previewStopMs,
    policyStopMs: await longestBlockOf(() => filled.loadPolicy(text, document)),
  };
}

/** The median of the batches, so that pauses of the machine don't count. */
function rateOf(run: (i: number) => void): number {
  const perSecond = Array.from({ length: batches }, (_, batch) => {
    const ms = durationOf(() => {
      for (let i = 0; i < pairsPerBatch; i++) run(batch * pairsPerBatch + i);
    });
    return (pairsPerBatch / ms) * 1_000;
  });
  return quantile(perSecond, 0.5);
}

async function takeSnapshot(ledger: Ledger): Promise<{ readonly chunks: Uint8Array[]; readonly longestMs: number }> {
  const blocking = new BlockingTime();
  const chunks: Uint8Array[] = [];
  for await (const chunk of ledger.snapshot()) {
    chunks.push(chunk);
    await blocking.pause();
  }
  return { chunks, longestMs: blocking.end() };
}

function bytesOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}

async function restore(chunks: readonly Uint8Array[]): Promise<number> {
  const target = createLedger({ verifyLicense: () => undefined });
  const blocking = new BlockingTime();
  await target.restore(
    (async function* () {
      for (const chunk of chunks) {
        yield chunk;
        await blocking.pause();
      }
    })(),
  );
  return blocking.end();
}

/** Measures after a garbage collection, so that only live memory counts. */
function heapBytes(): number {
  if (globalThis.gc === undefined) throw new Error('Run this with --expose-gc: without it the heap is mostly garbage.');
  // Some objects, such as tables of weak references, are freed only by a second collection.
  for (let i = 0; i < 2; i++) globalThis.gc();
  return process.memoryUsage().heapUsed;
}
