import type { EndReason } from '@lic/core';
import type { Checkins } from './calls/checkins.ts';
import type { Checkouts } from './calls/checkouts.ts';
import type { Confirmations } from './calls/confirmations.ts';
import type { Request } from './calls/request-queue.ts';
import type { SessionlessRequests } from './calls/sessionless-requests.ts';
import type { Entropy } from './entropy.ts';
import type { Clocks, LinkId } from './inputs.ts';
import type { ReconnectDelay } from './servers/reconnect-delay.ts';
import type { ServerLinks } from './servers/server-links.ts';
import type { Session } from './session.ts';

/** The state and callbacks that the message handlers use. */
export interface HandlerContext {
  readonly links: ServerLinks;
  readonly checkouts: Checkouts;
  readonly checkins: Checkins;
  readonly confirmations: Confirmations;
  readonly sessionless: SessionlessRequests;
  readonly reconnectDelay: ReconnectDelay;
  readonly clocks: Clocks;
  readonly entropy: Entropy;
  readonly session: Session;
  readonly repeatAfterMs: number;
  /** Called when the session has ended, with all its grants. */
  sessionOver(reason: EndReason): void;
  /** Called when the session's goodbye was answered. */
  goodbyeDone(): void;
  /** Called when a leadership transfer was announced. */
  moving(reason: string, to: string | null): void;
}

export const isBoundTo = ({ session }: HandlerContext, link: LinkId): boolean => session.bound?.link === link;

/** Completes a checkin, acknowledgement, cancel or goodbye. */
export function finish(context: HandlerContext, { body, call }: Request): void {
  const { session } = context;
  if (body.t === 'checkin') session.releasing.delete(body.grant);
  if (body.t === 'acknowledge') for (const grant of body.grants) session.releasing.delete(grant);
  if (body.t === 'goodbye') context.goodbyeDone();
  else if (call !== null) context.checkins.done(call);
}
