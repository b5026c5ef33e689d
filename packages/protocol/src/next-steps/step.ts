import type { YieldingSituation } from './situation.ts';

/** One thing that an administrator has to do, before it is put into words. `server` is where to do it. */
export type Step = StepKind & {
  readonly server: string;
  /** Set if the step belongs to one of several alternatives: the servers whose data that alternative keeps. */
  readonly keeps?: readonly string[];
};

type StepKind =
  /** A server of the instance does not answer. */
  | { readonly action: 'start'; readonly why: 'unreachable' }
  /** The server was last seen in an instance that is newer than all that can be reached. `yielding`: a server that yields. */
  | {
      readonly action: 'start';
      readonly why: 'newerInstance';
      readonly keepStopped: readonly string[];
      readonly yielding: string | undefined;
    }
  /** The server has missed the beginning of the instance. `after`: the servers that rejoin before it starts. */
  | {
      readonly action: 'start';
      readonly why: 'notJoined';
      readonly after: readonly string[];
      readonly keepStopped: readonly string[];
    }
  | { readonly action: 'reconnect'; readonly why: 'linkFailed'; readonly other: string; readonly heardBy: string }
  /** The notice about the server has the cause and its remedy. */
  | { readonly action: 'reconnect'; readonly why: 'linkFault'; readonly other: string }
  | {
      readonly action: 'rejoin';
      readonly why: 'otherInstance' | 'notJoined' | 'logDamaged';
      readonly other: string;
      readonly recoveredAtMs: number | null;
    }
  | { readonly action: 'repair'; readonly why: 'diskFailed' | 'otherHistory' }
  /** `after`: the servers that have to be in sync first. `fallback`: the server to recover if they never are. */
  | {
      readonly action: 'repair';
      readonly why: 'needsResync';
      readonly after: readonly string[];
      readonly fallback: string | undefined;
    }
  | { readonly action: 'recover'; readonly why: RecoveryReason }
  | { readonly action: 'acceptTime' | 'acceptRollback'; readonly why: 'otherHistory' }
  | { readonly action: 'wait'; readonly why: 'catchingUp' | 'noLeader' }
  | ({ readonly action: 'confirmGone'; readonly why: 'yielding' } & YieldingSituation);

/** Why a server has to continue alone. */
export type RecoveryReason = 'onlyData' | 'onlyCompleteLog' | 'onlyServer' | 'newestData' | 'otherHistory' | 'noLeader';
