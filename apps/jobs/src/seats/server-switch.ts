import type { Runtime } from '@lic/interfaces';
import type { SeatEvent } from './held-seats.ts';

/** A disconnect within this time after a server announced a switch is a part of that switch. */
const switchMsMax = 15_000;

/** Describes a planned switch to another server. */
export function switchingText({ to, reason }: Extract<SeatEvent, { event: 'moving' }>): string {
  return `switching to ${to ?? 'another server'} (${reason})`;
}

/** Returns a function that is given every event, and recognizes the disconnect that a planned switch causes. */
export function announcedSwitches(runtime: Pick<Runtime, 'now'>): (event: SeatEvent) => boolean {
  let untilMs = Number.NEGATIVE_INFINITY;
  return ({ event }) => {
    if (event === 'moving') untilMs = runtime.now() + switchMsMax;
    if (event === 'resumed') untilMs = Number.NEGATIVE_INFINITY;
    return event === 'reconnecting' && runtime.now() < untilMs;
  };
}
