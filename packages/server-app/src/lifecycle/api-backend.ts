import { LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import type { ApiBackend } from '@lic/protocol/api';
import { maySend, type ServerMessage } from '@lic/protocol/internal';
import type { AdminOutcome } from '../admin/verbs/verbs.ts';
import type { ComposedServer } from './composition/components.ts';

/**
 * The components that serve HTTP callers. The same components serve clients, so permissions, limits and records are the
 * same.
 */
export type ApiParts = Pick<
  ComposedServer,
  'administrators' | 'hub' | 'member' | 'pages' | 'queries' | 'reports' | 'roster' | 'router' | 'self' | 'status'
>;

/**
 * Creates the backend of the HTTP plug-in. The backend outlives restarts, so `current` returns the server's current
 * run.
 */
export function createApiBackend(current: () => ApiParts): ApiBackend {
  return {
    async health() {
      const { status, roster, self, member } = current();
      const { state } = status.view();
      return {
        server: roster.nameOf(self),
        state,
        isHealthy: state !== 'fenced' && status.failure === null && status.ending?.isRestarting !== false,
        isReady: member?.readiness.isReady ?? false,
        isServing: state === 'in-control' && status.isServing,
      };
    },
    addresses: () => current().roster.servers.flatMap(({ addresses }) => addresses),
    rightOfPage: (origin, requested) => current().pages.rightOf({ origin, requested }),
    async access(address, secret) {
      const server = current();
      const bearer = secret === undefined ? undefined : await server.administrators.bearer(address, secret);
      const isValid = (): boolean => server === current() && bearer?.isValid() !== false;
      return {
        caller: server.queries.callerOf(bearer?.by),
        isValid,
        noteForbidden: (verb) => bearer && server.administrators.noteForbidden(bearer.by, verb),
        status: () => server.reports.report(bearer !== undefined),
        // The body of a request may arrive long after its token was checked.
        run: (request) => run(server, request, { address, by: isValid() ? bearer?.by : undefined }),
      };
    },
    accept: (connection) => current().hub.accept(connection),
    countUnread(bytes, abort) {
      const { unread } = current().hub;
      const reader = { abort };
      unread.add(reader, bytes);
      return () => unread.hold(reader, 0);
    },
  };
}

async function run(
  { administrators, router }: ApiParts,
  request: AdminRequest,
  { address, by }: { readonly address: string; readonly by: string | undefined },
): Promise<AdminOutcome> {
  if (!maySend(null, request.verb)) administrators.checkRole(by, request.verb);
  return new Promise((resolve, reject) => {
    const send = (reply: ServerMessage): void => {
      if (reply.t === 'adminAnswer') resolve({ message: reply.message, result: reply.result });
      else if (reply.t === 'error') reject(new LicError(reply.code, reply.message, reply));
    };
    router.carryOut({ remote: address, address, send }, { id: 1, request }, by).catch(reject);
  });
}
