import type { SupervisorHandle } from '../../cluster/replica/restart-request.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import { AlertService } from '../../observe/alerts/alert-service.ts';
import { DemandWatch } from '../../observe/alerts/demand-watch.ts';
import { calmMs } from '../../observe/status/frequent-elections.ts';
import { ownFacts } from '../../observe/status/own-facts.ts';
import { repeatedPauses } from '../../observe/status/repeated-pauses.ts';
import { StatusService } from '../../observe/status/status-service.ts';
import { AddressCheck } from '../../observe/watchers/address-check.ts';
import { choosesServer, RelayWatch } from '../../observe/watchers/relay-watch.ts';
import { ShownReceipts } from '../../observe/watchers/shown-receipts.ts';
import type { ComposedServer, LayerParts, ObserveComponents } from './components.ts';

/** Creates status reports, alerts, and the watchers whose notices they carry. */
export function composeObserve({ options, behaviour, transports, context, server }: LayerParts): ObserveComponents {
  const receipts = new ShownReceipts(context);
  const demand = new DemandWatch(context);
  const relayWatch = new RelayWatch(context);
  const addressCheck = new AddressCheck({ transports, ...context });
  const reports = new StatusService({
    adviceOnLog: behaviour.adviceOnLog(context.logRules),
    addresses: options.checksAddresses === true ? addressCheck : undefined,
    control: () => server().member?.failback.gained,
    controlChanges: () => server().member?.failback.history.changes ?? [],
    openFeatures: () => server().member?.term.openFeatures() ?? [],
    notices: () => [
      ...relayWatch.notices(server().hub.relayed(choosesServer)),
      ...demand.notices(),
      ...behaviour.notices(context),
    ],
    adviceFor: (notice) => options.adviceFor?.(notice),
    areNamesPublic: options.areNamesPublic,
    nextQuerySlice: context.adminHooks.nextQuerySlice,
    checkReport: behaviour.checkReport,
    relayed: () => server().hub.relayed(),
    relayedBy: (session) => server().member?.term.sessions?.relayedBy(session),
    freeInMs: (grant) => server().member?.term.sessions?.activity.freeInMs(grant),
    ...context,
  });
  const alerts = new AlertService({ demand, report: () => reports.brief(), ...context });
  return { reports, addressCheck, alerts, demand, relayWatch, receipts };
}

/** The facts that this server reports to its peers. A component with notices about this server is listed here. */
export function factsOf(server: ComposedServer, supervisor: SupervisorHandle): Promise<ServerFacts> {
  const { member, usage, administrators, alerts, peers, serverAddresses, counts } = server;
  const sources = [
    member?.duplicates,
    member?.rivals,
    member?.term,
    member?.states,
    member?.directory,
    // A slow disk explains stalled commits, and has its own notice.
    member?.disk.slowForMs === 0 ? member.commits : undefined,
    member?.disk,
    member?.logFiles,
    usage,
    administrators,
    alerts,
    supervisor,
    member?.losses,
  ];
  const notices = sources.flatMap((source) => source?.notices() ?? []);
  const plainPeers = peers.peers().filter((peer) => serverAddresses.isPlain(peers.remoteOf(peer) ?? ''));
  const measured = {
    paths: server.addressCheck.paths(),
    writeMs: member?.disk.meanWriteMs,
    // Pauses matter only for elections, and a single server has none.
    pauses: peers.peers().length > 0 ? repeatedPauses(server.activeClock) : undefined,
    longestPauseMs: Math.round(Math.max(0, ...server.activeClock.stallsMs(calmMs))),
    uptimeMs: Math.round(server.runtime.monotonic() - server.startedMs),
  };
  return ownFacts(server, server.stateMachine, { notices, counts, plainPeers, measured });
}
