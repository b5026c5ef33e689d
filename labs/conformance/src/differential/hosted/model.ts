// The rules of docs/reference/activation.md, Hosted seats, for a program that has just started. Pure.
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import type { AttemptFile } from '../activation/customer.ts';
import { type Buyer, type Feature, type History, hasProxy } from './history.ts';
import type { Place } from './hosted-site.ts';

/** What the vendor thinks of the key that a source has. */
export interface Sale {
  readonly isReplaced: boolean;
  readonly hasEnded: boolean;
  /** The vendor has accepted a move to the customer's own servers, which is neither signed nor called off. */
  readonly isMoving: boolean;
}

/** All that decides a call. The record and the attempt are those on the disk. */
export interface World {
  readonly history: History;
  readonly nowMs: number;
  readonly record: { readonly issuedAtMs: number; readonly refreshAtMs: number; readonly place: Place } | undefined;
  readonly attempt: AttemptFile | undefined;
  readonly hasTrialBegun: boolean;
  readonly sales: Readonly<Record<Buyer, Sale>>;
  readonly isServiceUp: boolean;
  readonly hosting: { readonly place: Place; readonly isUp: boolean };
}

/** The least and the most. */
export type Bounds = readonly [min: number, max: number];

/** What one hosted source does in a call. */
interface Try {
  /** The licensee of the seat, or an error code. */
  readonly result: string;
  readonly isGranted: boolean;
  /** A server has to answer it. */
  readonly needsAnswer: boolean;
  /** It tries for all of `controlWaitMs` in vain. */
  readonly waitsOut: boolean;
  /** The last addresses that it tries don't answer. */
  readonly isUnreachable: boolean;
  /** The service has explained its failure with a move. */
  readonly isPaused: boolean;
}

/** What a checkout has to do. */
export interface Plan {
  /** The kind of the source and the licensee, or an error code. */
  readonly result: string;
  /** The error is that of addresses that don't answer. */
  readonly isUnreachable: boolean;
  /** The error is that of a sale that is being moved. */
  readonly isPaused: boolean;
  /** The requests for each hosted key. */
  readonly requests: Readonly<Record<Buyer, Bounds>>;
  /** The activation's record is due, so the call waits a second for the next. */
  readonly isDue: boolean;
  /** The pause that it leaves, if that is certain. 0 stands for none. */
  readonly pauseMs: Bounds | undefined;
  /** How many sources try for all of `controlWaitMs` in vain. */
  readonly waitsOut: number;
  readonly needsAnswer: boolean;
  /** It asks the service during the pause, but only if the server's refusal arrives within `controlWaitMs`. */
  readonly needsRefusal: boolean;
}

const unavailable = 'ACTIVATION_UNAVAILABLE';
const licensees = { ann: 'Änn', job: 'Job' } as const;
const none: Bounds = [0, 0];
/** The service's answer during a move. It leaves the first pause, whatever has caused the request. */
export const moving = 'NEEDS_CLERK';
export const firstPause: Bounds = [8_000, 10_000];
const pauseMsMax = 5 * minuteMs;
/** The pauses below the longest one, before they are shortened. */
const fullPausesMs = [10_000, 20_000, 40_000, 80_000, 160_000];
const restMs = 10_000;

const failed = (result: string): Try => ({
  result,
  isGranted: false,
  needsAnswer: false,
  waitsOut: false,
  isUnreachable: false,
  isPaused: false,
});

const paused: Try = { ...failed('NO_SERVER'), isPaused: true };

const isFinal = (code: string | undefined): code is string => code === 'LICENSE_KEY_UNKNOWN' || code === 'SALE_ENDED';

/** The error with which the service answers a key or its token. Undefined if it sends a record. */
export function verdictOn({ isReplaced, hasEnded, isMoving }: Sale, isServiceUp: boolean): string | undefined {
  if (!isServiceUp) return unavailable;
  if (isReplaced) return 'LICENSE_KEY_UNKNOWN';
  if (hasEnded) return 'SALE_ENDED';
  return isMoving ? moving : undefined;
}

