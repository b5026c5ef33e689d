import type { Admission, Request, ThrottledLink } from '../../edge/clients/admission.ts';
import { isOverHttp } from '../../edge/clients/over-http.ts';
import { choosesServer, type RelayWatch } from '../../observe/watchers/relay-watch.ts';
import type { ClientRouter } from './client-router.ts';

interface ReceiverParts {
  readonly admission: Admission;
  readonly relayWatch: Pick<RelayWatch, 'received'>;
  readonly router: Pick<ClientRouter, 'receive'>;
}

/**
 * Takes a client's message through the steps before its service. All steps are synchronous, because a session's
 * requests must be proposed in the order of their arrival.
 */
export function receiveMessage(
  { admission, relayWatch, router }: ReceiverParts,
  link: ThrottledLink,
  sent: Request,
): Promise<void> | undefined {
  const message = admission.identifyUser(link, sent);
  noteRelay(relayWatch, link);
  admission.throttle(link, message);
  const refusal = admission.refusalOf(link, message);
  if (refusal === undefined) return router.receive(link, message);
  link.send(refusal);
  return undefined;
}

function noteRelay(relayWatch: ReceiverParts['relayWatch'], link: ThrottledLink): void {
  if (link.relayedBy !== undefined && !isOverHttp(link) && choosesServer(link))
    relayWatch.received(link, link.relayedBy);
}
