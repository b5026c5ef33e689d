import { timingSafeEqual } from 'node:crypto';
import { accessProofOf } from '@lic/core/internal';
import type { Connection, Runtime, Timer } from '@lic/interfaces';
import { decodeClientMessage } from '@lic/protocol';
import { administrationAgent, type HelloMessage } from '@lic/protocol/internal';
import { accessSecretOf, type HostingSecret, labelOfAccessId, labelOfTlsName } from '@lic/vendor/internal/hosting';
import type { ConnectionPurpose } from '../customer/client-room.ts';
import { HeldConnection } from './held-connection.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { HostingCounts } from './hosting-metrics.ts';
import { refuse } from './refusals.ts';

/** An access id whose secret a client has proved. The office may have withdrawn it since. */
export interface ProvedAccess {
  readonly id: string;
  readonly label: string;
  /** Whether the client says that it has had a server before. It only decides the order of wake-ups. */
  readonly isReturning: boolean;
  readonly purpose: ConnectionPurpose;
}

interface GateParts {
  readonly runtime: Runtime;
  readonly secret: HostingSecret;
  readonly counts: HostingCounts;
  readonly onProved: (connection: HeldConnection, access: ProvedAccess) => void;
}

/**
 * Checks the proof in the hello of each new connection. It needs only the hosting secret, so a stranger causes no read
 * of the storage and no pull, and the time of a refusal does not show whether a customer exists.
 */
export class Gate {
  readonly #parts: GateParts;
  readonly #awaitingHello = new Map<Connection, Timer>();
  #isClosed = false;

  constructor(parts: GateParts) {
    this.#parts = parts;
  }

  accept(connection: Connection): void {
    if (this.#isClosed) {
      connection.close();
      return;
    }
    const { runtime, secret, counts, onProved } = this.#parts;
    const turnAway = (): void => {
      counts.connections.add('stranger', 1);
      refuse(connection, 'access');
    };
    const timer = runtime.setTimer(hostingLimits.helloMsMax, () => {
      if (this.#stopAwaiting(connection)) turnAway();
    });
    this.#awaitingHello.set(connection, timer);
    connection.onClose(() => this.#stopAwaiting(connection));
    connection.onFrame((frame) => {
      if (!this.#stopAwaiting(connection)) return;
      if (typeof frame !== 'string') return turnAway();
      const access = provedAccess(frame, connection, secret);
      if (access === undefined) return turnAway();
      onProved(new HeldConnection(connection, frame, access.purpose), access);
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#awaitingHello.keys()) {
      this.#stopAwaiting(connection);
      connection.close();
    }
  }

  /** Returns whether the connection's hello was still awaited. */
  #stopAwaiting(connection: Connection): boolean {
    this.#awaitingHello.get(connection)?.cancel();
    return this.#awaitingHello.delete(connection);
  }
}

function provedAccess(text: string, connection: Connection, secret: HostingSecret): ProvedAccess | undefined {
  const { certificateSha256, tlsName } = connection;
  // Without TLS, a man in the middle could pass the proof on.
  if (certificateSha256 === undefined) return undefined;
  const hello = helloIn(text);
  if (hello?.access === undefined) return undefined;
  const { id, proof } = hello.access;
  const label = labelOfAccessId(id);
  if (label === undefined) return undefined;
  // A balancer routes by this name, so a false one would pull the customer's server from one process to another.
  const named = tlsName === undefined ? undefined : labelOfTlsName(tlsName);
  if (named !== undefined && named !== label) return undefined;

  const access = { id, secret: accessSecretOf(secret, id) };
  const expected = Buffer.from(accessProofOf(access, { nonce: hello.nonce, certificateSha256 }));
  const shown = Buffer.from(proof);
  if (shown.length !== expected.length || !timingSafeEqual(shown, expected)) return undefined;
  const purpose = hello.agent === administrationAgent ? 'administration' : 'seats';
  return { id, label, purpose, isReturning: hello.licenseHash !== undefined };
}

function helloIn(text: string): HelloMessage | undefined {
  if (text.length > hostingLimits.helloCharsMax) return undefined;
  try {
    const message = decodeClientMessage(text);
    return message.t === 'hello' ? message : undefined;
  } catch {
    return undefined;
  }
}