/** When a failure of hosted seats may cause a request again. */
const pauseEndOf = (attempt: AttemptFile | undefined): number =>
  attempt?.pauseMs === undefined ? -Infinity : attempt.atMs + attempt.pauseMs;

/** When a call that the server has refused may cause a request, although the pause lasts. */
const restEndOf = (attempt: AttemptFile | undefined): number =>
  Math.min((attempt?.atMs ?? -Infinity) + restMs, pauseEndOf(attempt));

/** The times at which the plan of a call changes, the earlier one first. */
export const pauseEndsOf = (attempt: AttemptFile | undefined): number[] => [restEndOf(attempt), pauseEndOf(attempt)];

/** The pause that a request carries over from the last attempt. */
export const keptPauseOf = ({ attempt, nowMs }: World): number | undefined =>
  attempt !== undefined && nowMs < attempt.atMs + hourMs ? attempt.pauseMs : undefined;

/** The file has the last pause after it was shortened. The next one is twice as long as the last was before that. */
function nextPause(world: World, answer: string | undefined): Bounds {
  const keptMs = keptPauseOf(world);
  if (answer === moving || keptMs === undefined) return firstPause;
  const fullMs = fullPausesMs.find((pauseMs) => pauseMs >= 2 * keptMs) ?? pauseMsMax;
  return [0.8 * fullMs, fullMs];
}

interface Call {
  readonly process: number;
  readonly feature: Feature;
}

/** A try at the addresses of a place. `verdict` is the service's last word on the key. */
function tryAt(world: World, { process, feature }: Call, buyer: Buyer, place: Place, verdict?: string): Try {
  const answered = { ...failed('UNKNOWN_FEATURE'), needsAnswer: true };
  if (place === 'own') return { ...answered, result: 'Own', isGranted: true };
  const { hosting, sales } = world;
  const isUnreachable = !hosting.isUp || place !== hosting.place || (place === 'hidden' && !hasProxy(process));
  const { isReplaced, hasEnded, isMoving } = sales[buyer];
  if (!isUnreachable && !isReplaced && !hasEnded && !isMoving)
    return feature === 'cad' ? { ...answered, result: licensees[buyer], isGranted: true } : answered;
  // Only a refusal that the service confirms ends a call early.
  if (isFinal(verdict)) return { ...failed(verdict), waitsOut: isUnreachable };
  if (verdict === moving) return { ...paused, waitsOut: isUnreachable };
  return { ...failed('NO_SERVER'), waitsOut: true, isUnreachable };
}

function tryVariable(world: World, call: Call): Try {
  const verdict = verdictOn(world.sales.job, world.isServiceUp);
  if (verdict === moving) return paused;
  return verdict === undefined ? tryAt(world, call, 'job', world.hosting.place) : failed(verdict);
}

/** The activation's tries, and its part of the plan. */
interface ActivationPart extends Pick<Plan, 'isDue' | 'pauseMs' | 'needsRefusal'> {
  readonly tries: readonly Try[];
  readonly requests: Bounds;
}

/** A call that was refused for all of its wait asks the service during the pause, and leaves the pause's length. */
function askAfterRefusal(world: World, call: Call, place: Place): ActivationPart {
  const answer = verdictOn(world.sales.ann, world.isServiceUp);
  const tries = [{ ...tryAt(world, call, 'ann', place, answer), waitsOut: true }];
  const part = { tries, isDue: false, needsRefusal: true };
  // The result of another source does not show whether the refusal has arrived in time.
  if (world.hasTrialBegun || call.process === world.history.job)
    return { ...part, pauseMs: undefined, requests: [0, 1] };
  const keptMs = keptPauseOf(world) ?? 0;
  return { ...part, pauseMs: answer === moving ? firstPause : [keptMs, keptMs], requests: [1, 1] };
}

