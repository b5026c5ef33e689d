import { expect, it } from 'vitest';
import { usualFacts } from '../../cluster/replica/server-facts.test.fixture.ts';
import { noticesOfServer } from './report-notices.ts';

it.each([
  [['tls://0.0.0.0:7411'], /^Open .*firewall.*IPv4/],
  [['tls://[::]:7411'], /^Open .*firewall(?!.*IPv4)/],
  [['tcp://lic1:7411'], /^Open .*firewall/],
  [['tls://0.0.0.0:7511'], /^Correct `listen`/],
  [['tls://127.0.0.1:7411'], /^Correct `listen`/],
  [[], /^Correct `listen`.*firewall/],
])('advises for a closed address of a server that listens on %j: %s', (listen, advice) => {
  const server = { ...usualFacts('standby'), closed: ['tls://lic1:7411'], listen };
  expect(noticesOfServer(server, null)).toMatchObject([
    { code: 'ADDRESS_UNREACHABLE', advice: expect.stringMatching(advice) },
  ]);
});
