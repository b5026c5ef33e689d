import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import type { Feature } from '../cluster/cluster-license.ts';
import { generateFeatures, type LicenseChange, licenseChanges } from './licenses.ts';

/** All servers of the instance but one stop, and that one is recovered. */
export interface SiteLoss {
  readonly kind: 'loss';
  /** Whether the survivor is cut off first, so that it lacks what the others grant meanwhile. */
  readonly isPartitioned: boolean;
  /** A reload during the partition. */
  readonly lostChange: LicenseChange | undefined;
  /** Whether the lost site's users have a session that the survivor knows. */
  readonly hasKnownSessions: boolean;
  /** Whether only the link has failed, so that the other servers keep running. */
  readonly isOnlyLink?: boolean;
}

export type Step =
  | SiteLoss
  | { readonly kind: 'reload'; readonly change: LicenseChange }
  | { readonly kind: 'restart' | 'election' | 'rejoin' | 'clockLeap' | 'upgrade' | 'fullStop' | 'wrongStart' };

/** The ways in which the servers come back that are still out after the last step. */
export type Ending = 'runbook during the wait' | 'runbook after the wait' | 'advice';

/** What a seed decides before the run. The details of a step, such as its server, are generated when it is played. */
export interface Scenario {
  readonly seed: number;
  readonly profile: 'lan' | 'wan';
  readonly features: readonly Feature[];
  readonly longLeaseSeconds: number;
  /** Whether the servers begin with the last ledger version that has one wait for all features. */
  readonly hasSingleWait: boolean;
  /** The estimated time of one client's reconnect. A long one extends all leases. */
  readonly returnMsOfClient: number | undefined;
  /** The first is a loss. */
  readonly steps: readonly Step[];
  readonly ending: Ending;
}

/** `longWait`: a wait of over a minute, so that the leader commits how much of it has passed. */
const shares = {
  longWait: 0.2,
  lan: 0.25,
  singleWait: 0.3,
  extension: 0.2,
  partition: 0.85,
  lostChange: 0.3,
  advice: 0.5,
  onlyLink: 0.25,
  fullStop: 0.15,
} as const;

const servers = 3;

export function generateScenario(seed: number): Scenario {
  const scenario = generateRunbookScenario(seed);
  const random = seededRandom(seed).fork('ending');
  // An election late in a long wait is rare, and needs the steps that a return would drop.
  const hasLateElection = scenario.longLeaseSeconds > 60 && scenario.steps.some(({ kind }) => kind === 'election');
  if (!random.chance(shares.advice) || hasLateElection) return scenario;
  return { ...scenario, steps: stepsBeforeReturn(scenario.steps, random), ending: 'advice' };
}

/** Lets all servers of the instance stop and start again after some steps. Only the last step may leave a rival running. */
export function withFullStops(scenario: Scenario): Scenario {
  const random = seededRandom(scenario.seed).fork('full stops');
  const steps = scenario.steps.flatMap((step): readonly Step[] => {
    const isFollowed = random.chance(shares.fullStop) && !(step.kind === 'loss' && step.isOnlyLink === true);
    return isFollowed ? [step, { kind: random.pick(['fullStop', 'wrongStart'] as const) }] : [step];
  });
  return { ...scenario, steps };
}

/** A scenario in which the old servers stay stopped until they rejoin. */
export function generateRunbookScenario(seed: number): Scenario {
  const random = seededRandom(seed).fork('site loss');
  const isLong = random.chance(shares.longWait);
  // The periodic tasks of `wan` need fewer events, but its steps take longer.
  const profile = !isLong && random.chance(shares.lan) ? 'lan' : 'wan';
  const usualSeconds = profile === 'lan' ? random.between(20, 35) : random.between(35, 60);
  const longLeaseSeconds = isLong ? random.between(100, 150) : usualSeconds;
  const hasSingleWait = random.chance(shares.singleWait);
  return {
    seed,
    profile,
    features: generateFeatures(random.fork('features'), longLeaseSeconds),
    longLeaseSeconds,
    hasSingleWait,
    returnMsOfClient: random.chance(shares.extension) ? random.between(200, 600) : undefined,
    steps: generateSteps(random.fork('steps'), hasSingleWait),
    ending: random.pick(['runbook during the wait', 'runbook after the wait'] as const),
  };
}

/** Drops the steps from the first rejoin after the last loss on, so that the administrator has servers to bring back. */
function stepsBeforeReturn(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const lossAt = steps.findLastIndex(({ kind }) => kind === 'loss');
  if (random.chance(shares.onlyLink))
    return [...steps.slice(0, lossAt), { ...generateLoss(random), isPartitioned: true, isOnlyLink: true }];
  const rejoinAt = steps.findIndex(({ kind }, at) => kind === 'rejoin' && at > lossAt);
  return rejoinAt === -1 ? steps : steps.slice(0, rejoinAt);
}

function generateSteps(random: SeededRandom, hasSingleWait: boolean): readonly Step[] {
  const steps: Step[] = [generateLoss(random)];
  let members = 1;
  for (let left = random.between(3, 8); left > 0; left--) {
    const kinds: Step['kind'][] = ['reload', 'reload', 'reload', 'restart', 'restart', 'clockLeap'];
    if (members < servers) kinds.push('rejoin', 'rejoin', 'rejoin');
    if (members > 1) kinds.push('election', 'loss');
    // Only the loss of two servers out of three can lose grants again.
    if (members === servers) kinds.push('election', 'loss', 'loss', 'loss');
    if (hasSingleWait && !steps.some(({ kind }) => kind === 'upgrade')) kinds.push('upgrade', 'upgrade', 'upgrade');
    const kind = random.pick(kinds);
    if (kind === 'loss') {
      steps.push(generateLoss(random));
      members = 1;
    } else if (kind === 'reload') steps.push(...generateReload(random));
    else steps.push({ kind });
    if (kind === 'rejoin') members++;
  }
  return steps;
}

/** Shorter leases are the most dangerous change, above all if the next leader computes the wait anew. */
function generateReload(random: SeededRandom): readonly Step[] {
  const change = random.pick([...licenseChanges, 'shorter leases'] as const);
  const reload: Step = { kind: 'reload', change };
  return change === 'shorter leases' && random.chance(0.5) ? [reload, { kind: 'restart' }] : [reload];
}

function generateLoss(random: SeededRandom): SiteLoss {
  const isPartitioned = random.chance(shares.partition);
  const lostChange = isPartitioned && random.chance(shares.lostChange) ? random.pick(licenseChanges) : undefined;
  return { kind: 'loss', isPartitioned, lostChange, hasKnownSessions: random.chance(0.5) };
}
