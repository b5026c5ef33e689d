// The rule of docs/reference/activation.md for one user with one activation. Pure.
import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { hosts, type Route, type RouteState } from '../network.ts';
import type { Call, History } from './history.ts';

/** What the record on the disk says. */
export interface File {
  readonly issuedAtMs: number;
  readonly urgentAtMs: number;
  readonly fileEndsAtMs: number;
  readonly hasAddOn: boolean;
}

/** The user's last refresh. */
export interface Attempt {
  readonly atMs: number;
  readonly issuedAtMs: number;
  readonly problem: string | undefined;
  readonly isRefused: boolean;
  readonly pauseMs: number | undefined;
}

/** All that decides a call. */
export interface World {
  readonly history: History;
  readonly nowMs: number;
  readonly file: File;
  readonly attempt: Attempt | undefined;
  readonly routes: Readonly<Record<Route, RouteState>>;
  readonly vendor: { readonly isDown: boolean; readonly isRefunded: boolean; readonly hasAddOn: boolean };
}

/** What a call has to do. */
export interface Plan {
  /** An ended file denies it, so it waits for the whole request. */
  readonly isDenied: boolean;
  /** Its request follows a denial that a purchase could end, so it waits only a second. */
  readonly isProbe: boolean;
  /** It makes a request, or else the reason why not. */
  readonly asks: true | string;
  /** The routes on which it connects, in their order. */
  readonly routes: readonly Route[];
  /** Its request reaches the vendor's site. */
  readonly arrives: boolean;
  /** The error of its request. */
  readonly problem: string | undefined;
  /** What the message of that error says of the proxy's variables. */
  readonly advice: string | undefined;
  /** `ok`, an error code, or the names of the features. */
  readonly result: string;
}

const unavailable = 'ACTIVATION_UNAVAILABLE';

function routesOf({ history, routes }: World, process: number): readonly Route[] {
  if (history.option !== undefined) return ['option'];
  const direct: readonly Route[] = history.host === hosts.known ? ['direct'] : [];
  if (!history.processes[process]!.hasProxy) return direct;
  return routes.variable === 'open' ? ['variable'] : ['variable', ...direct];
}

function whetherAsks({ nowMs, file, attempt }: World): Plan['asks'] {
  if (nowMs < file.issuedAtMs + dayMs) return 'within a day of a refresh';
  return attempt === undefined || nowMs >= attempt.atMs + hourMs || 'within an hour of a request';
}

/** When a denial may cause a request again. */
export const pauseEndOf = (attempt: Attempt | undefined): number =>
  attempt?.pauseMs === undefined ? -Infinity : attempt.atMs + attempt.pauseMs;

/** @param isFar The service answers only after more than 5 s. */
export function planOf(world: World, process: number, call: Call, isFar = false): Plan {
  const { history, nowMs, file, vendor } = world;
  const isExpired = nowMs >= file.fileEndsAtMs;
  const isDenied = isExpired && (call === 'cad' ? !history.hasOtherLicense : call === 'cam' && file.hasAddOn);
  const isExplicit = call === 'refresh' || call === 'activate';
  const isDue = whetherAsks(world);
  const couldBeBought = call === 'cam' && !file.hasAddOn && !isExpired;
  const isProbe = couldBeBought && isDue !== true && nowMs >= pauseEndOf(world.attempt);
  const asks = isDenied || isExplicit || isProbe || isDue;
  const waitsForAll = isDenied || isExplicit;
  const all = asks === true ? routesOf(world, process) : [];
  const routes = !waitsForAll && world.routes[all[0] ?? 'direct'] === 'silent' ? all.slice(0, 1) : all;
  const arrives = routes.some((route) => world.routes[route] === 'open');
  const isAnswered = arrives && !vendor.isDown && (waitsForAll || !isFar);
  const problem = isAnswered ? (vendor.isRefunded ? 'SALE_ENDED' : undefined) : unavailable;
  const hasAddOn = problem === undefined ? vendor.hasAddOn : file.hasAddOn;
  const seat = isDenied && problem !== undefined ? 'EXPIRED' : 'ok';
  const [cam, features] = hasAddOn ? [seat, 'cad cam'] : ['UNKNOWN_FEATURE', 'cad'];
  const result = { cad: seat, cam, features, refresh: problem ?? 'ok', activate: problem ?? 'ok' }[call];
  const advice = arrives || history.option !== undefined ? undefined : history.processes[process]!.advice;
  return { isDenied, isProbe, asks, routes, arrives, problem, advice, result };
}

/** The last attempt, if its fields still count. */
const current = ({ attempt, file }: World): Attempt | undefined =>
  attempt?.issuedAtMs === file.issuedAtMs ? attempt : undefined;

function pauseAfter({ attempt, file, vendor }: World, problem: string | undefined, isProbe: boolean) {
  if (problem === undefined && vendor.hasAddOn !== file.hasAddOn) return undefined;
  if (!isProbe) return attempt?.pauseMs;
  return attempt?.pauseMs === undefined ? minuteMs : Math.min(2 * attempt.pauseMs, hourMs);
}

/** The last attempt after a refresh that began in this world. */
export function attemptAfter(world: World, problem: string | undefined, isProbe = false): Attempt {
  const isRefused = problem === 'SALE_ENDED' || (problem !== undefined && current(world)?.isRefused === true);
  const pauseMs = pauseAfter(world, problem, isProbe);
  return { atMs: world.nowMs, issuedAtMs: world.file.issuedAtMs, problem, isRefused, pauseMs };
}

/** What a new program learns of the activation. */
export function statusOf(world: World): { readonly problem: string | undefined; readonly isRunningOut: boolean } {
  const attempt = current(world);
  return { problem: attempt?.problem, isRunningOut: world.nowMs >= world.file.urgentAtMs && !attempt?.isRefused };
}
