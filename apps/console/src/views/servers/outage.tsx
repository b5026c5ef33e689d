import type { StatusEvent } from '@lic/http-api/internal';
import { Message, Moment } from '../../parts/texts.tsx';

type Server = StatusEvent['servers'][number];

export function LastContact({ server: { lastContact } }: { readonly server: Server }) {
  return lastContact === undefined ? 'unknown' : <Moment at={lastContact} length="local" />;
}

/** Why the other servers can't reach a server. */
export function OutageCause({ server, status }: { readonly server: Server; readonly status: StatusEvent }) {
  const lost = status.noticeDetails.find((one) => one.code === 'SERVER_LOST' && one.server === server.name);
  return <Message text={lost?.text ?? 'The server is not responding.'} />;
}
