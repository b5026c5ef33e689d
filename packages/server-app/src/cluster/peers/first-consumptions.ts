// A request that was in flight when two instances parted may be in both logs: a recovery commits the survivor's last
// entries, and the client has repeated the request at the other side. Before ledger version 16 the usage record has
// no request ids, so such a consumption can only be guessed from its user, host, feature, count and time.

import { sha256Hex, type UsageLine } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import * as z from 'zod';

export const consumptionLimits = {
  /** A client repeats a request within this time, ms. */
  repeatMs: 30_000,
  /** The most consumptions in one answer, which has to fit into a control frame. */
  inAnswerMax: 16,
  /** The most consumptions that are compared. */
  comparedMax: 256,
} as const;

/** A consumption without its names: a short hash, and its time in ms. */
export const consumptionMarkSchema = z.tuple([z.string().max(16), z.int()]);
export type ConsumptionMark = z.infer<typeof consumptionMarkSchema>;

type Consumption = Extract<UsageLine, { kind: 'consumed' }>;

/** The consumptions that may have been in flight. `lines` begin with the first record that the other instance lacks. */
export function firstConsumptions(lines: readonly string[]): readonly ConsumptionMark[] {
  const records = lines.flatMap((line) => parseUsageLine(line) ?? []);
  const [first] = records;
  if (first === undefined) return [];
  const untilMs = Date.parse(first.at) + consumptionLimits.repeatMs;
  return records.flatMap((record) =>
    record.kind === 'consumed' && Date.parse(record.at) <= untilMs ? [markOf(record)] : [],
  );
}

/** Returns a function that says whether the other instance has counted a record too. Each mark matches only once. */
export function countedIn(marks: readonly ConsumptionMark[]): (record: UsageLine) => boolean {
  const left = [...marks];
  return (record) => {
    if (record.kind !== 'consumed' || left.length === 0) return false;
    const [hash, atMs] = markOf(record);
    const at = left.findIndex((mark) => mark[0] === hash && Math.abs(mark[1] - atMs) <= consumptionLimits.repeatMs);
    if (at >= 0) left.splice(at, 1);
    return at >= 0;
  };
}

function markOf({ user, host, feature, version, count, at }: Consumption): ConsumptionMark {
  return [sha256Hex(JSON.stringify([user, host, feature, version, count])).slice(0, 16), Date.parse(at)];
}
