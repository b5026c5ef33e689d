import { dayMs } from '@lic/runtime/internal/durations';
import { Findings } from './model/findings.ts';
import { Knowledge } from './model/knowledge.ts';
import { type MonthPlan, planMonth } from './plan.ts';
import { Site } from './site.ts';
import type { Scene } from './team/computer.ts';
import { formDepartments, policyRequestOf } from './team/departments.ts';
import { Staff } from './team/staff.ts';
import { Team } from './team/team.ts';
import { Internet } from './world/internet.ts';
import { inSandbox } from './world/sandbox.ts';
import { Timeline } from './world/timeline.ts';
import { Vendor } from './world/vendor.ts';

export interface MonthOutcome extends Pick<Findings, 'violations' | 'exceptions' | 'counts'> {
  readonly plan: MonthPlan;
  /** The number of events on virtual time. */
  readonly events: number;
}

/** The parts of a month that is being played. */
interface Month extends Scene {
  readonly plan: MonthPlan;
  readonly site: Site;
  readonly team: Team;
  /** Undefined unless the team has bought hosted seats. */
  readonly staff: Staff | undefined;
}

/** How likely the servers are switched off between two episodes. */
const switchOffChance = 0.3;

/** Plays the month of a seed. Only one month at a time may run in a process. */
export function playMonth(seed: number, trace?: (line: string) => void): Promise<MonthOutcome> {
  return inSandbox(async (directory) => {
    const timeline = new Timeline(seed, trace);
    const plan = planMonth(seed, timeline.world.random.fork('plan'));
    const scene: Scene = {
      timeline,
      internet: new Internet(timeline.world),
      vendor: new Vendor(timeline, directory),
      knowledge: new Knowledge(timeline),
      findings: new Findings(timeline),
    };
    timeline.note(JSON.stringify(plan));
    await timeline.play(async () => {
      await scene.internet.startGateway();
      const site = new Site(scene, plan);
      const team = new Team(scene, { directory, variables: await site.open() });
      const staff = site.sale && new Staff(scene, team, site.sale);
      await staff?.handOutKeys(plan);
      if (plan.reservations.length > 0) await applyPolicy({ ...scene, plan, site, team, staff });
      await team.showStatus();
      for (const beginsMs of plan.episodesMs) {
        const skip = () => timeline.skip(beginsMs, [...site.processes, ...team.processes]);
        // A provisional step would keep the seat of a borrow that expires meanwhile.
        const hasBorrows = scene.knowledge.seatsSince(timeline.nowMs).length > 0;
        if (!hasBorrows && timeline.world.random.fork(`off/${beginsMs}`).chance(switchOffChance)) {
          scene.findings.count('days switched off');
          await site.switchOff(skip);
        } else await skip();
        timeline.note('an episode begins');
        await team.work(() => playHappenings({ ...scene, plan, site, team, staff }, beginsMs));
      }
    });
    const { violations, exceptions, counts } = scene.findings;
    return { plan, violations, exceptions, counts, events: timeline.world.events };
  });
}

async function applyPolicy({ plan, site, team, knowledge, findings }: Month): Promise<void> {
  const computers = team.members.map(({ name }) => name);
  knowledge.departments = formDepartments(computers, plan.reservations);
  const request = policyRequestOf(knowledge.departments);
  if (site.sale === undefined) await site.administerOwnServers(request);
  else await (await team.administratorsProgram()).administer(request, site.sale.adminSecret);
  findings.count('policies');
}

/** Something that may happen to the servers, the license or the keys in an episode. */
interface Happening {
  readonly name: string;
  readonly chance: number;
  /** Default: always. */
  readonly isPossible?: () => boolean;
  readonly play: () => Promise<void>;
}

/** Plays the happenings of one episode, one after the other. */
async function playHappenings(month: Month, episodeMs: number): Promise<void> {
  const { timeline, findings } = month;
  const kinds = [
    { stream: 'keys', happenings: keyHappeningsOf(month), pauseMsMax: 15_000 },
    { stream: 'happenings', happenings: happeningsOf(month), pauseMsMax: 40_000 },
  ];
  for (const { stream, happenings, pauseMsMax } of kinds) {
    // With a stream of their own, a seed keeps its happenings when the product changes.
    const random = timeline.world.random.fork(`${stream}/${episodeMs}`);
    for (const { name, chance, isPossible, play } of happenings) {
      if (!random.chance(chance) || isPossible?.() === false) continue;
      await timeline.pass(timeline.world.random.between(0, pauseMsMax));
      findings.count(name);
      await play();
    }
  }
}

function keyHappeningsOf({ plan, staff, knowledge }: Month): Happening[] {
  if (staff === undefined || !plan.hasPersonalKeys || knowledge.place !== 'hosted' || knowledge.hasLapsed) return [];
  const isFirstTime = (): boolean => !staff.wereKeysRequired;
  return [
    { name: 'keys that became required', chance: 0.4, isPossible: isFirstTime, play: () => staff.requireKeys() },
    { name: 'new keys', chance: 0.6, play: () => staff.replaceKey() },
    { name: 'leavers', chance: 0.4, play: () => staff.removeSomebody() },
  ];
}

function happeningsOf({ plan, site, team, staff, knowledge, vendor }: Month): Happening[] {
  const isRenewalDue = (): boolean => knowledge.paidUntilMs - knowledge.nowMs < 4 * dayMs;
  const isPaid = (): boolean => !knowledge.hasLapsed;
  const canShrink = (): boolean => isPaid() && knowledge.seatsBought > 2;
  const usesOffice = (): boolean => knowledge.place !== 'own';
  const wantsToMove = (): boolean => knowledge.place === 'hosted' && isPaid() && knowledge.nowMs >= plan.movesAtMs;
  const restartServer = () => site.restartServer(() => team.startReturn());
  const restartOffice = () => site.restartOffice(() => team.startJob());
  const moveOut = async (options: { readonly isCalledOff: boolean }): Promise<void> => {
    await staff?.stopRequiringKeys();
    await site.moveOut(options);
  };
  const callOff = () => moveOut({ isCalledOff: true });
  const failOnce = async (): Promise<void> => {
    vendor.failsOnce = true;
    team.startJob();
  };
  return [
    // A second source matters only while the first is down.
    { name: 'restarts of a server', chance: plan.hasNeighbor ? 0.6 : 0.3, play: restartServer },
    { name: 'renewals', chance: 0.5, isPossible: isRenewalDue, play: () => site.renew() },
    { name: 'added seats', chance: 0.15, isPossible: isPaid, play: () => site.grow() },
    { name: 'removed seats', chance: 0.1, isPossible: canShrink, play: () => site.shrink() },
    { name: 'restarts of the office', chance: 0.2, isPossible: usesOffice, play: restartOffice },
    { name: 'single answers with 502', chance: 0.2, isPossible: usesOffice, play: failOnce },
    { name: 'moves that were called off', chance: 0.25, isPossible: wantsToMove, play: callOff },
    { name: 'moves', chance: 0.8, isPossible: wantsToMove, play: () => moveOut({ isCalledOff: false }) },
  ];
}
