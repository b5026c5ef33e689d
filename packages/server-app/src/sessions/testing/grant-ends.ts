import { expect } from 'vitest';
import type { TestTriad } from './test-triad.ts';

/** A feature with a longer lease than the default, and its hold. */
export const cam = { name: 'cam', count: 1, leaseSeconds: 20 } as const;
export const camHoldMs = 25_000;

/** The time that messages and commits in flight may take, and the pause between two checks of the reclaim timers. */
const inFlightMs = 50;
const pollMs = 200;

/** Lets time pass, and expects that the leader ends the grant in `inMs`, and no sooner. */
export async function expectEnd(triad: TestTriad, { id }: { readonly id: string }, inMs: number): Promise<void> {
  await triad.pass(inMs - inFlightMs);
  expect(triad.ledger.grant(id), 'the grant has ended too early').toBeDefined();
  await triad.pass(2 * inFlightMs + pollMs);
  expect(triad.ledger.grant(id), 'the grant has not ended in time').toBeUndefined();
}
