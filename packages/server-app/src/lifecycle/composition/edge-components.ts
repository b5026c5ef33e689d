import { limits } from '@lic/overload';
import { LeaderAnnouncer } from '../../cluster/leadership/leader-announcer.ts';
import type { SupervisorHandle } from '../../cluster/replica/restart-request.ts';
import { ClientDetour } from '../../cluster/rivals/client-detour.ts';
import { ClientHub } from '../../edge/clients/client-hub.ts';
import { ConnectionCounts } from '../../edge/clients/connection-counts.ts';
import { RequestParking } from '../../edge/clients/request-parking.ts';
import { webPagesOf } from '../../edge/clients/web-pages.ts';
import { Relays } from '../../edge/relay/relays.ts';
import { ClientRouter } from '../routing/client-router.ts';
import { receiveMessage } from '../routing/receive-message.ts';
import { makeWelcome } from '../routing/welcome.ts';
import type { AdminComponents, ComposedServer, EdgeComponents, LayerParts, ObserveComponents } from './components.ts';

/** Creates the components that hold the clients' connections, and routes their messages to the services. */
export function composeEdge(
  { options, behaviour, context, usage, server }: LayerParts,
  observe: ObserveComponents,
  admin: AdminComponents,
): EdgeComponents {
  const { reports, relayWatch, receipts } = observe;
  const { localActions, queries, signIns, administrators, recoveries } = admin;
  const { timing, ledger, signerGuard, roster, peers, serverAddresses } = context;
  const sessions = () => server().member?.term.sessions;
  const counts = new ConnectionCounts((address) => serverAddresses.isPlain(address));
  const relays = new Relays({
    accept: (connection, relayedBy) => hub.acceptRelayed(connection, relayedBy),
    onEnded: (client) => announcer.relayEnded(client),
    ...context,
  });
  // The parking must learn of a change before the announcer, so it is created first.
  const parking = new RequestParking(context);
  const announcer = new LeaderAnnouncer({
    relays,
    parking,
    broadcast: (message) => hub.broadcast(message),
    ...context,
  });
  const router = new ClientRouter({
    administrators,
    localActions,
    queries,
    signIns,
    reports,
    relays,
    usage,
    sessions,
    detour: new ClientDetour({
      announce: (link) => announcer.announceTo(link),
      rivals: () => server().member?.rivals,
      ...context,
    }),
    admin: () => server().member?.admin,
    recovery: recoveries,
    nextQuerySlice: context.adminHooks.nextQuerySlice,
    ...context,
  });
  const receiver = { admission: behaviour.admission(ledger), relayWatch, router };
  const pages = webPagesOf(options, roster);
  const hub = new ClientHub({
    limits: options,
    pages,
    counts,
    parking,
    isStormExpected: () =>
      ledger.summary().sessions - (sessions()?.settledSessions ?? 0) >= limits.storm.disconnectedSessionsMin,
    servesSessions: () => sessions() !== undefined,
    acceptPeer: (connection, firstFrame) => peers.accept(connection, firstFrame),
    handlers: {
      welcome: (hello, connection) => {
        if (hello.receipt !== undefined) receipts.shown(hello.receipt);
        const returnTimes = sessions()?.returnEstimate.times;
        const slowestWriteMs = server().member?.slowestDisk.writeMs ?? 0;
        const repeatAfterMsMin = behaviour.repeatAfterMsMin(timing);
        return makeWelcome(context, { relays, returnTimes, slowestWriteMs, repeatAfterMsMin }, hello, connection);
      },
      greeted: (link, welcome) => {
        link.shownLicense = signerGuard.shown(welcome.licenseHash);
        announcer.announceChanges(link, welcome);
      },
      mayBeLong: (sender) => administrators.mayBeLong(sender),
      message: (link, message): Promise<void> | undefined => receiveMessage(receiver, link, message),
      denied: (link) => receiver.admission.denied(link),
      closed: (link, reason) => {
        relays.closed(link);
        sessions()?.linkClosed(link, reason);
      },
    },
    ...context,
  });
  return { hub, router, pages, counts };
}

/** Whether clients wait for the server or its host to read their messages, or many reconnect after a failover. */
export function isOverloaded({ behaviour, hub, member }: ComposedServer, supervisor: SupervisorHandle): boolean {
  if (behaviour.isProcessOverloaded()) return true;
  const longestWaitMs = Math.max(hub.longestWaitMs, supervisor.longestWaitMs());
  return longestWaitMs > limits.storm.waitMsMin || member?.term.sessions?.isReconnectStorm === true;
}
