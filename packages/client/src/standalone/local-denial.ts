import type { Denial, DenialCode, License } from '@lic/core';
import { blamesQueue, denialCodes } from '@lic/core/internal/ledger';
import { dayText } from '../stores/recorded-time.ts';
import type { Machine } from './license-store.ts';
import { isTrial } from './local-time.ts';
import { shownHostId } from './shown-host-id.ts';

/** Replacements for the ledger's explanations that speak of queues, administrators or servers. */
const explanations: Partial<Record<DenialCode, string>> = {
  NO_SEATS: 'Close another program that is using the feature on this machine, or ask the vendor for more seats.',
  NOT_NAMED: 'The feature is licensed for named users, and this user has no seat. Ask the vendor for more seats.',
  TOO_MANY_SESSIONS: 'Too many programs are using this license at the same time.',
  TOO_MANY_CONSUMPTIONS: 'Metering rate limit exceeded. Send fewer requests, with more units in each.',
};

interface Circumstances {
  readonly license: License;
  readonly wallMs: number;
  readonly machine: Machine | undefined;
}

/** A denial of the ledger, worded for the user of a license without servers. */
export async function localDenial(denial: Denial, circumstances: Circumstances): Promise<Denial> {
  const { code, feature, message } = denial;
  const explanation = code === 'EXPIRED' ? await explainExpiry(circumstances) : explanations[code];
  if (explanation === undefined) return denial;
  const facts = blamesQueue(message)
    ? `Not enough seats of "${feature}" are available.`
    : message.replace(denialCodes[code].explanation, '');
  return { ...denial, message: `${facts.trim()} ${explanation}` };
}

async function explainExpiry({ license, wallMs, machine }: Circumstances): Promise<string> {
  const causes = `This machine's date is ${dayText(wallMs)}. If that date is wrong, correct the clock.`;
  if (!isTrial(license)) return `${causes} The vendor can renew the license.`;
  const host = machine === undefined ? '' : ` for this machine (${shownHostId(await machine.hostFacts())})`;
  return `${causes} To continue after the trial, ask the vendor for a license${host}.`;
}
