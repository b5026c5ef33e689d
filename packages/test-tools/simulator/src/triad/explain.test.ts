import type { AdminRequest } from '@lic/protocol';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const version = '1.0';
const features = [
  { name: 'studio', version, count: 3, suite: [{ name: 'draw', version }] },
  { name: 'units', version, count: 9, tokens: [{ name: 'mesh', version, tokens: 3 }] },
  ...['survey', 'plot', 'kept'].map((name) => ({ name, version, count: 2 })),
];

const policy = `policy: 1
groups: { interns: [ivo], leads: [lea] }
hostGroups: { geo: [geo-1] }
features:
  studio:
    exclude: [{ group: interns }]
    reserve: [{ group: leads, count: 1 }]
    idle: 30m
  units:
    max: [{ user: '*', count: 3 }]
  survey:
    include: [{ hostGroup: geo }, { user: lea }]
  plot:
    include: [{ address: 10.1.0.0/16 }]
  kept:
    reserve: [{ group: leads, count: 2 }]
`;

it('explains the rules of suites and tokens, and does not guess a host or an address', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ features });
  const asked = cluster.server(3);
  const link = await cluster.link(asked);
  const ask = (request: AdminRequest) => link.admin(asked.adminToken, request);
  const explainPolicy = (user: string, feature: string) => ask({ verb: 'policyExplain', user, feature });
  expect(await ask({ verb: 'policyApply', text: policy })).toMatchObject({ t: 'adminAnswer' });
  const ann = cluster.client({ user: 'ann', host: 'geo-1' });
  await cluster.during(ann.checkout('mesh'));

  const suiteLines = [
    '  from the suite "studio":',
    '    ivo may not use it: line 6 (studio: exclude group interns)',
    '    1 free seat is reserved for others',
    '    idle grants are reclaimed after 1800 s',
  ];
  expect(await explainPolicy('ivo', 'draw')).toMatchObject({
    message: 'The policy denies ivo access to "draw": EXCLUDED, line 6 (studio: exclude group interns).',
    result: { allowed: false, lines: expect.arrayContaining(suiteLines), pools: [{ kind: 'suite', keptForOthers: 1 }] },
  });
  expect(await ask({ verb: 'explain', user: 'ivo', host: 'pc', feature: 'draw', count: 1 })).toMatchObject({
    result: { code: 'EXCLUDED', lines: suiteLines },
  });
  expect(await explainPolicy('ann', 'mesh')).toMatchObject({
    result: { code: 'MAX_REACHED', limits: [], pools: [{ feature: 'units', price: 3, limits: [{ has: 3, max: 3 }] }] },
  });
  expect(await explainPolicy('bob', 'kept')).toMatchObject({
    message: expect.stringContaining('would be denied now: RESERVED, line 16 (kept: reserve group leads 2)'),
    result: { allowed: true, checkoutCode: 'RESERVED' },
  });

  expect(await explainPolicy('ann', 'survey')).toMatchObject({ result: { allowed: true, seen: { host: 'geo-1' } } });
  expect(await explainPolicy('bob', 'survey')).toMatchObject({
    message: 'Whether the policy allows bob to use "survey" depends on the host.',
    result: { dependsOn: [{ property: 'host', line: 12 }] },
  });
  expect(await explainPolicy('lea', 'survey')).toMatchObject({ message: expect.stringContaining('no rule denies it') });
  const plot = { verb: 'explain', user: 'bob', host: 'pc', feature: 'plot', count: 1 } as const;
  expect(await ask(plot)).toMatchObject({ result: { dependsOn: [{ property: 'address', line: 14 }] } });
  expect(await ask({ ...plot, address: '10.2.0.1' })).not.toHaveProperty('result.dependsOn');
});
