import type { Ledger } from '@lic/core';
import type { ConsensusTiming } from '@lic/interfaces';
import type { Notice, StatusReport } from '@lic/protocol';
import type { UserVerbs } from '../../admin/verbs/verbs.ts';
import type { TriadClock, TriadClockOptions } from '../../cluster/clock/triad-clock.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { LogRules } from '../../cluster/replica/log-rules.ts';
import type { Admission } from '../../edge/clients/admission.ts';
import type { TermHookParts } from '../../hosted/term.ts';
import type { ServerHost } from '../../options/server-host.ts';
import type { Recovery, TermHooks } from '../../sessions/leadership-term.ts';
import type { SessionHooks } from '../../sessions/session-hooks.ts';
import type { SigningSchedule } from '../../usage/usage-signer.ts';

type Tasks = readonly { start?(): void; stop(): void }[];

/**
 * Everything in which a customer's own server and a hosted one differ. `behaviourOf` chooses it once, and the
 * composition passes each component its part.
 */
export interface Behaviour extends Pick<ServerContext, 'limitKeyOf' | 'adminHooks'> {
  admission(ledger: Ledger): Admission;
  /** The shortest time for which a client waits for an answer before it repeats a request, ms. */
  repeatAfterMsMin(timing: ConsensusTiming): number;
  /** Whether other work in the process keeps this server from receiving all heartbeats in time. */
  isProcessOverloaded(): boolean;
  /** How often the server looks for its own stalls, ms. Default: as often as the margin of a hold needs. */
  readonly stallPollMs?: number;

  createClock(options: TriadClockOptions): TriadClock;
  termHooks(parts: TermHookParts): TermHooks;
  sessionHooks(context: ServerContext): SessionHooks;
  signing(clock: TriadClock): SigningSchedule;
  /** Chooses the background tasks. The essential ones leave out all that watch peers, a directory or a disk. */
  chooseTasks(tasks: { essential(): Tasks; all(): Tasks }): Tasks;

  /** Says whether a shared log has lost entries. Default: an operator says so, by `lic recover`. */
  readonly recovery?: Recovery;
  /** Follows the ledger, for counts that are kept outside of it. */
  readonly counter?: ServerHost['counter'];
  /** Called when a command was applied, or the server's state has changed. */
  readonly onChange: () => void;

  readonly userVerbs: UserVerbs;
  /** Further notices for the status. */
  notices(context: Pick<ServerContext, 'clock'>): readonly Notice[];
  /** The status's advice on the log; undefined if its readers don't run that log. */
  adviceOnLog(rules: LogRules): LogRules['adviceOn'] | undefined;
  /** Throws if callers may not be given this report. */
  readonly checkReport?: (report: StatusReport) => void;
}
