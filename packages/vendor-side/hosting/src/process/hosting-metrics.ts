import { type Family, single } from '@lic/metrics';
import { KeyedCounter } from '@lic/overload';

/** What a process has counted since its start. No key names a customer. */
export class HostingCounts {
  readonly connections = new KeyedCounter();
  readonly pulls = new KeyedCounter();
  readonly failures = new KeyedCounter();
  wakeUps = 0;
  depositions = 0;
  slowedRequests = 0;
}

const problemKinds = [
  'stopping',
  'storage',
  'storageFull',
  'office',
  'clock',
  'lostCommits',
  'version',
  'clockDiffers',
  'spread',
] as const;

/** What does not work in a hosting process. docs/reference/hosting.md explains each kind. */
export type HostingProblem = (typeof problemKinds)[number];

/** The state of a process at one scrape. */
export interface HostingFigures {
  readonly counts: HostingCounts;
  readonly problems: readonly HostingProblem[];
  readonly awake: number;
  readonly connections: number;
  readonly sessions: number;
}

/** Every series exists from the start, so that Prometheus sees the first increase. */
function countedBy(
  counter: 'connections' | 'pulls' | 'failures',
  { help, label, values }: { readonly help: string; readonly label: string; readonly values: readonly string[] },
): Family<HostingFigures> {
  return {
    name: `lic_hosting_${counter}_total`,
    help,
    labels: [label],
    samples: ({ counts }) => values.map((value) => [counts[counter].get(value), value]),
  };
}

export const hostingFamilies: readonly Family<HostingFigures>[] = [
  single('lic_hosting_awake_customers', 'Number of customers whose server is running.', ({ awake }) => awake),
  single('lic_hosting_open_connections', "Connections to customers' servers.", ({ connections }) => connections),
  single('lic_hosting_sessions', 'Number of sessions on running servers.', ({ sessions }) => sessions),
  single(
    'lic_hosting_wake_ups_total',
    "Number of times a customer's server was started.",
    ({ counts }) => counts.wakeUps,
  ),
  single(
    'lic_hosting_depositions_total',
    'Servers that were stopped because another process took over the customer, or because the database did not confirm ownership.',
    ({ counts }) => counts.depositions,
  ),
  single(
    'lic_hosting_slowed_requests_total',
    "Requests that were delayed because their customer's usage record exceeded its daily limit.",
    ({ counts }) => counts.slowedRequests,
  ),
  countedBy('connections', {
    help: 'New connections, by outcome: accepted, or the reason for rejection.',
    label: 'outcome',
    values: ['served', 'stranger', 'access', 'connections', 'office', 'failed', 'elsewhere', 'unready', 'stopping'],
  }),
  countedBy('pulls', {
    help: 'Requests to the office for license updates.',
    label: 'outcome',
    values: ['answered', 'failed', 'limited'],
  }),
  countedBy('failures', {
    help: 'Number of failures that affected a single customer. See the log for the customer.',
    label: 'kind',
    values: ['server', 'storage', 'license', 'outdated', 'retention'],
  }),
  {
    name: 'lic_hosting_problems',
    help: 'Current problems, by kind.',
    labels: ['kind'],
    samples: ({ problems }) => problemKinds.map((kind) => [problems.includes(kind), kind]),
  },
];
