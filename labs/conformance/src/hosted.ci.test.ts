import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ClientUnderTest } from './clients/client-under-test.ts';
import { javascriptClient } from './clients/javascript.ts';
import { explanation } from './report.ts';
import { exit, type Result, runSuite, termsFor } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';
import { Gate } from './servers/gate.ts';
import { HostedServer, lastDayOfSale } from './servers/hosted-server.ts';
import { tlsTerminator } from './servers/listener.ts';

const leftOut = [
  // A hosted server has no stand-by.
  'a stand-by relays for a client that cannot reach the server in control',
  // The code differs, because the process refuses the proof before any welcome. The last test takes its place.
  'a proxy that ends TLS in front of real servers is refused',
];

const playable = scenarios
  .filter((scenario) => scenario.triad === 'shared')
  .filter(({ name }) => !leftOut.includes(name))
  // An office sells no feature that has expired.
  .filter(({ features }) =>
    Object.values(features).every(({ expiresAt = lastDayOfSale }) => expiresAt === lastDayOfSale),
  );

const directory = await TemporaryDirectory.make();
let hosted: HostedServer;
let results: readonly Result[] = [];

function withKey(client: ClientUnderTest, key: string): ClientUnderTest {
  return {
    ...client,
    async build() {
      const command = await client.build();
      return { ...command, argv: ['env', `ACME_LICENSE_KEY=${key}`, ...command.argv] };
    },
  };
}

beforeAll(async () => {
  hosted = await HostedServer.start(termsFor(playable, 1));
  const clients = [withKey(javascriptClient(directory.path, []), hosted.key)];
  results = await runSuite({ clients, scenarios: playable, shared: hosted });
});

afterAll(async () => {
  await hosted?.[Symbol.asyncDispose]();
  await directory[Symbol.asyncDispose]();
});

it.for(playable)('on hosted seats, $name', (scenario) => {
  const result = results.find((one) => one.scenario === scenario);
  expect(result?.outcome, result && explanation(result)).toBe('passed');
});

it(exit.name, () => {
  expect(results.filter(({ scenario }) => scenario === exit).map(explanation)).toEqual([]);
});

it("a proxy that ends TLS can't pass a client's proof on", async () => {
  await using gate = await Gate.before(hosted.addresses[0]!);
  (await hosted.dial(gate.address)).close();
  gate.terminator = await tlsTerminator();
  await expect(hosted.dial(gate.address)).rejects.toMatchObject({ code: 'ACCESS_REFUSED' });
});
