import type { TroubleCode } from '@lic/interfaces';
import { troubleCodeOf } from '../trouble.ts';
import type { StatusReport } from '../values.ts';

type ReportedServer = StatusReport['servers'][number];

/** What is known about one server of the license. */
export interface ServerSituation {
  readonly name: string;
  /** `unreachable` also stands for a running server of another instance, which reports no state. */
  readonly state: ReportedServer['state'];
  readonly trouble?: TroubleCode | undefined;
  /** Whether it runs with an empty data directory. */
  readonly isEmpty?: boolean;
  /** For an unreachable server: a server that still has a link to it. */
  readonly heardBy?: string | undefined;
  /** For an unreachable server: whether the cause is neither the network nor a stopped process, such as a certificate. */
  readonly hasLinkFault?: boolean;
  /** The servers that it reports as unreachable over the network, whichever instance they belong to. */
  readonly cutFrom?: readonly string[];
}

/** What is known about one instance of the triad (guarantee M9 One instance grants). All lists are ordered by rank. */
export interface InstanceSituation {
  /** The servers that were in this instance when they were last seen, whether or not they still run. */
  readonly seen: readonly string[];
  readonly running: readonly string[];
  /** The running servers that know a leader. Only they can be joined. */
  readonly serving: readonly string[];
  /** The servers that the instance counts as its own. Some may have left it since. */
  readonly members: readonly string[];
  /** The license time of its last recovery; null if it had none, or if that is not known. */
  readonly recoveredAtMs: number | null;
  /** Set if it yields to another instance. */
  readonly yielding?: YieldingSituation | undefined;
}

/** How an instance that yields can grant again. */
export interface YieldingSituation {
  /** The longest time for which a feature stays closed once the other instance is gone, ms; undefined if it has not said. */
  readonly waitMs: number | undefined;
  /** Whether the rejoins of the other instance's servers suffice. Otherwise an administrator has to confirm. */
  readonly endsByRejoin: boolean;
}

/** The logs of one instance's servers differ, because some were restored from older copies (guarantee M3 Lost disks). */
export type HistorySituation =
  | { readonly kind: 'diverged'; readonly sides: readonly HistorySide[] }
  /** The servers that keep their history have not accepted the loss of the other one yet. */
  | { readonly kind: 'discarded'; readonly kept: string }
  /** One server has the newest data, but can't be elected. */
  | { readonly kind: 'unelected'; readonly newest: string };

/** The servers that share one of two histories. */
export interface HistorySide {
  readonly names: readonly string[];
  readonly hasQuorum: boolean;
}

/** Everything that the next steps depend on, as one server sees it. */
export interface TriadSituation {
  /** The server whose view this is. */
  readonly self: string;
  /** By rank. */
  readonly servers: readonly ServerSituation[];
  readonly own: InstanceSituation;
  readonly others: readonly InstanceSituation[];
  readonly history?: HistorySituation | undefined;
}

/** Whether a server is the leader or follows one. */
export const isServing = ({ state }: Pick<ServerSituation, 'state'>): boolean =>
  state === 'in-control' || state === 'standby';

/** Whether a server has a vote, but finds no leader. */
export const isWithoutQuorum = ({ state }: Pick<ServerSituation, 'state'>): boolean =>
  state === 'isolated' || state === 'candidate';

/** The situation of a server, as far as its row in a status report shows it. */
export function serverSituationOf(server: ReportedServer): ServerSituation {
  const { name, state, lastApplied } = server;
  const trouble = troubleCodeOf(server);
  return { name, state, trouble, isEmpty: state === 'learner' && trouble === undefined && lastApplied === 0 };
}

/** The situation of servers that all belong to one instance. */
export function oneInstance(servers: readonly ServerSituation[]): TriadSituation {
  const running = namesOf(servers.filter(({ state }) => state !== 'unreachable'));
  const serving = namesOf(servers.filter(isServing));
  const own = { seen: running, running, serving, members: namesOf(servers), recoveredAtMs: null };
  return { self: running[0] ?? '', servers, own, others: [] };
}

/** The only one of these servers that has data, if it has no quorum and all others run with empty data directories. */
export function soleSurvivor(servers: readonly ReportedServer[]): ReportedServer | undefined {
  const survivor = onlyServerWithData(servers.map(serverSituationOf));
  return servers.find(({ name }) => name === survivor?.name);
}

/** See {@link soleSurvivor}. */
export function onlyServerWithData(servers: readonly ServerSituation[]): ServerSituation | undefined {
  const [survivor, ...more] = servers.filter(({ isEmpty }) => isEmpty !== true);
  return survivor !== undefined && more.length === 0 && isWithoutQuorum(survivor) ? survivor : undefined;
}

/** The names of these servers. */
export function namesOf(servers: readonly Pick<ServerSituation, 'name'>[]): string[] {
  return servers.map(({ name }) => name);
}
