import { dayMs } from '@lic/runtime/internal/durations';
import { call, checkin, type Fields, holds, jump, result, type Scenario, type Steps, store } from './steps.ts';
import { setup } from './values.ts';

/** A borrow for five days from the start. */
const borrowed = store({ token: '$token', markMs: setup.wallMs });

const opens = (as: string, code: string, fields: Fields = {}): Steps => [
  call('openBorrow', { as, feature: 'compare', ...fields }),
  result(as, code, 0),
];
const pass = (ms: number): Steps => jump({ monotonicMs: ms, wallMs: ms });

export const borrowScenarios: readonly Scenario[] = [
  {
    name: 'a borrow opens only for its feature, up to its version',
    guarantees: ['C1'],
    steps: [
      borrowed,
      opens('a', 'NOT_COVERED', { feature: 'solve' }),
      opens('b', 'NOT_COVERED', { version: '13.0' }),
      opens('c', 'OK', { version: '11.0' }),
    ],
  },
  {
    name: 'an open borrow expires by the wall clock',
    guarantees: ['L7'],
    steps: [
      borrowed,
      opens('a', 'OK'),
      jump({ wallMs: 5 * dayMs - 1_000 }),
      holds('a', true),
      jump({ wallMs: 1_000 }),
      holds('a', false),
    ],
  },
  {
    name: 'an open borrow expires by the elapsed time if the clock is set back',
    guarantees: ['L7'],
    steps: [
      borrowed,
      opens('a', 'OK'),
      jump({ wallMs: -10 * dayMs }),
      pass(5 * dayMs - 1_000),
      holds('a', true),
      pass(1_000),
      holds('a', false),
    ],
  },
  {
    name: 'the time that a borrow was open still counts after the clock is set back',
    guarantees: ['L7'],
    steps: [
      borrowed,
      opens('a', 'OK'),
      pass(4 * dayMs),
      checkin('a'),
      jump({ wallMs: -4 * dayMs }),
      opens('b', 'OK'),
      pass(dayMs),
      holds('b', false),
    ],
  },
  {
    name: 'one start with the clock a year ahead does not end a borrow',
    guarantees: ['L7'],
    steps: [
      borrowed,
      jump({ wallMs: 365 * dayMs }),
      opens('a', 'BORROW_OVER'),
      jump({ wallMs: -365 * dayMs }),
      opens('b', 'OK'),
    ],
  },
  {
    name: 'a clock that leaps a year ahead ends only the use of a borrow that is open',
    guarantees: ['L7'],
    steps: [
      borrowed,
      opens('a', 'OK'),
      jump({ wallMs: 365 * dayMs }),
      holds('a', false),
      checkin('a'),
      jump({ wallMs: -365 * dayMs }),
      opens('b', 'OK'),
    ],
  },
  {
    name: 'a borrow that was found expired stays expired when the clock is set back',
    guarantees: ['L7'],
    steps: [
      borrowed,
      pass(6 * dayMs),
      opens('a', 'BORROW_OVER'),
      jump({ wallMs: -5 * dayMs }),
      opens('b', 'BORROW_OVER'),
    ],
  },
];
