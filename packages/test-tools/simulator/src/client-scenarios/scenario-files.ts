import { blockScenarios, operationScenarios } from './blocks.ts';
import { borrowScenarios } from './borrows.ts';
import { callScenarios } from './calls.ts';
import { failoverScenarios } from './failover.ts';
import { healthScenarios } from './health.ts';
import { holderScenarios, retakenHolderScenario } from './holders.ts';
import { leaseScenarios } from './leases.ts';
import { licenseScenarios } from './licenses.ts';
import { oneAddressScenarios } from './one-address.ts';
import { ordinaryDayScenarios } from './ordinary-days.ts';
import { parallelDialScenarios } from './parallel-dials.ts';
import { recoveryScenarios } from './recovery.ts';
import { requestScenarios, schedulerScenarios } from './requests.ts';
import { slowReturnScenarios } from './slow-return.ts';
import { type Scenario, type Steps, wait } from './steps.ts';
import { setup, values } from './values.ts';

const withLastCheck = (scenario: Scenario): Scenario => ({ ...scenario, steps: [...scenario.steps, wait(0)] });

/** The scenarios of each file in packages/protocol/scenarios. */
export const scenarioFiles: Readonly<Record<string, readonly Scenario[]>> = {
  'sessions.json': [
    ...requestScenarios,
    ...leaseScenarios,
    ...failoverScenarios,
    ...parallelDialScenarios,
    ...recoveryScenarios,
    ...oneAddressScenarios,
    ...ordinaryDayScenarios,
    ...slowReturnScenarios,
    ...licenseScenarios,
    ...blockScenarios,
    ...holderScenarios,
  ].map(withLastCheck),
  'calls.json': [...callScenarios, retakenHolderScenario].map(withLastCheck),
  'health.json': healthScenarios.map(withLastCheck),
  'operations.json': operationScenarios.map(withLastCheck),
  'borrows.json': borrowScenarios,
  'scheduler.json': schedulerScenarios.map(withLastCheck),
};

const linesOf = (steps: Steps): string[] => ('do' in steps ? [`    ${JSON.stringify(steps)}`] : steps.flatMap(linesOf));

/** JSON with one step on each line, and with the values that the steps refer to. */
export function fileText(fileName: string, scenarios: readonly Scenario[]): string {
  const list = scenarios
    .map(({ name, guarantees, steps }) => {
      const head = `"name":${JSON.stringify(name)},"guarantees":${JSON.stringify(guarantees)}`;
      return `  {${head},"steps":[\n${linesOf(steps).join(',\n')}\n  ]}`;
    })
    .join(',\n');
  const used = Object.entries(values)
    .filter(([name]) => list.includes(`"$${name}"`))
    .map(([name, value]) => `  "${name}":${JSON.stringify(value)}`);
  const options = fileName === 'calls.json' ? { ...setup, retake: true } : setup;
  return `{"setup":${JSON.stringify(options)},\n"scenarios":[\n${list}\n],\n"values":{\n${used.join(',\n')}\n}}\n`;
}
