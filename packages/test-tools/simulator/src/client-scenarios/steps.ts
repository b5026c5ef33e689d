// The format is described in packages/protocol/scenarios/README.md.

/** A message or a pattern. */
export type Fields = Readonly<Record<string, unknown>>;

/** One step, or several. */
export type Steps = ({ readonly do: string } & Fields) | readonly Steps[];

export interface Scenario {
  readonly name: string;
  /** Their numbers, such as `L4`. */
  readonly guarantees: readonly string[];
  readonly steps: readonly Steps[];
}

/** The time that a client gets for what it should do immediately. */
const promptlyMs = 200;

export const listen = (server: number, mode: 'accept' | 'refuse' | 'ignore'): Steps => ({ do: 'listen', server, mode });
export const reset = (server: number): Steps => ({ do: 'reset', server });
export const holds = (seat: string, is: boolean): Steps => ({ do: 'holds', seat, is });
export const health = (state: string, fields: Fields = {}): Steps => ({ do: 'health', state, ...fields });
export const store = (content: Fields): Steps => ({ do: 'store', content });
export const call = (name: string, fields: Fields = {}): Steps => ({ do: 'call', call: name, ...fields });
export const checkin = (seat: string): Steps => call('checkin', { seat });

export function checkout(as: string, fields: Fields = {}): Steps {
  return call('checkout', { as, feature: 'compare', count: 1, ...fields });
}

export function answer(server: number, t: string, message: Fields | string | null): Steps {
  return { do: 'answer', server, t, message };
}

/** Sends on the connection of the observation named `to`. */
export function send(message: Fields | string, to: string): Steps {
  return { do: 'send', link: `$${to}.link`, message };
}

export function jump({ monotonicMs = 0, wallMs }: { readonly monotonicMs?: number; readonly wallMs: number }): Steps {
  return { do: 'jump', monotonicMs, wallMs };
}

export function expect(pattern: Fields, options: { readonly withinMs?: number; readonly as?: string } = {}): Steps {
  return { do: 'expect', pattern, withinMs: promptlyMs, ...options };
}

export function result(name: string, code: string, withinMs = promptlyMs): Steps {
  return expect({ t: 'result', call: name, code }, { withinMs });
}

export function event(seat: string, name: 'lost' | 'resumed', withinMs = promptlyMs): Steps {
  return [expect({ t: 'event', seat, event: name }, { withinMs }), holds(seat, name === 'resumed')];
}

export function ended(seat: string, reason: string, withinMs = promptlyMs): Steps {
  return [expect({ t: 'event', seat, event: 'ended', reason }, { withinMs }), holds(seat, false)];
}

export function allowAllBut(ms: number, ...without: readonly Fields[]): Steps {
  return { do: 'wait', ms, without };
}

/** The product must be told nothing that the scenario has not expected. */
export function wait(ms: number, ...without: readonly Fields[]): Steps {
  return allowAllBut(ms, { t: 'result' }, { t: 'event' }, ...without);
}
