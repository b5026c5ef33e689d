import { periodStartMs } from '../../license/period.ts';
import { timeStepsVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { addToMeter, type MeterId, readMeters } from './meter-records.ts';
import { isNamed, type NamedPool } from './named-users.ts';

// Named seats store the number of changes in the latest period only. A reset of license time may return to an earlier
// one, so a meter counts them too.

/** The number of changes in the period of this license time, which begins without a command. */
export function changesIn(state: LedgerState, pool: NamedPool, timeMs: number = state.timeMs): number {
  const { changedMs, changes, terms } = pool.names;
  const stored = changedMs >= periodStartMs(terms.per, timeMs) ? changes : 0;
  return state.steps.resets === 0 ? stored : Math.max(stored, readMeters(state, pool, meterIdOf(pool, timeMs)));
}

/** Counts changes in the pool's meter. */
export function meterChanges(state: LedgerState, pool: NamedPool, changes: number): void {
  if (state.version >= timeStepsVersion && changes > 0) addToMeter(state, meterIdOf(pool, state.timeMs), changes);
}

/** Begins the meters with the changes that were made under an earlier ledger version. */
export function meterEarlierChanges(state: LedgerState): void {
  for (const pool of state.licensed) if (isNamed(pool)) meterChanges(state, pool, changesIn(state, pool));
}

function meterIdOf({ featureName, version, names }: NamedPool, timeMs: number): MeterId {
  const { per } = names.terms;
  return { featureName: `${featureName}/changes`, version, per, startMs: periodStartMs(per, timeMs) };
}
