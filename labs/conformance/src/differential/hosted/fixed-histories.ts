// Histories of hosted keys that are too long for the generator.
import type { Case } from '../desk.ts';
import { hostedLogins, type Step } from './history.ts';
import { hostedCase } from './hosted-case.ts';

const checkout = (process: number): Step => ['checkout', process, 'cad', 'quick'];

/** If `job` is given, the process with this number has the key in its variable. */
function played(steps: readonly Step[], job?: number): (vendor: string) => Case {
  const history = { job, user: 0, hasDesktopKey: false, trial: 'none', steps } as const;
  return (vendor) => hostedCase(vendor, history, hostedLogins(job ?? 0, job === undefined ? [] : [vendor]).logins);
}

export const fixedHostedCases = {
  'hosted: two processes share a pause that doubles up to five minutes': played([
    ['activate', 0],
    ['hosting', 'down'],
    ...[10, 20, 40, 80, 160, 300, 3700].flatMap((seconds): Step[] => [checkout(0), checkout(1), ['pass', seconds]]),
    checkout(1),
    ['hosting', 'up'],
    checkout(0),
  ]),
  'hosted: during a move the pause does not double, and the seats work as soon as it is called off': played([
    ['activate', 0],
    ['hosting', 'down'],
    ...[12, 30].flatMap((seconds): Step[] => [checkout(0), ['pass', seconds]]),
    ['hosting', 'up'],
    ['begin a move', 'ann'],
    ...[12, 12].flatMap((seconds): Step[] => [checkout(0), checkout(1), ['pass', seconds]]),
    ['activate', 1],
    ['refresh', 1],
    checkout(0),
    ['call the move off', 'ann'],
    checkout(1),
  ]),
  'hosted: a refresh drops the pause of an old outage, so a replaced key is named at once': played([
    ['activate', 0],
    ['hosting', 'down'],
    checkout(0),
    ['hosting', 'up'],
    ['pass', 25 * 3600],
    checkout(0),
    ['hosting', 'down'],
    checkout(0),
    ['hosting', 'up'],
    ['pass', 2 * 3600],
    ['refresh', 1],
    ['replace', 'ann'],
    checkout(0),
  ]),
  'hosted: a call that is refused during the pause of an outage learns that the sale has ended': played([
    ['activate', 0],
    ['hosting', 'down'],
    ...[12, 22, 12].flatMap((seconds): Step[] => [checkout(0), ['pass', seconds]]),
    ['hosting', 'up'],
    ['cancel', 'ann'],
    checkout(0),
    checkout(1),
  ]),
  'hosted: a job learns of a move, and a replaced key only that it was replaced': played(
    [['begin a move', 'job'], checkout(1), ['replace', 'job'], checkout(1), ['update the variable'], checkout(1)],
    1,
  ),
};
