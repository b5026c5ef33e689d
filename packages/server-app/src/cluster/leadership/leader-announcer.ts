import type { WelcomeMessage } from '@lic/protocol';
import type { ServerMessage } from '@lic/protocol/internal';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { Relays } from '../../edge/relay/relays.ts';
import type { ServerStatus } from '../replica/server-status.ts';

type ControlMessage = Extract<ServerMessage, { t: 'control' }>;

/** The source and the receivers of announcements. */
export interface LeaderAnnouncerParts {
  readonly status: ServerStatus;
  readonly relays: Pick<Relays, 'isOpen' | 'hasHolderFields'>;
  readonly broadcast: (message: ControlMessage) => void;
}

/**
 * Announces the leader to clients as soon as it is elected, so that no client has to poll
 * (guarantee F4 Finding control).
 */
export class LeaderAnnouncer {
  readonly #parts: LeaderAnnouncerParts;
  #announced = '';

  constructor(parts: LeaderAnnouncerParts) {
    this.#parts = parts;
    parts.status.onChange(() => this.#announce());
  }

  #announce(): void {
    const { status, broadcast } = this.#parts;
    const { state, term, leader } = status.view();
    // A client that came before sessions are served would be turned away.
    if (state === 'in-control' && !status.isServing) return;
    const message = this.#message();
    const announced = `${state} ${term} ${leader} ${message.relays} ${message.avoid} ${message.holderFields}`;
    if (announced === this.#announced) return;
    this.#announced = announced;
    broadcast(message);
  }

  /** Announces the leader to one client. */
  announceTo(link: ClientLink): void {
    link.send(this.#message());
  }

  /** Sends a new client what has changed while its welcome was being written and signed. */
  announceChanges(link: ClientLink, { state, term, control, relays, avoid, holderFields }: WelcomeMessage): void {
    const now = this.#message();
    const isSame = state === now.state && term === now.term && control?.key === now.control?.key;
    if (!isSame || relays !== now.relays || avoid !== now.avoid || holderFields !== now.holderFields) link.send(now);
  }

  /**
   * Notifies a client that its sessions have lost their binding through this server, and then whether it may resume
   * them here.
   */
  relayEnded(link: ClientLink): void {
    const { relays, ...message } = this.#message();
    link.send(message);
    if (relays !== undefined) link.send({ ...message, relays });
  }

  #message(): ControlMessage {
    const { status, relays } = this.#parts;
    const { state, term } = status.view();
    return {
      t: 'control',
      state,
      term,
      control: status.leaderHint(),
      ...(relays.isOpen ? { relays: true } : {}),
      ...(status.isAvoided ? { avoid: true } : {}),
      ...(relays.hasHolderFields ? { holderFields: true } : {}),
    };
  }
}
