import { hostname } from 'node:os';
import { type DenialCode, type DenialCodeEntry, denialCodes, parseBySchema } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import { denialSchema } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { type CountOptions, featureCounts } from '../../jobs/seats/feature-counts.ts';
import { type SeatOptions, seatsAskedFor } from '../../jobs/seats/seat-options.ts';
import { denialLines } from '../../output/denial.ts';
import { plain, print, style } from '../../output/print.ts';
import { askAdmin } from '../../remote/requests.ts';
import { resolveAccess, resolveServers } from '../../remote/server-list.ts';
import { userName } from '../../system/own-user.ts';
import { usageErrorCodes } from '../../system/usage-error.ts';
import type { AdminOptions } from './admin.ts';

/** Options of `lic explain`. */
export interface ExplainOptions extends AdminOptions, SeatOptions, CountOptions {
  /** Default: this user on this machine. */
  readonly user?: string;
  readonly host?: string;
  readonly project?: string;
  readonly product?: string;
  readonly address?: string;
}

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
      retryable ? 'The same request may be granted later.' : 'The same request is denied again until that changes.',
    );
  }
  return 0;
}

async function explainCheckout(
  [feature, ...others]: readonly [string, ...string[]],
  options: ExplainOptions,
): Promise<number> {
  const { user = userName(), host = hostname(), project, product, address, json } = options;
  const [count] = featureCounts([feature, ...others], options);
  const seats = seatsAskedFor({ ...options, ...count });
  const request = {
    verb: 'explain' as const,
    feature,
    ...seats,
    ...(others.length === 0 ? {} : { more: others.map((name) => ({ feature: name, ...seats })) }),
    user,
    host,
    ...(project === undefined ? {} : { project }),
    ...(product === undefined ? {} : { product }),
    ...(address === undefined ? {} : { address }),
  };
  try {
    const answer = await askAdmin(await resolveServers(options), await resolveAccess(options), request);
    const { message, result } = answer;
    const { granted, ...facts } = result;
    const denial = granted === true ? undefined : parseBySchema(denialSchema, facts);
    if (json === true) print(JSON.stringify({ ok: true, message, ...result }));
    else if (denial === undefined) print(plain(message));
    else {
      print(`${style('red', 'Denied')} ${denial.code}: ${plain(message)}`);
      for (const line of denialLines(denial, runtime.now())) print(`  ${line}`);
    }
    return denial === undefined ? 0 : 1;
  } catch (error) {
    if (json !== true || !isLicError(error) || usageErrorCodes.has(error.code)) throw error;
    const { code, message, details } = error;
    print(JSON.stringify({ ok: false, code, message, details }));
    return 1;
  }
}
