// Histories of hosted keys that are too long for the generator.
import type { Case } from '../desk.ts';
import { hostedLogins, type Step } from './history.ts';
import { hostedCase } from './hosted-case.ts';

const checkout = (process: number): Step => ['checkout', process, 'cad', 'quick'];

function played(steps: readonly Step[]): (vendor: string) => Case {
  const history = { job: undefined, user: 0, hasDesktopKey: false, trial: 'none', steps } as const;
  return (vendor) => hostedCase(vendor, history, hostedLogins(0, []).logins);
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
};
