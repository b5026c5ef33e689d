import type { Scheme } from '@lic/support/triad-under-test';

/** One measurement: a number of clients over one transport. */
export interface PeakLoad {
  readonly scheme: Scheme;
  readonly clients: number;
  /** The goal for the slowest new checkout after a failover; undefined: no limit. */
  readonly checkoutSecondsMax?: number;
}

const schemes: readonly Scheme[] = ['tcp', 'tls', 'ws', 'wss'];

/** The failover measurements of a full run. */
export const failoverLoads: readonly PeakLoad[] = [
  { scheme: 'tcp', clients: 100 },
  { scheme: 'tcp', clients: 1_000 },
  { scheme: 'tcp', clients: 4_000 },
  { scheme: 'tcp', clients: 8_000 },
  { scheme: 'tcp', clients: 19_500 },
  { scheme: 'ws', clients: 19_500 },
  { scheme: 'tls', clients: 400 },
  { scheme: 'tls', clients: 800 },
  { scheme: 'tls', clients: 1_200 },
  { scheme: 'tls', clients: 2_000, checkoutSecondsMax: 0.5 },
  { scheme: 'tls', clients: 5_000 },
];

/** The cold starts of a full run. */
export const coldStartLoads: readonly PeakLoad[] = [
  { scheme: 'tcp', clients: 4_000 },
  { scheme: 'tls', clients: 2_000 },
];

/** Parses `tls:1200,tcp:4000`. The goals of a full run apply here too. */
export function parseLoads(text: string): readonly PeakLoad[] {
  return text.split(',').map((part) => {
    const [name, count, ...rest] = part.split(':');
    const scheme = schemes.find((each) => each === name);
    const clients = Number(count);
    if (scheme === undefined || !Number.isInteger(clients) || clients < 1 || rest.length > 0)
      throw new Error(
        `"${part}" is not a valid load: give a transport (${schemes.join(', ')}) and a number of clients, as in tls:1200`,
      );
    return failoverLoads.find((peak) => peak.scheme === scheme && peak.clients === clients) ?? { scheme, clients };
  });
}
