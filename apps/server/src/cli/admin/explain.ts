import { hostname } from 'node:os';
import { type CountOptions, featureCounts } from '@lic/common/src/command-line/feature-counts.ts';
import { type SeatOptions, seatsAskedFor } from '@lic/common/src/command-line/seat-options.ts';
import { denialLines } from '@lic/common/src/output/denial.ts';
import { plain, print, style } from '@lic/common/src/output/print.ts';
import type { AdminOptions, Ask } from '@lic/common/src/remote/admin.ts';
import { askAdmin } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { userName } from '@lic/common/src/system/own-user.ts';
import { usageErrorCodes } from '@lic/common/src/system/usage-error.ts';
import type { DenialCode, DenialCodeEntry } from '@lic/core';
import { parseBySchema } from '@lic/core/internal';
import { denialCodes } from '@lic/core/internal/ledger';
import { isLicError } from '@lic/interfaces';
import type { WireDenial } from '@lic/protocol';
import { denialSchema } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { environmentProject } from '@lic/runtime/internal/input';
import * as z from 'zod';

/** Options of `lic explain`. */
export interface ExplainOptions extends AdminOptions, SeatOptions, CountOptions {
  /** Default: this user. */
  readonly user?: string;
  /** Default: where `user` has or awaits a seat, or else this machine. */
  readonly host?: string;
  /** The account of a service that asks for `user`. */
  readonly via?: string;
  readonly project?: string;
  readonly product?: string;
  readonly address?: string;
}

/** The part of an explanation that says what was assumed, and which rules match. */
const detailsSchema = z.object({
  seen: z.object({ host: z.string(), address: z.string() }).partial().optional(),
  dependsOn: z.array(z.object({ property: z.string(), line: z.number(), text: z.string() })).optional(),
  lines: z.array(z.string()).optional(),
});
type Details = z.infer<typeof detailsSchema>;

/**
 * `lic explain CODE` explains a denial code. `lic explain FEATURE…` predicts the result of a checkout, and exits with 1
 * if it would be denied.
 */
export function explain([first = '', ...others]: readonly string[], options: ExplainOptions): Promise<number> {
  return others.length === 0 && Object.hasOwn(denialCodes, first)
    ? Promise.resolve(explainCode(first as DenialCode, options))
    : explainCheckout([first, ...others], options);
}

function explainCode(code: DenialCode, { json }: ExplainOptions): number {
  const { source, field, retryable = false, explanation }: DenialCodeEntry = denialCodes[code];
  if (json === true) print(JSON.stringify({ code, source, field: field ?? null, retryable, explanation }));
  else {
    const of = source === 'server' ? 'the servers' : `the ${source}`;
    print(`${style('bold', code)}: ${explanation}`);
    print(`Decided by ${of}${field === undefined ? '' : ` (${field})`}.`);
    print(
      retryable
        ? 'The request may succeed if you retry it later.'
        : 'Retrying will not help until the cause is resolved.',
    );
  }
  return 0;
}

async function explainCheckout(
  [feature, ...others]: readonly [string, ...string[]],
  options: ExplainOptions,
): Promise<number> {
  const { user = userName(), via, product, address, json } = options;
  const isOwnCheckout = options.user === undefined && via === undefined;
  const project = options.project ?? (isOwnCheckout ? environmentProject() : undefined);
  const [count] = featureCounts([feature, ...others], options);
  const seats = seatsAskedFor({ ...options, ...count });
  const request = {
    verb: 'explain' as const,
    feature,
    ...seats,
    ...(others.length === 0 ? {} : { more: others.map((name) => ({ feature: name, ...seats })) }),
    user,
    ...(via === undefined ? {} : { via }),
    ...(project === undefined ? {} : { project }),
    ...(product === undefined ? {} : { product }),
    ...(address === undefined ? {} : { address }),
  };
  try {
    const servers = await resolveServers(options);
    const access = await resolveAccess(options);
    const ask: Ask = (one) => askAdmin(servers, access, one);
    const assumed = await assumeHost(ask, [feature, ...others], options);
    const { message, result } = await ask({ ...request, host: assumed.host });
    const { granted, ...facts } = result;
    const denial = granted === true ? undefined : parseBySchema(denialSchema, facts);
    const details = joinDetails(assumed.details, parseBySchema(detailsSchema, result));
    if (json === true) print(JSON.stringify({ ok: true, message, ...result, ...details }));
    else printForecast({ message, denial, details });
    return denial === undefined ? 0 : 1;
  } catch (error) {
    if (json !== true || !isLicError(error) || usageErrorCodes.has(error.code)) throw error;
    const { code, message, details } = error;
    print(JSON.stringify({ ok: false, code, message, details }));
    return 1;
  }
}

/**
 * Chooses the host if `--user` is given without `--host`. The verb `explain` needs one, so `policyExplain` is asked
 * first.
 */
async function assumeHost(
  ask: Ask,
  features: readonly string[],
  { user, via, host, project, product, address }: ExplainOptions,
): Promise<{ readonly host: string; readonly details: Details }> {
  if (user === undefined || host !== undefined) return { host: host ?? hostname(), details: {} };
  const given = {
    user,
    ...(via && { via }),
    ...(project && { project }),
    ...(product && { product }),
    ...(address && { address }),
  };
  const dependsOn = [];
  for (const feature of features) {
    const answer = await ask({ verb: 'policyExplain', feature, ...given }).catch((error: unknown) => {
      // `explain` reports an unknown feature as a denial.
      if (isLicError(error) && error.details['reason'] === 'UNKNOWN_FEATURE') return { result: {} };
      throw error;
    });
    const { seen, dependsOn: rules = [] } = parseBySchema(detailsSchema, answer.result);
    if (seen?.host !== undefined) {
      const lines = [`  assuming host ${seen.host}, where ${via ?? user} holds or is waiting for a seat`];
      return { host: seen.host, details: { seen: { host: seen.host }, lines } };
    }
    dependsOn.push(...rules.filter(({ property }) => property === 'host'));
  }
  const lines = dependsOn.length === 0 ? [] : [`  assuming host ${hostname()} (this machine)`];
  return { host: hostname(), details: { dependsOn, lines } };
}

function joinDetails(first: Details, second: Details): Details {
  const dependsOn = [...(first.dependsOn ?? []), ...(second.dependsOn ?? [])];
  const lines = [...(first.lines ?? []), ...(second.lines ?? [])];
  return {
    ...((first.seen ?? second.seen) && { seen: { ...first.seen, ...second.seen } }),
    ...(dependsOn.length > 0 && { dependsOn }),
    ...(lines.length > 0 && { lines }),
  };
}

interface Forecast {
  readonly message: string;
  readonly denial: WireDenial | undefined;
  readonly details: Details;
}

function printForecast({ message, denial, details: { dependsOn = [], lines = [] } }: Forecast): void {
  if (dependsOn.length > 0) {
    const properties = [...new Set(dependsOn.map(({ property }) => property))];
    print(`The result depends on the client's ${properties.join(' and ')}.`);
    for (const { line, text } of dependsOn) print(`  line ${line}: ${plain(text)}`);
    print(`  Hint: add ${properties.map((property) => `--${property}`).join(' and ')}.`);
    print('\nProvisional result:');
  }
  if (denial === undefined) print(plain(message));
  else {
    print(`${style('red', 'Denied')} ${denial.code}: ${plain(message)}`);
    for (const line of denialLines(denial, runtime.now())) print(`  ${line}`);
  }
  for (const line of lines) print(plain(line));
}
