import { type Notice, notice, noticeFromSentence } from '@lic/protocol';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import type { AddressFindings } from '../watchers/address-check.ts';

/** The facts of a server that answers, for a report. */
export interface KnownServer extends ServerFacts, AddressFindings {}

/** The notices about one server. `inForce`: the hash of the license in force; null if that is not known for sure. */
export function noticesOfServer(server: KnownServer, inForce: string | null): readonly Notice[] {
  const { noticeDetails = server.notices.map(noticeFromSentence), licenseHash, closed, refusal } = server;
  // A server that still reads the log compares its file with an earlier license.
  const own = noticeDetails.filter(({ code }) => code !== 'LICENSE_NOT_LOADED' || licenseHash === inForce);
  const notices: Notice[] = [];
  if (closed.length > 0)
    notices.push(
      notice('ADDRESS_UNREACHABLE', `The server runs, but takes no connections at ${closed.join(' and ')}.`),
    );
  if (refusal !== undefined) {
    const text = `Its certificate at ${refusal.address} is refused (${refusal.detail}). A restarted server could not connect to it.`;
    notices.push(notice('CERTIFICATE_REFUSED', text));
  }
  return [...notices, ...own];
}
