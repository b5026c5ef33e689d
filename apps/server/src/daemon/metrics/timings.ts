import { type Family, Histogram, single } from '@lic/metrics';

const latencyBounds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];
const leaderChangeBounds = [0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

/** The durations that a server measures. */
export class Timings {
  readonly commits = new Histogram(latencyBounds);
  readonly failovers = new Histogram(leaderChangeBounds);
  readonly handovers = new Histogram(leaderChangeBounds);
  readonly delays = new Histogram(latencyBounds);
}

export const timingFamilies: readonly Family<Timings>[] = [
  {
    name: 'lic_commit_duration_seconds',
    type: 'histogram',
    help: 'Time from proposing a command until it is committed and applied.',
    labels: [],
    samples: ({ commits }) => [[commits]],
  },
  single(
    'lic_failovers_total',
    'Number of failovers in which this server became the leader.',
    ({ failovers }) => failovers.count,
  ),
  {
    name: 'lic_takeover_duration_seconds',
    type: 'histogram',
    help: "Duration of a failover or planned handover, from the previous leader's last message until this server began serving clients.",
    labels: ['kind'],
    samples: ({ failovers, handovers }) => [
      [failovers, 'failover'],
      [handovers, 'handover'],
    ],
  },
  {
    name: 'lic_event_loop_delay_seconds',
    type: 'histogram',
    help: 'Event loop delay, sampled ten times a second as long as metrics are being scraped.',
    labels: [],
    samples: ({ delays }) => [[delays]],
  },
];
