import type { LicError } from '@lic/interfaces';
import type { Source } from '../sources/source.ts';
import { type Failures, isOutage, type TrialUse, trialUse } from './source-failures.ts';

/** How far a call has come in one pass through its sources. */
export interface Progress<One extends Source> {
  /** The sources other than the trial, in order. */
  readonly sources: readonly One[];
  readonly asked: ReadonlySet<Source>;
  /** The sources that were passed over because of a recent outage, which counts as their failure. */
  readonly postponed: readonly One[];
  readonly failures: Failures;
  /** The sources that have served the call, which may include the trial. */
  readonly served: readonly Source[];
  /** Whether the call ends with its first result, or collects those of all sources. */
  readonly wants: 'first' | 'all';
  /** Whether the call has a trial, and whether it has just found that trial unused. */
  readonly trial: 'none' | 'present' | 'notBegun';
  readonly vendor: string | undefined;
  /** Monotonic ms. */
  readonly nowMs: number;
}

export type Step<One extends Source> =
  | { readonly kind: 'ask'; readonly source: One }
  | { readonly kind: 'postpone'; readonly source: One; readonly error: LicError }
  | { readonly kind: 'askTrial'; readonly use: Exclude<TrialUse, 'never'> }
  | { readonly kind: 'end' };

const end = { kind: 'end' } as const;

/**
 * Chooses what a call does next (docs/reference/local-licenses.md, The order). It asks each source in turn, then the
 * trial, and last the servers that have had a recent outage.
 */
export function nextStep<One extends Source>(progress: Progress<One>): Step<One> {
  if (isComplete(progress)) return end;
  const hasAskedPostponed = progress.postponed.some((source) => progress.asked.has(source));
  // The trial gets another chance, since the postponed servers may have turned out to be another vendor's.
  if (hasAskedPostponed) return postponedStep(progress) ?? trialStep(progress) ?? end;
  return stepInOrder(progress) ?? trialStep(progress) ?? postponedStep(progress) ?? end;
}

/** The error of a source's last outage, for as long as that outage is assumed to last. */
export function recentOutage({ servers }: Source, nowMs: number): LicError | undefined {
  const outage = servers?.outage;
  return outage !== undefined && nowMs < outage.untilMs ? outage.error : undefined;
}

const isTrial = ({ name }: Source): boolean => name.kind === 'trial';

function isComplete({ wants, served }: Progress<Source>): boolean {
  if (wants === 'first') return served.length > 0;
  // These are last resorts, so nothing is added to their results.
  return served.some((source) => isTrial(source) || source.secondTryOf !== undefined);
}

function stepInOrder<One extends Source>({ sources, asked, postponed, nowMs }: Progress<One>): Step<One> | undefined {
  const source = sources.find((one) => !asked.has(one) && !postponed.includes(one));
  if (source === undefined) return undefined;
  const error = source.secondTryOf === undefined ? recentOutage(source, nowMs) : undefined;
  return error === undefined ? { kind: 'ask', source } : { kind: 'postpone', source, error };
}

function trialStep({ sources, failures, trial, vendor }: Progress<Source>): Step<never> | undefined {
  const hasTrialFailed = [...failures.keys()].some(isTrial);
  const haveServersServed = sources.some((source) => source.kind === 'servers' && !failures.has(source));
  if (trial === 'none' || hasTrialFailed || haveServersServed) return undefined;
  const use = trialUse(failures, vendor);
  if (use === 'never' || (use === 'ifBegun' && trial === 'notBegun')) return undefined;
  return { kind: 'askTrial', use };
}

function postponedStep<One extends Source>(progress: Progress<One>): Step<One> | undefined {
  const { sources, asked, postponed, failures } = progress;
  if (!sources.every((source) => failures.has(source))) return undefined;
  const haveServersAnswered = sources.some((source) => source.servers && !isOutage(failures.get(source)!));
  const source = postponed.find((one) => !asked.has(one) && (one.kind === 'hosted' || !haveServersAnswered));
  return source && { kind: 'ask', source };
}
