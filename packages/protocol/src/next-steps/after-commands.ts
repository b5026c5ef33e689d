// The situations that the recovery commands leave behind, so that each command can print the steps that follow it.
import { type InstanceSituation, namesOf, type ServerSituation, type TriadSituation } from './situation.ts';

/** The servers around an instance that `lic recover`, `lic restore` or `lic form` begins. */
export interface NewInstance {
  /** A server of the new instance. */
  readonly founder: string;
  /** The servers that can't be reached from it, and may have data. */
  readonly silent: readonly string[];
  /** The running servers that keep data of the former instance. */
  readonly leftBehind?: readonly string[];
}

/** The situation once a new instance has begun. */
export function afterNewInstance({ founder, silent, leftBehind = [] }: NewInstance): TriadSituation {
  const outsiders = [...leftBehind, ...silent].map((name): ServerSituation => ({ name, state: 'unreachable' }));
  const former = { ...instanceOf(leftBehind), members: namesOf(outsiders) };
  return {
    self: founder,
    servers: [{ name: founder, state: 'in-control' }, ...outsiders],
    own: { ...instanceOf([founder]), serving: [founder] },
    others: leftBehind.length === 0 ? [] : [former],
  };
}

/** The situation once the server whose view it is has begun to resync, or has reopened its log. */
export function afterRepair(situation: TriadSituation): TriadSituation {
  const { self, servers, own } = situation;
  const trouble = servers.find(({ name }) => name === self)?.trouble;
  const keepsLog = trouble === 'DISK_FAILED' || trouble === 'DISK_FULL';
  if (keepsLog) return withOwnState(situation, own.serving.length > 0 ? 'standby' : 'isolated');
  const [kept] = own.serving;
  const discardsHistory = situation.history?.kind === 'diverged' && kept !== undefined;
  return { ...afterDiscardingLog(situation), ...(discardsHistory && { history: { kind: 'discarded', kept } }) };
}

/** The situation once the server whose view it is has joined the instance of `other`. */
export function afterRejoin(situation: TriadSituation, other: string): TriadSituation {
  const { self, servers, own, others } = situation;
  const joined = others.find(({ running }) => running.includes(other));
  // A server that belongs to no instance has links to all.
  if (joined === undefined) return afterDiscardingLog(situation);
  const withSelf = (names: readonly string[]): string[] =>
    namesOf(servers).filter((name) => name === self || names.includes(name));
  const withoutSelf = (names: readonly string[]): string[] => names.filter((name) => name !== self);
  // At most two servers run in an instance that has a rival, so the one that stays has no quorum.
  const left = { ...own, seen: withoutSelf(own.seen), running: withoutSelf(own.running), serving: [] };
  return afterDiscardingLog({
    ...situation,
    own: { ...joined, seen: withSelf(joined.seen), running: withSelf(joined.running) },
    others: [...others.filter((one) => one !== joined), ...(left.seen.length === 0 ? [] : [left])],
  });
}

function afterDiscardingLog(situation: TriadSituation): TriadSituation {
  return { ...withOwnState(situation, 'learner'), history: undefined };
}

function withOwnState(situation: TriadSituation, state: ServerSituation['state']): TriadSituation {
  const { self, servers } = situation;
  return { ...situation, servers: servers.map((one) => (one.name === self ? { name: self, state } : one)) };
}

function instanceOf(running: readonly string[]): InstanceSituation {
  return { seen: running, running, serving: [], members: running, recoveredAtMs: null };
}
