import type { ClientMessage } from '@lic/protocol';
import type { HelloMessage, ServerMessage } from '@lic/protocol/internal';
import type { ClientLink } from './client-link.ts';
import type { HubLink } from './hub-link.ts';

/** A client's message after its hello. */
export type Request = Exclude<ClientMessage, HelloMessage>;

/** A connection whose next message can be postponed. */
export type ThrottledLink = ClientLink & Pick<HubLink, 'delay'>;

/** The steps that a client's message passes before it is routed. `receiveMessage` has their order. */
export interface Admission {
  /** Returns the message with the user under whose name it is served. */
  identifyUser(link: ClientLink, message: Request): Request;
  /** Counts the message, and may postpone the next one of its connection. */
  throttle(link: ThrottledLink, message: Request): void;
  /** Called for each denial of a client with a session, whose request `throttle` has counted. */
  denied(link: ClientLink): void;
  /** The answer to a message that is not served; undefined if it is served. */
  refusalOf(link: ClientLink, message: Request): ServerMessage | undefined;
}
