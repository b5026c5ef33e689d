import type { CapabilityProbes } from '../suite/manifest.ts';
import type { CaseContext } from './case-context.ts';
import { command } from './recording-machine.ts';
import { whileDown } from './store-faults.ts';
import { type Life, outcomeOf, type Triad } from './triad.ts';

const countAttemptsMax = 100;

/** Probes that detect each capability. An optional one is probed only if the manifest names it. */
export function consensusProbes({ capabilities, inTriad, inWorld }: CaseContext): CapabilityProbes<string> {
  const optional = {
    canDelay: inTriad(delaysProposal),
    canRestore: inWorld((world) => Promise.resolve(typeof world.backUp === 'function')),
    canBreak: inTriad(breaksConnection),
    canRestart: inTriad((triad, leader) => takesStoreDown(triad, leader, 'stopStore')),
    canCrash: inTriad((triad, leader) => takesStoreDown(triad, leader, 'crashStore')),
    canStepWall: inWorld(({ servers }) => Promise.resolve(typeof servers[0]!.stepWall === 'function')),
    canCountConnections: inTriad(countsConnection),
  };
  return {
    isShared: inTriad((_triad, { server }) => Promise.resolve((server.join as unknown) !== undefined)),
    canCutOff: inTriad((triad, { server }) => changesLeader(triad, () => server.cutOff?.('everything'))),
    canPause: inTriad((triad, { server }) => changesLeader(triad, () => server.pause?.())),
    ...Object.fromEntries(Object.entries(optional).filter(([name]) => name in capabilities)),
  };
}

/** Whether a proposal stays uncommitted while the leader's requests are held. */
async function delaysProposal({ world }: Triad, { server, consensus, machine }: Life): Promise<boolean> {
  if (typeof server.holdRequests !== 'function') return false;
  server.holdRequests();
  void outcomeOf(consensus.propose(command('held')));
  await world.pass(2 * world.timing.roundMs);
  const isHeld = machine.applied.length === 0;
  server.releaseRequests();
  return isHeld;
}

/** Whether the world reports a broken connection once the leader makes a call. */
async function breaksConnection({ world }: Triad, { server, consensus }: Life): Promise<boolean> {
  if (typeof server.breakConnection !== 'function') return false;
  const broken = server.breakConnection('beforeCall');
  void outcomeOf(consensus.propose(command('lost')));
  await world.run(broken);
  return true;
}

/** Whether the world sees a connection of the leader. An engine may have one only during a call. */
async function countsConnection({ world }: Triad, { server, consensus }: Life): Promise<boolean> {
  if (typeof server.countConnections !== 'function') return false;
  for (let attempt = 1; attempt <= countAttemptsMax; attempt++) {
    void outcomeOf(consensus.propose(command(`counted ${attempt}`)));
    if ((await world.run(Promise.resolve(server.countConnections()))) > 0) return true;
    await world.pass(1);
  }
  return false;
}

/** Whether a proposal stays uncommitted after `end`. */
async function takesStoreDown({ world }: Triad, leader: Life, end: 'stopStore' | 'crashStore'): Promise<boolean> {
  if (typeof world[end] !== 'function' || typeof world.startStore !== 'function') return false;
  return whileDown(world, end, async () => {
    void outcomeOf(leader.consensus.propose(command('refused')));
    await world.pass(2 * world.timing.roundMs);
    return leader.machine.applied.length === 0;
  });
}

/** Whether another server becomes leader after `disturb` has disturbed the current one. */
async function changesLeader(triad: Triad, disturb: () => void): Promise<boolean> {
  disturb();
  await triad.world.pass(3 * triad.world.timing.electionTimeoutMaxMs);
  return triad.gains.length > 1;
}
