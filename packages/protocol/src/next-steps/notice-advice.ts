import type { NextStep, Notice } from '../values.ts';
import { stepsText } from './step-lists.ts';

/** Gives a notice the next steps as its advice, if they are its remedy. */
export function withNextSteps(one: Notice, steps: readonly NextStep[]): Notice {
  const own = stepsFor(one, steps);
  if (own.length === 0) return one;
  // Only the notice knows what is wrong with the link, so its own advice stays in front.
  if (one.code === 'SERVER_LOST' && own.some(({ server, why }) => server === one.server && why === 'linkFault'))
    return { ...one, advice: `${one.advice} ${stepsText(own.filter(({ why }) => why !== 'linkFault'))}` };
  return { ...one, advice: stepsText(own), ...(own.length > 1 && { seeNextSteps: true }) };
}

/** The remedy of a notice: nothing if its own advice is enough, one step, or all steps if their order matters. */
function stepsFor({ id, code, server }: Notice, steps: readonly NextStep[]): readonly NextStep[] {
  const here = steps.filter((step) => step.server === server);
  switch (code) {
    case 'NO_QUORUM':
      return steps.every(isRoutine) ? [] : steps;
    case 'OTHER_INSTANCE':
      return steps.some((step) => joinsInstances(step) || step.why === 'yielding') ? steps : [];
    case 'TWO_HISTORIES':
    case 'NOT_FOLLOWING':
      return steps.filter(({ why }) => why === 'otherHistory');
    case 'LINK_REFUSED':
      return id.startsWith('LINK_REFUSED/OTHER_INSTANCE/') && steps.some(joinsInstances) ? steps : [];
    case 'SERVER_LOST':
      if (steps.some(joinsInstances) && !here.every(isRoutine)) return steps;
      // A running server of the instance to keep has no step of its own, but must not be taken for a stopped one.
      if (here.length === 0) return steps.some(joinsInstances) ? steps : [];
      return here.filter(({ why }) => why === 'linkFailed');
    case 'SERVER_TROUBLE':
      return troubleSteps(here, steps);
    case 'DISK_FULL':
      // A rejoin or a recovery is refused until there is free space.
      return here.filter(({ why }) => why === 'diskFailed');
    default:
      return [];
  }
}

function troubleSteps(here: readonly NextStep[], steps: readonly NextStep[]): readonly NextStep[] {
  const repair = here.find(({ why }) => why === 'diskFailed' || why === 'needsResync');
  if (repair !== undefined) return [repair];
  const isRemedy = ({ action, why }: NextStep): boolean =>
    action === 'rejoin' || why === 'onlyServer' || why === 'otherHistory';
  return here.some(isRemedy) || steps.some(({ why }) => why === 'onlyCompleteLog' || why === 'newestData') ? steps : [];
}

/** Whether the usual advice of a lost server says the same as this step, with the details of the failed connection. */
function isRoutine({ why }: NextStep): boolean {
  return why === 'unreachable' || why === 'linkFault' || why === 'needsResync' || why === 'diskFailed';
}

function joinsInstances({ why }: NextStep): boolean {
  return why === 'otherInstance' || why === 'notJoined' || why === 'newerInstance' || why === 'noLeader';
}
