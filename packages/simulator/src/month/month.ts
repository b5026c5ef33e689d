import { dayMs } from '@lic/interfaces';
import { Findings } from './model/findings.ts';
import { Knowledge } from './model/knowledge.ts';
import { type MonthPlan, planMonth } from './plan.ts';
import { Site } from './site.ts';
import type { Scene } from './team/computer.ts';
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
}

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
      if (site.sale !== undefined) await team.activate(site.sale.key);
      await team.showStatus();
      for (const beginsMs of plan.episodesMs) {
        await timeline.skip(beginsMs, [...site.processes, ...team.processes]);
        timeline.note('an episode begins');
        await team.work(() => playEvents({ ...scene, plan, site, team }));
      }
    });
    const { violations, exceptions, counts } = scene.findings;
    return { plan, violations, exceptions, counts, events: timeline.world.events };
  });
}

/** Plays what happens to the servers and the license in one episode, one thing after the other. */
async function playEvents(month: Month): Promise<void> {
  const { timeline, findings } = month;
  const { random } = timeline.world;
  for (const { name, chance, play } of eventsOf(month)) {
    if (!random.chance(chance())) continue;
    await timeline.pass(random.between(0, 40_000));
    findings.count(name);
    await play();
  }
}

function eventsOf({ plan, site, team, knowledge, vendor }: Month) {
  const isRenewalDue = (): boolean => knowledge.paidUntilMs - knowledge.nowMs < 4 * dayMs;
  const isPaid = (): boolean => !knowledge.hasLapsed;
  const usesOffice = (): boolean => knowledge.place !== 'own';
  const wantsToMove = (): boolean => knowledge.place === 'hosted' && isPaid() && knowledge.nowMs >= plan.movesAtMs;
  const event = (name: string, chance: number, isPossible: () => boolean, play: () => Promise<void>) => ({
    name,
    chance: () => (isPossible() ? chance : 0),
    play,
  });
  const failOnce = async (): Promise<void> => {
    vendor.failsOnce = true;
    team.startJob();
  };
  return [
    event(
      'restarts of a server',
      0.3,
      () => true,
      () => site.restartServer(() => team.startReturn()),
    ),
    event('renewals', 0.5, isRenewalDue, () => site.renew()),
    event('added seats', 0.15, isPaid, () => site.grow()),
    event(
      'removed seats',
      0.1,
      () => isPaid() && knowledge.seatsBought > 2,
      () => site.shrink(),
    ),
    event('restarts of the office', 0.2, usesOffice, () => site.restartOffice(() => team.startJob())),
    event('single answers with 502', 0.2, usesOffice, failOnce),
    event('moves that were called off', 0.25, wantsToMove, () => site.moveOut({ isCalledOff: true })),
    event('moves', 0.8, wantsToMove, () => site.moveOut({ isCalledOff: false })),
  ];
}
