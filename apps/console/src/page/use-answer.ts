import { isLicError, type Timer } from '@lic/interfaces';
import { useEffect, useState } from 'preact/hooks';
import type { Answers, Endpoint, Query } from '../api/endpoint.ts';
import { clock } from './clock.ts';
import { connection } from './connection.ts';
import { isPaused } from './pause.ts';

/** The pause after a retryable error. */
const retryMs = 2_000;
/** The debounce time for a changed query. */
const typingMs = 120;

/** After a slower answer, a live query pauses for as long as it took, so that a long list is not always loading. */
const quickMs = 500;
const pauseMsMax = 10_000;

export interface Answer<Value> {
  readonly value?: Value;
  readonly error?: unknown;
  /** The query has changed, and `value` is still the previous query's result. */
  readonly isPending: boolean;
}

export interface AnswerOptions {
  /** Reloads whenever the event stream reports a change. Default: true. */
  readonly isLive?: boolean;
  /** Also reloads this long after each answer. */
  readonly refreshMs?: number;
}

/**
 * Queries the current server, and again when `key` or the server changes. All changes during a request cause only one
 * further request, so requests don't pile up at a slow server.
 */
export function useAnswer<Value>(
  key: string,
  ask: (endpoint: Endpoint, signal: AbortSignal) => Promise<Value>,
  { isLive = true, refreshMs }: AnswerOptions = {},
): Answer<Value> {
  const session = connection.current;
  const [state, setState] = useState<{ key?: string; value?: Value; error?: unknown }>({});

  useEffect(() => {
    const unmounted = new AbortController();
    const signal = AbortSignal.any([unmounted.signal, session.signal]);
    let isBusy = true;
    let timer: Timer;
    const run = async (): Promise<void> => {
      if (signal.aborted) return;
      timer.cancel();
      isBusy = true;
      const asked = connection.revision.peek();
      const startedMs = clock.now();
      try {
        const value = await ask(session.endpoint, signal);
        if (!signal.aborted) setState({ key, value });
      } catch (error) {
        if (!signal.aborted) setState((before) => ({ ...(before.key === key ? before : { key }), error }));
        if (isLicError(error) && error.retryable) return runIn(retryMs);
      }
      const tookMs = clock.now() - startedMs;
      if (isLive && asked !== connection.revision.peek())
        return runIn(tookMs > quickMs ? Math.min(tookMs, pauseMsMax) : 0);
      isBusy = false;
      if (refreshMs !== undefined) timer = clock.setTimer(refreshMs, reload);
    };
    const runIn = (delayMs: number): void => {
      timer = clock.setTimer(delayMs, () => void run());
    };
    let isStale = false;
    const reload = (): void => {
      isStale = isPaused.peek();
      if (!isStale && !isBusy) void run();
    };
    runIn(state.key === undefined ? 0 : typingMs);
    const subscriptions = [
      connection.revision.subscribe(() => isLive && reload()),
      isPaused.subscribe(() => isStale && reload()),
    ];
    return () => {
      unmounted.abort();
      timer.cancel();
      for (const unsubscribe of subscriptions) unsubscribe();
    };
  }, [key, session, isLive, refreshMs]);

  return { ...state, isPending: state.key !== key };
}

/** {@link useAnswer} for a path of the API. */
export function useQuery<Path extends keyof Answers>(
  path: Path,
  query: Query,
  options?: AnswerOptions,
): Answer<Answers[Path]> {
  return useAnswer(JSON.stringify([path, query]), (endpoint, signal) => endpoint.get(path, query, signal), options);
}

/** The active licenses. */
export function useLicenses(): Answer<Answers['licenses']> {
  const hash = connection.status.value?.licenseHash ?? '';
  return useAnswer(hash, (endpoint, signal) => endpoint.get('licenses', {}, signal), { isLive: false });
}
