import type { Family } from '@lic/metrics';

/** The maximum number of series, one for each pair of feature and code. */
export const denialSeriesMax = 10_000;
/** The feature label for denials that have no series of their own. */
const otherFeatures = '*';

/** Counts of granted and denied requests, in bounded memory. */
export class RequestCounts {
  granted = 0;
  denied = 0;
  readonly denials = new Map<string, [count: number, feature: string, code: string]>();

  deny(feature: string | undefined, code: string): void {
    this.denied++;
    const hasRoom = this.denials.size < denialSeriesMax || this.denials.has(`${code} ${feature}`);
    const label = feature !== undefined && hasRoom ? feature : otherFeatures;
    const series = this.denials.get(`${code} ${label}`);
    if (series === undefined) this.denials.set(`${code} ${label}`, [1, label, code]);
    else series[0]++;
  }
}

export const requestFamilies: readonly Family<RequestCounts>[] = [
  {
    name: 'lic_requests_total',
    help: 'Checkout, borrow and metered-use requests that this server has granted or denied.',
    labels: ['result'],
    samples: ({ granted, denied }) => [
      [granted, 'granted'],
      [denied, 'denied'],
    ],
  },
  {
    name: 'lic_denials_total',
    help: `Requests denied by this server. Unlicensed features are counted under feature=${otherFeatures}. Once the metric has ${denialSeriesMax} series, any new combination of labels is also counted under feature=${otherFeatures}.`,
    labels: ['feature', 'code'],
    samples: ({ denials }) => denials.values(),
  },
];
