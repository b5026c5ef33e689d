import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { onTestFinished } from 'vitest';

export interface GatewayRequest {
  readonly path: string;
  readonly token: string | undefined;
  readonly body: unknown;
}

/** The JSON of an answer, or the end of the connection without one. */
export type GatewayAnswer = object | 'hangUp';

/** Errors of etcd 3.5. */
export const refusals = {
  oldToken: { code: 16, message: 'etcdserver: invalid auth token' },
  noToken: { code: 3, message: 'etcdserver: user name is empty' },
  password: { code: 3, message: 'etcdserver: authentication failed, invalid user ID or password' },
  noAuthentication: { code: 9, message: 'etcdserver: authentication is not enabled' },
  permission: { code: 7, message: 'etcdserver: permission denied' },
  space: { code: 8, message: 'etcdserver: mvcc: database space exceeded' },
} as const;

/** Serves etcd's JSON gateway on loopback until the test ends, and returns the endpoint. Watches report no changes. */
export async function fakeMember(answer: (request: GatewayRequest) => GatewayAnswer): Promise<string> {
  const server = createServer((request, response) => {
    const respond = (body: unknown): void => {
      const { url: path = '', headers } = request;
      if (path === '/v3/watch') {
        response.write('{"result":{"created":true}}\n');
        return;
      }
      const value = answer({ path, token: headers.authorization, body });
      if (value === 'hangUp') response.destroy();
      else response.writeHead('code' in value ? 400 : 200).end(JSON.stringify(value));
    };
    json(request).then(respond, () => response.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The longest backoff between two attempts, ms. */
const backoffMsMax = 500;

/**
 * A clock for calls over real sockets. Backoffs pass immediately, and longer timers never fire, so a busy machine causes no
 * timeout. `stall` is the answer of a member that is silent for a while.
 */
export function steppedClock(): { readonly runtime: Runtime; readonly stall: (forMs: number) => GatewayAnswer } {
  let nowMs = 0;
  return {
    runtime: {
      ...runtime,
      monotonic: () => nowMs,
      random: (byteCount) => new Uint8Array(byteCount),
      setTimer(delayMs, fire) {
        if (delayMs > backoffMsMax) return { cancel() {} };
        const backoff = setImmediate(() => {
          nowMs += delayMs;
          fire();
        });
        return { cancel: () => clearImmediate(backoff) };
      },
    },
    stall(forMs) {
      nowMs += forMs;
      return 'hangUp';
    },
  };
}
