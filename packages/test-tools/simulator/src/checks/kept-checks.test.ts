import { expect, it } from 'vitest';
import { KeptChecks } from './kept-checks.ts';
import type { Leadership } from './leadership.ts';

/**
 * A fixture at 60 s. `client-1` and the servers are undisturbed since `calmSinceMs`, and a failover takes at most 9 s.
 */
function checks(calmSinceMs: number | undefined, isSteady = true) {
  const broken: string[] = [];
  let leadership: Leadership | undefined;
  const kept = new KeptChecks({
    nowMs: () => 60_000,
    fail: (promise, message) => void broken.push(`${promise}: ${message}`),
    calmSinceMs: (hosts) => (hosts.includes('client-2') ? undefined : calmSinceMs),
    leadership: () => leadership,
    isSteady,
    backMsMax: 9_000,
  });
  const gain = (server: string): void => {
    leadership = { server, term: 1, atMs: 0, index: 0 };
    kept.check();
  };
  return { kept, gain, broken };
}

it('finds a client that lost its seat while it could reach a quorum', () => {
  const { kept, broken } = checks(20_000);
  kept.lost('client-1', 'g1');
  kept.reclaimed('client-1', 'g2');
  kept.lost('client-2', 'g3');
  expect(broken).toEqual([
    'kept: client-1 was told that g1 is lost, although a quorum is up and nothing has gone wrong for 40000 ms',
    'kept: client-1 was told that g2 was reclaimed, although a quorum is up and nothing has gone wrong for 40000 ms',
  ]);
});

it('accepts a loss during a failover, or without a healthy quorum', () => {
  for (const calmSinceMs of [55_000, undefined]) {
    const { kept, gain, broken } = checks(calmSinceMs);
    kept.lost('client-1', 'g1');
    gain('primary');
    gain('secondary-1');
    expect(broken).toEqual([]);
  }
});

it('finds an unexplained change of leader when none is allowed', () => {
  const steady = checks(20_000);
  steady.gain('primary');
  expect(steady.broken).toEqual([]);
  steady.gain('secondary-1');
  expect(steady.broken).toEqual([
    'kept: primary lost leadership, although a quorum is up and nothing has gone wrong for 40000 ms',
  ]);
  const operated = checks(20_000, false);
  operated.gain('primary');
  operated.gain('secondary-1');
  expect(operated.broken).toEqual([]);
});
