import type { ServerState, WelcomeMessage } from '@lic/protocol';
import type { ServerMessage } from '@lic/protocol/internal';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { isOverHttp } from '../../edge/clients/over-http.ts';
import type { RequestParking } from '../../edge/clients/request-parking.ts';
import type { Relays } from '../../edge/relay/relays.ts';
import type { ServerStatus } from '../replica/server-status.ts';

type ControlMessage = Extract<ServerMessage, { t: 'control' }>;

/** The source and the receivers of announcements. */
export interface LeaderAnnouncerParts {
  readonly status: ServerStatus;
  readonly relays: Pick<Relays, 'isOpen' | 'hasHolderFields'>;
  readonly parking: Pick<RequestParking, 'isActive'>;
  readonly broadcast: (message: ControlMessage) => void;
}

/**
 * Announces the leader to clients as soon as it is elected, so that no client has to poll
 * (guarantee F4 Finding control).
 */
export class LeaderAnnouncer {
  readonly #parts: LeaderAnnouncerParts;
  #announced = '';
  #announcedState: ServerState | undefined;

  constructor(parts: LeaderAnnouncerParts) {
    this.#parts = parts;
    parts.status.onChange(() => this.#announce());
  }

  #announce(): void {
    const { status, parking, broadcast } = this.#parts;
    const { state, term, leader } = status.view();
    // A client that came now would be turned away, so an early announcement is withdrawn, and no other is made.
    const turnsAway = state === 'in-control' && !status.isServing && !parking.isActive;
    if (turnsAway && this.#announcedState !== 'in-control') return;
    const message = this.#message(turnsAway ? 'candidate' : this.#state);
    const announced = `${message.state} ${term} ${leader} ${message.relays} ${message.avoid} ${message.holderFields}`;
    if (announced === this.#announced) return;
    this.#announced = announced;
    this.#announcedState = message.state;
    broadcast(message);
  }

  /** Announces the leader to one client. */
  announceTo(link: ClientLink): void {
    link.send(this.#message());
  }

  /**
   * Sends a new client what has changed while its welcome was being written and signed. An early announcement follows
   * the welcome in the same way, since tools read the server's true state from the welcome.
   */
  announceChanges(link: ClientLink, { state, term, control, relays, avoid, holderFields }: WelcomeMessage): void {
    const now = this.#message(isOverHttp(link) ? this.#parts.status.view().state : this.#state);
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

  /** The state that clients are told: `in-control` as soon as this server takes their requests. */
  get #state(): ServerState {
    const { status, parking } = this.#parts;
    return parking.isActive ? 'in-control' : status.view().state;
  }

  #message(state: ServerState = this.#state): ControlMessage {
    const { status, relays } = this.#parts;
    const { term } = status.view();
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
