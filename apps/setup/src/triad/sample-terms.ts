/**
 * The terms of `lic triad` without `--terms`. `examples/acme.terms.json` has the same terms, as a file to start from.
 */
export const sampleTerms = {
  vendor: 'acme',
  licensee: 'Example Industries',
  servers: [
    { rank: 1, name: 'primary' },
    { rank: 2, name: 'secondary-1' },
    { rank: 3, name: 'secondary-2' },
  ],
  features: [
    { name: 'compare', version: '12.0', count: 25 },
    { name: 'merge', version: '12.0', count: 5 },
  ],
};
