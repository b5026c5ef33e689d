import type { LicenseFeature } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const features: readonly LicenseFeature[] = [
  { name: 'cad', version: '11.0', count: 3 },
  { name: 'cad', version: '12.0', count: 2 },
  { name: 'mesh', version: '12.0', count: 3, sharedBy: ['user', 'display'] },
  { name: 'sim', version: '12.0', count: 3, sharedBy: ['key'] },
  { name: 'plot', version: '12.0', count: 4, supportedUntil: '2025-06-30' },
];

const names = {
  user: ['ann', 'bob', 'web'],
  host: ['desk', 'lab'],
  display: ['left', 'right'],
  product: ['studio', 'viewer'],
  project: ['apollo', 'gemini'],
} as const;

const featureName = fc.constantFrom('cad', 'mesh', 'sim', 'plot');
const oneOf = (kind: keyof typeof names) => fc.constantFrom<string>(...names[kind]);
const subject = fc
  .constantFrom('user', 'host', 'display', 'product', 'project')
  .chain((kind) => oneOf(kind).map((name) => `${kind}: ${name}`));
const rule = fc
  .tuple(fc.constantFrom('include', 'exclude', 'max', 'reserve'), subject)
  .map(([kind, who]) => `${kind}: [{ ${who}${kind === 'max' || kind === 'reserve' ? ', count: 1' : ''} }]`);
const commonLimit = `  '*': { max: [{ host: '*', count: 2 }] }`;
const policy = fc
  .dictionary(featureName, rule, { minKeys: 2 })
  .map((rules) =>
    [
      'policy: 1',
      'features:',
      commonLimit,
      ...Object.entries(rules).map(([name, text]) => `  ${name}: { ${text} }`),
    ].join('\n'),
  );

const checkout = fc.record(
  {
    feature: featureName,
    user: fc.constantFrom('ann', 'bob'),
    host: oneOf('host'),
    count: fc.constantFrom(1, 1, 2, 4),
    countMin: fc.constant(1),
    version: fc.constantFrom('11.0', '12.0', '12.0', '12.0', '13.0'),
    releasedAt: fc.constantFrom('2025-01-01', '2025-12-31'),
    display: oneOf('display'),
    shareKey: fc.constantFrom('job-1', 'job-2'),
    product: oneOf('product'),
    project: oneOf('project'),
    via: fc.constant('web'),
  },
  { requiredKeys: ['feature', 'user', 'host', 'count'], noNullPrototype: true },
);

const rounds = fc.tuple(policy, fc.array(checkout, { minLength: 12, maxLength: 12 }));

it('forecasts what real clients get, under generated policies', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ features });
  const standby = cluster.server(3);
  const link = await cluster.link(standby);
  const ask = (request: AdminRequest) => link.admin(standby.adminToken, request);
  const outcomes = new Set<string>();

  for (const [text, requests] of fc.sample(rounds, { seed: 1, numRuns: 6 })) {
    expect(await ask({ verb: 'policyApply', text })).toMatchObject({ t: 'adminAnswer' });
    const clients = [];
    for (const request of requests) {
      const { feature, user, host, via, product, project, ...terms } = request;
      const foreseen = await ask({ verb: 'explain', ...request });
      // A service names the user and the project in each checkout.
      const identity = { host, product, project: via === undefined ? project : undefined };
      const client = cluster.client({ user: via ?? user, identity });
      clients.push(client);
      const actual = await cluster.during(
        client.checkout(feature, { ...terms, ...(via && { user, project }) }).then(
          ({ version, count }) => ({ granted: true, version, count }),
          (error: unknown) => ({ granted: false, code: isLicError(error) ? error.code : String(error) }),
        ),
      );
      expect(foreseen, `${text}\n${JSON.stringify(request)}`).toMatchObject({ result: actual });
      outcomes.add('code' in actual ? actual.code : actual.version);
    }
    await cluster.during(Promise.all(clients.map((client) => client.close())));
  }
  const expected = ['11.0', '12.0', 'NO_SEATS', 'EXCLUDED', 'NOT_INCLUDED', 'MAX_REACHED', 'RESERVED'];
  expect([...outcomes]).toEqual(expect.arrayContaining(expected));
});
