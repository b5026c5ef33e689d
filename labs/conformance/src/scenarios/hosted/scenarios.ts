import type { HostedScenario, Scenario } from '../../runner/scenario.ts';
import { lastDayOfSale } from '../../servers/hosted-server.ts';
import { borrowIssuerScenarios } from '../ordinary-day/issuers.ts';
import { moveScenarios } from '../ordinary-day/moves.ts';
import { outageScenarios } from '../ordinary-day/outages.ts';
import { serviceScenarios } from '../ordinary-day/service.ts';
import { scenarios } from '../scenarios.ts';
import { recordScenarios } from './records.ts';
import { saleScenarios } from './sales.ts';

const leftOut = [
  // A hosted server has no standby.
  'a standby relays for a client that cannot reach the server in control',
  // The hosting process refuses the proof before any welcome, so sales.ts has a scenario in its place.
  'a proxy that ends TLS in front of real servers is refused',
];

/** Hosted seats work as those of any server. */
const sharedScenarios = scenarios
  .filter((scenario) => scenario.triad === 'shared')
  .filter(({ name }) => !leftOut.includes(name))
  // An office sells no feature that has expired.
  .filter(({ features }) =>
    Object.values(features).every(({ expiresAt = lastDayOfSale }) => expiresAt === lastDayOfSale),
  )
  .map((scenario): HostedScenario => ({ ...scenario, triad: 'hosted' }));

/** What a client with hosted seats has to do. */
export const hostedScenarios: readonly Scenario[] = [
  ...saleScenarios,
  ...serviceScenarios,
  ...sharedScenarios,
  ...moveScenarios,
  ...outageScenarios,
  ...borrowIssuerScenarios,
  ...recordScenarios,
].map((scenario) => ({ ...scenario, name: `hosted seats: ${scenario.name}` }));
