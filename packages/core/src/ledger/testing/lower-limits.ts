import { onTestFinished } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';

/** Replaces limits until the current test ends, so that it can reach them with a few records. */
export function lowerLimits(limits: Partial<Record<keyof typeof ledgerLimits, number>>): void {
  const real = { ...ledgerLimits };
  onTestFinished(() => void Object.assign(ledgerLimits, real));
  Object.assign(ledgerLimits, limits);
}
