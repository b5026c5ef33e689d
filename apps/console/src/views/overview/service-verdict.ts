import { connection, isHosted } from '../../page/connection.ts';
import { hostedVerdictOn } from './hosted-health.ts';
import { type Health, type Verdict, verdictOn } from './verdict.ts';

/** The health of the service that this page is connected to. */
export function serviceVerdictOn(health: Health): Verdict {
  const isCurrent = connection.outage.value === undefined;
  return isHosted() ? hostedVerdictOn(health, isCurrent) : verdictOn(health, isCurrent);
}
