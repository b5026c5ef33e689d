import { protocolLimits } from '@lic/protocol/internal';
import { expect, test, vi } from 'vitest';
import type { Holding } from './holding.ts';
import { Holdings } from './holdings.ts';

const at = (ms: number) => ({ monotonicMs: ms, wallMs: ms });

function hold(holdings: Holdings, seq: number, leaseMs = 10_000): Holding {
  const request = { feature: 'cad', version: '1.0', count: 1 };
  const times = { sinceMs: 0, leaseMs, reclaim: 'lease', state: 'active' } as const;
  const grant = { ...request, ...times, id: `g${seq}`, checkoutSeq: seq };
  return holdings.add({ request, grant }, undefined);
}

test('the shortest lease follows the grants that are held', () => {
  const holdings = new Holdings(() => {});
  const held = [10_000, 10_000, 20_000].map((leaseMs, seq) => hold(holdings, seq, leaseMs));
  const shortest = held.map((holding) => {
    holdings.end(holding, 'checkedIn');
    return holdings.shortestLeaseMs;
  });
  expect(shortest).toEqual([10_000, 20_000, Infinity]);
});

test('an answer or a checkin reads no other grant, also after a loss', () => {
  const holdings = new Holdings(() => {});
  const [other, first, second] = [hold(holdings, 1), hold(holdings, 2), hold(holdings, 3)];
  const readLease = vi.spyOn(other, 'leaseMs', 'get');
  let isLost = false;
  const readLoss = vi.fn(() => isLost);
  Object.defineProperty(other, 'isLost', {
    get: readLoss,
    set: (value: boolean) => {
      isLost = value;
    },
  });
  const reads = [readLease, readLoss];
  const checkIn = (holding: Holding, nowMs: number): void => {
    holdings.end(holding, 'checkedIn');
    holdings.checkLeases(at(nowMs));
    holdings.nextCheckMs(nowMs);
    for (const read of reads) expect(read).not.toHaveBeenCalled();
  };
  holdings.confirm(0, at(0));
  checkIn(first, 1);
  holdings.checkLeases(at(10_000));
  for (const read of reads) read.mockClear();
  checkIn(second, 10_000);
});

test('a heartbeat lists no more idle times than the protocol allows', { tags: 'slow' }, () => {
  const holdings = new Holdings(() => {});
  for (let seq = 0; seq <= protocolLimits.grantsMax; seq++) holdings.active(hold(holdings, seq), at(0));
  expect(holdings.idle(1)).toHaveLength(protocolLimits.grantsMax);
});
