import type { ConsensusTiming, PeerId } from '@lic/interfaces';
import type { Notice, StatusReport } from '@lic/protocol';
import { noticeAt } from '@lic/protocol/internal';
import type { LinkFailure } from '../../cluster/peers/link-failure.ts';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { type ServerFacts, serverFactsSchema } from '../../cluster/replica/server-facts.ts';
import type { ServerStatus } from '../../cluster/replica/server-status.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import type { AddressCheck } from '../watchers/address-check.ts';
import { findHistories, type Histories } from './histories.ts';
import { lostNotice } from './link-notices.ts';
import type { KnownServer } from './report-notices.ts';

export interface ServerSurveyParts extends Pick<ServerContext, 'ledger' | 'calls' | 'timing' | 'facts'> {
  readonly peers: Pick<ServerContext['peers'], 'self' | 'peers' | 'failureOf' | 'lastContactMs'>;
  readonly clock: Pick<ServerContext['clock'], 'reports'>;
  readonly status: Pick<ServerStatus, 'consensus'>;
  readonly roster: Pick<PeerRoster, 'servers' | 'memberOf'>;
  /** If absent, the servers' addresses are not checked. */
  readonly addresses?: Pick<AddressCheck, 'check'> | undefined;
  /** How many clients each standby relays to this server. */
  readonly relayed: () => ReadonlyMap<PeerId, number>;
}

/** What the servers have just said about themselves. */
export interface Survey {
  /** The servers that have answered. */
  readonly gathered: ReadonlyMap<PeerId, KnownServer>;
  /** All servers, by rank. */
  readonly rows: StatusReport['servers'];
  /** A notice for each server that has not answered. */
  readonly lost: readonly Notice[];
  /** Why links were down before the servers were asked. Their answers are newer than that. */
  readonly earlierFailures: ReadonlyMap<PeerId, LinkFailure | undefined>;
  readonly history: Histories | undefined;
}

/** How long a report waits for a server, ms: longer than consensus does, so a server that keeps its role is not lost. */
export const serverWaitMs = (timing: ConsensusTiming): number => timing.electionTimeoutMaxMs + 500;
/** The longest wait for a standby that consensus has lost, ms. Clients would time out behind several full waits. */
const lostServerWaitMsMax = 1_500;

/** Asks the servers of the triad for their facts. */
export class ServerSurvey {
  readonly #parts: ServerSurveyParts;

  constructor(parts: ServerSurveyParts) {
    this.#parts = parts;
  }

  /** Asks all servers. Servers that do not answer, or can't be understood, get a notice in `lost`. */
  async take(): Promise<Survey> {
    const { peers, calls, facts, addresses, roster } = this.#parts;
    const waitMsFor = this.#waitsForPeers();
    const earlierFailures = new Map(peers.peers().map((peer) => [peer, peers.failureOf(peer)]));
    const gathered = new Map<PeerId, KnownServer>();
    const errors = new Map<PeerId, unknown>();
    const add = async (id: PeerId, asked: Promise<ServerFacts>): Promise<void> => {
      const [known, found = { closed: [] }] = await Promise.all([asked, addresses?.check(id)]);
      gathered.set(id, { ...known, ...found });
    };
    const ask = async (peer: PeerId) =>
      serverFactsSchema.parse(await calls.call(peer, 'status.facts', null, waitMsFor(peer)));
    await Promise.all([
      add(peers.self, facts()),
      ...peers.peers().map((peer) => add(peer, ask(peer)).catch((error: unknown) => errors.set(peer, error))),
    ]);
    const lost = roster.servers
      .filter(({ id }) => errors.has(id))
      .map(({ id, name }) =>
        noticeAt(
          name,
          lostNotice(name, { error: errors.get(id), waitedMs: waitMsFor(id), failure: peers.failureOf(id) }),
        ),
      );
    const rows = roster.servers.map((endpoint) => this.#server(endpoint, gathered.get(endpoint.id)));
    const history = findHistories(roster.servers.map(({ id, name }) => ({ id, name, facts: gathered.get(id) })));
    return { gathered, rows, lost, earlierFailures, history };
  }

  /** How long a report that begins now waits for each server, ms. */
  #waitsForPeers(): (peer: PeerId) => number {
    const { status, timing } = this.#parts;
    const standbys = status.consensus?.status().peers ?? [];
    const lost = new Set(standbys.filter(({ active }) => !active).map(({ id }) => id));
    const waitMs = serverWaitMs(timing);
    return (peer) => (lost.has(peer) ? Math.min(waitMs, lostServerWaitMsMax) : waitMs);
  }

  /** The plain connections, with the servers' keys replaced by their names. */
  #plain({ clients, servers }: NonNullable<ServerFacts['plain']>) {
    const { roster } = this.#parts;
    return { clients, servers: servers.map((id) => roster.servers.find((one) => one.id === id)?.name ?? id) };
  }

  #server(endpoint: PeerEndpoint, facts: ServerFacts | undefined): StatusReport['servers'][number] {
    const { clock, ledger, peers } = this.#parts;
    const { rank, name } = endpoint;
    const addresses = [...endpoint.addresses];
    const member = this.#parts.roster.memberOf(endpoint.id);
    const relays = this.#parts.relayed().get(endpoint.id);
    const known = { rank, name, addresses, ...(member === undefined ? {} : { member }) };
    if (facts === undefined) {
      const contactMs = peers.lastContactMs(endpoint.id);
      const contact = contactMs === undefined ? {} : { lastContact: new Date(contactMs).toISOString() };
      return { ...known, state: 'unreachable', ...contact };
    }
    const offset = clock.reports().find((report) => report.peer === endpoint.id)?.offsetMs;
    return {
      ...known,
      state: facts.state,
      ...(facts.pid === null ? {} : { pid: facts.pid }),
      ...(facts.version === null ? {} : { version: facts.version }),
      ...(facts.upgradeHold && { holdsUpgrade: true }),
      lastApplied: facts.lastApplied,
      stateHash: facts.stateHash,
      hashIndex: facts.lastApplied,
      drained: ledger.summary().drained.includes(endpoint.id),
      ...(offset === undefined ? {} : { clockOffsetMs: Math.round(offset) }),
      clockAlarm: facts.clockAlarm,
      clients: facts.clients,
      ...(facts.diskFreeBytes === undefined ? {} : { diskFreeBytes: facts.diskFreeBytes }),
      ...(relays === undefined ? {} : { relays }),
      ...(facts.plain === undefined ? {} : { plain: this.#plain(facts.plain) }),
      ...(facts.hostId === undefined ? {} : { hostId: facts.hostId }),
      ...(facts.origins === undefined ? {} : { origins: facts.origins }),
      ...(facts.trouble === null ? {} : { trouble: facts.trouble }),
      ...(facts.troubleCause === undefined ? {} : { troubleCause: facts.troubleCause }),
    };
  }
}
