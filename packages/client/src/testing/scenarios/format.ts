// The types of the files in packages/protocol/scenarios, whose README explains them.

/** A message, an observation or a pattern. */
export type Fields = Readonly<Record<string, unknown>>;

export type ListenMode = 'accept' | 'refuse' | 'ignore';

interface Seats {
  readonly as: string;
  readonly feature: string;
  readonly count?: number;
  readonly version?: string;
  readonly releasedAt?: string;
  readonly waitMs?: number;
  readonly user?: string;
  readonly project?: string;
  readonly label?: string;
}

export type Call =
  | ({ readonly call: 'checkout' | 'consume' | 'openBorrow' | 'book' } & Seats)
  | { readonly call: 'checkin'; readonly seat: string }
  | { readonly call: 'features' | 'connect'; readonly as: string }
  | { readonly call: 'close' };

export type Step =
  | { readonly do: 'listen'; readonly server: number; readonly mode: ListenMode }
  | { readonly do: 'answer'; readonly server: number; readonly t: string; readonly message: unknown }
  | { readonly do: 'send'; readonly link: string; readonly message: unknown }
  | { readonly do: 'reset'; readonly server: number }
  | ({ readonly do: 'call' } & Call)
  | { readonly do: 'expect'; readonly pattern: Fields; readonly withinMs: number; readonly as?: string }
  | { readonly do: 'wait'; readonly ms: number; readonly without: readonly Fields[] }
  | { readonly do: 'jump'; readonly monotonicMs: number; readonly wallMs: number }
  | { readonly do: 'holds'; readonly seat: string; readonly is: boolean }
  | { readonly do: 'health'; readonly state: string; readonly server?: string; readonly code?: string }
  | { readonly do: 'waited'; readonly seat: string; readonly ms: number }
  | { readonly do: 'store'; readonly content: Fields };

export interface Setup {
  readonly vendorKey: string;
  readonly user: string;
  readonly host: string;
  readonly retake?: boolean;
  readonly booking: string;
  readonly servers: readonly string[];
  readonly wallMs: number;
  readonly certificateSha256: string;
}

export interface ScenarioFile {
  readonly setup: Setup;
  readonly values: Fields;
  readonly scenarios: readonly { readonly name: string; readonly steps: readonly Step[] }[];
}

const knownFields: Readonly<Record<Exclude<Step['do'], 'call'> | Call['call'], readonly string[]>> = {
  listen: ['server', 'mode'],
  answer: ['server', 't', 'message'],
  send: ['link', 'message'],
  reset: ['server'],
  expect: ['pattern', 'withinMs', 'as'],
  wait: ['ms', 'without'],
  jump: ['monotonicMs', 'wallMs'],
  holds: ['seat', 'is'],
  health: ['state', 'server', 'code'],
  waited: ['seat', 'ms'],
  store: ['content'],
  connect: ['call', 'as'],
  checkout: ['call', 'as', 'feature', 'count', 'version', 'releasedAt', 'waitMs', 'user', 'project', 'label'],
  consume: ['call', 'as', 'feature', 'count', 'user', 'project', 'label'],
  checkin: ['call', 'seat'],
  features: ['call', 'as'],
  close: ['call'],
  openBorrow: ['call', 'as', 'feature', 'version'],
  book: ['call', 'as', 'feature', 'count'],
};

/** Throws if the runner would ignore the step, or one of its fields. */
export function checkKnown(step: Step): void {
  const kind = step.do === 'call' ? step.call : step.do;
  const unknown =
    kind in knownFields ? Object.keys(step).find((key) => key !== 'do' && !knownFields[kind].includes(key)) : kind;
  if (unknown !== undefined) throw new Error(`"${unknown}" is not known`);
}
