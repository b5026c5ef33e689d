// The status service of ash, one of the servers ash, birch and cedar, with what it hears from the other two.

import { timingProfiles } from '@lic/core/internal';
import { LedgerFixture } from '@lic/core/internal/testing';
import { type ConsensusStatus, LicError, type PeerId, silentLogger } from '@lic/interfaces';
import type { NextStep } from '@lic/protocol/internal';
import { createVirtualWorld } from '@lic/testkit';
import type { LinkFailure, LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import type { RivalPriority } from '../../cluster/peers/rival-priority.ts';
import { RivalSightings } from '../../cluster/peers/rival-sightings.ts';
import { usualFacts } from '../../cluster/replica/server-facts.test.fixture.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import { consensusIn } from '../../cluster/replica/server-status.test.fixture.ts';
import { StatusService, type StatusServiceParts } from './status-service.ts';

export const timing = timingProfiles.lan;
export const ash = 'key-1';
export const birch = 'key-2';
export const cedar = 'key-3';
const servers = ['ash', 'birch', 'cedar'].map((name, at) => ({
  id: `key-${at + 1}`,
  name,
  rank: at + 1,
  addresses: [],
}));

export const failure = (reason: LinkFailureReason): LinkFailure => ({ reason, address: 'mem://peer:1', detail: '' });

/** The usual facts, with these changes. */
export function factsIn(state: ServerFacts['state'], changes: Partial<ServerFacts> = {}): ServerFacts {
  return { ...usualFacts(state), ...changes };
}

/** The offer of another instance, which the server of this rank leads. */
export function offerOf(rank: number, changes: Partial<RivalPriority> = {}): RivalPriority {
  return { vendor: '', instance: 'other', serial: 1, rank, servedMs: 0, isYielding: false, ...changes };
}

/** What ash is told. */
export interface Surroundings {
  /** The facts of the servers that answer. By default, ash is isolated. */
  readonly facts?: Readonly<Record<PeerId, ServerFacts>>;
  /** Why the last dial to each server has failed. */
  readonly failures?: ReadonlyMap<PeerId, LinkFailureReason>;
  /** By default, all three have joined and vote. */
  readonly consensus?: Partial<Pick<ConsensusStatus, 'members' | 'peers'>>;
  readonly peers?: Partial<StatusServiceParts['peers']>;
  readonly roster?: Partial<StatusServiceParts['roster']>;
  readonly parts?: Partial<StatusServiceParts>;
}

export function statusOfAsh({ facts = {}, failures, consensus, peers, roster, parts }: Surroundings = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('ash');
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const sightings = new RivalSightings(runtime);
  const own = facts[ash] ?? factsIn('isolated');
  const state = own.state === 'in-control' ? 'in-control' : 'isolated';
  const engine = consensusIn(state);
  const members = consensus?.members ?? servers.map(({ id }) => ({ id, incarnation: 'first', voter: true }));
  const status = new StatusService({
    runtime,
    timing,
    sightings,
    logger: silentLogger,
    ledger: fixture.ledger,
    facts: async () => own,
    calls: {
      handle() {},
      async call(peer) {
        if (facts[peer] === undefined) throw new LicError('PEER_UNREACHABLE', 'There is no link.');
        return JSON.parse(JSON.stringify(facts[peer]));
      },
    },
    peers: {
      self: ash,
      peers: () => [birch, cedar],
      isHeard: () => false,
      lastContactMs: () => undefined,
      failureOf(peer) {
        const reason = failures?.get(peer);
        return reason && failure(reason);
      },
      ...peers,
    },
    clock: { reports: () => [], stampMs: () => fixture.atMs },
    status: {
      view: () => ({ state, term: 1, leader: state === 'in-control' ? ash : null, trouble: null }),
      onChange() {},
      consensus: { ...engine, status: () => ({ ...engine.status(), ...consensus, members }) },
    },
    roster: {
      servers,
      voters: members.filter(({ voter }) => voter).map(({ id }) => id),
      memberOf: () => undefined,
      ...roster,
    },
    logRules: { isLogShared: false },
    control: () => undefined,
    notices: () => [],
    relayed: () => new Map(),
    relayedBy: () => undefined,
    ...parts,
  });
  return { status, world, fixture, sightings };
}

/** The next steps of a report, each as `[KEPT:] ACTION SERVER [OTHER] (WHY)`. */
export function outline({ nextSteps = [] }: { readonly nextSteps?: readonly NextStep[] | undefined }): string[] {
  return nextSteps.map(({ keeps, action, server, other, why }) =>
    [keeps && `${keeps.join('+')}:`, action, server, other, `(${why})`].filter(Boolean).join(' '),
  );
}