function tryActivation(world: World, call: Call, record: NonNullable<World['record']>): ActivationPart {
  const { nowMs, attempt, hosting } = world;
  const answer = verdictOn(world.sales.ann, world.isServiceUp);
  const isDue = nowMs >= record.refreshAtMs && (attempt === undefined || nowMs >= attempt.atMs + hourMs);
  const mayAsk = isDue || nowMs >= pauseEndOf(attempt);
  const remembered = attempt?.issuedAtMs === record.issuedAtMs ? attempt.code : undefined;
  const place = isDue && answer === undefined ? hosting.place : record.place;
  const first = tryAt(world, call, 'ann', place, mayAsk ? answer : remembered);
  const part = { tries: [first], isDue, pauseMs: undefined, needsRefusal: false };
  if (first.needsAnswer && !isDue) return { ...part, requests: none };
  // The last attempt of a record that is due is an hour old, so its pause is dropped.
  if (first.needsAnswer) return { ...part, pauseMs: answer === moving ? undefined : none, requests: [1, 1] };
  // A request for a record that is due writes no pause, so the failure may cause another.
  if (isDue) return { ...part, requests: [1, 2] };
  const isUnexplained = first.waitsOut && !first.isUnreachable && first.result === 'NO_SERVER' && !first.isPaused;
  if (!mayAsk && isUnexplained && nowMs >= restEndOf(attempt)) return askAfterRefusal(world, call, place);
  if (!mayAsk) return { ...part, requests: none };
  // The call does not wait if the trial serves it, so closing may cut the request short.
  if (world.hasTrialBegun) return { ...part, requests: [0, 1] };
  const hasMoved = answer === undefined && place !== hosting.place;
  const tries = hasMoved ? [first, tryAt(world, call, 'ann', hosting.place)] : [first];
  return { ...part, tries, pauseMs: nextPause(world, answer), requests: [1, 1] };
}

/** The result if no hosted source has granted. `failures` has the last try of each. */
function withoutSeats({ history, hasTrialBegun }: World, failures: readonly Try[]): Partial<Plan> & { result: string } {
  const outage = failures.find(({ result }) => result !== 'UNKNOWN_FEATURE');
  if (history.trial !== 'none' && (hasTrialBegun || outage === undefined)) return { result: 'trial Ann' };
  if (outage !== undefined)
    return { result: outage.result, isUnreachable: outage.isUnreachable, isPaused: outage.isPaused };
  const hasSource = failures.length > 0 || history.hasDesktopKey;
  return { result: hasSource ? 'UNKNOWN_FEATURE' : 'SERVERS_NOT_CONFIGURED' };
}

export function planOf(world: World, call: Call): Plan {
  const { history, record } = world;
  const isLocal = call.feature === 'cam';
  const variable = !isLocal && call.process === history.job ? tryVariable(world, call) : undefined;
  const needsActivation = !isLocal && variable?.isGranted !== true && record !== undefined;
  const activation = needsActivation ? tryActivation(world, call, record) : undefined;
  const tries = [variable ?? [], activation?.tries ?? []].flat();
  const effort = {
    requests: {
      ann: activation?.requests ?? none,
      job: variable === undefined ? none : ([1, variable.waitsOut ? 2 : 1] as const),
    },
    isDue: activation?.isDue ?? false,
    pauseMs: activation?.pauseMs,
    waitsOut: tries.filter(({ waitsOut }) => waitsOut).length,
    needsAnswer: tries.some(({ needsAnswer }) => needsAnswer),
    needsRefusal: activation?.needsRefusal ?? false,
    isUnreachable: false,
    isPaused: false,
  };
  if (isLocal) return { ...effort, result: 'file Desk' };
  const granted = tries.find(({ isGranted }) => isGranted);
  if (granted !== undefined) return { ...effort, result: `server ${granted.result}` };
  return { ...effort, ...withoutSeats(world, [variable ?? [], activation?.tries.at(-1) ?? []].flat()) };
}

/** The result of `refresh`, which leaves the key in the variable out. */
export function refreshResult({ history, record, sales, isServiceUp }: World): string {
  if (record === undefined && !history.hasDesktopKey) return 'NOT_ACTIVATED';
  if (!isServiceUp) return unavailable;
  // A final refusal is no error if another activation was refreshed.
  return history.hasDesktopKey ? 'ok' : (verdictOn(sales.ann, isServiceUp) ?? 'ok');
}
