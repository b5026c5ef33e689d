import { rm } from 'node:fs/promises';
import { pullFailuresPath } from '@lic/common/src/config/data-paths.ts';
import { firstConfigPath } from '@lic/common/src/config/site-members.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { siteCommand } from '@lic/common/src/system/services/standard-place.ts';
import { joinLicenses, type LicenseServer, parseLicense, splitLicenses } from '@lic/core';
import { verifyLoggedLicenses } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import {
  acceptanceText,
  plannedAdvice,
  type Replacement,
  replacementText,
  type VendorDecision,
  vendorDecisionPath,
} from '@lic/server/src/daemon/vendor-decision.ts';
import type { SetupRecord } from '@lic/server/src/site/local-site.ts';
import type { ServerAnswer, ServerBody } from '@lic/vendor';
import { withProof } from '@lic/vendor/internal';
import { type Loaded, loadUnattended } from './load-unattended.ts';
import type { OwnServer } from './own-server.ts';
import { callVendor } from './vendor-calls.ts';

/**
 * Fetches a server's last file, saves what the vendor has decided about its triad, and loads the file if nobody has to
 * confirm it.
 *
 * @throws `NOT_CONFIRMED` if the file is held back; `NEEDS_CLERK` with `details.replacedAt` if the vendor has replaced
 * this server.
 */
export async function pullLicense(server: OwnServer, vendor: string, record: SetupRecord): Promise<Loaded> {
  const { data } = server.config;
  const inForce = await keysInForce(server);
  const answer = await askVendor(server, { vendor, record, inForce });
  const decision = await decisionIn(answer, server, inForce);
  // This comes first, because a server without a quorum loads nothing, and must still raise the notice.
  if (decision === undefined) await rm(vendorDecisionPath(data), { force: true });
  else await replaceFile(vendorDecisionPath(data), `${JSON.stringify(decision, null, 2)}\n`);

  const endFailures = () => rm(pullFailuresPath(data), { force: true });
  if (decision?.kind === 'replaced') {
    // The file may have a renewal from before the replacement. If it is not loaded, the replacement matters more.
    await loadUnattended(server, answer.license).catch(() => undefined);
    await endFailures();
    throw replacedError(decision);
  }
  const outcome = await loadUnattended(server, answer.license).catch(async (error: unknown) => {
    if (!isLicError(error, 'NOT_CONFIRMED')) throw error;
    await endFailures();
    throw decision === undefined ? error : notAdmittedError(server, decision.joining, error);
  });
  await endFailures();
  return outcome;
}

/** A server without a quorum can't say what is active, but it has written that into its license file. */
async function keysInForce(server: OwnServer): Promise<string[]> {
  const text = await server.ask({ verb: 'licenseFiles' }).then(
    ({ result }) => joinLicenses(result.files.map((file) => file.text)),
    () => readLicenses(server.config.license),
  );
  if (text.trim() === '')
    throw new LicError('NOT_READY', 'This server has not joined a triad yet, so it cannot load a license file.');
  return parseLicense(splitLicenses(text)[0]).servers.map(({ key }) => key);
}

interface Question extends Pick<ServerBody<'pull'>, 'vendor' | 'inForce' | 'joining'> {
  readonly record: SetupRecord;
}

/** Sends a pull. */
export async function askVendor(
  { identity }: OwnServer,
  { vendor, record, inForce, joining }: Question,
): Promise<ServerAnswer<'pull'>> {
  const fields = { vendor, customer: record.customer, atMs: runtime.now(), inForce, joining };
  return callVendor(record, 'pull', await withProof('pull', fields, identity));
}

async function decisionIn(
  { license, next, replaced }: ServerAnswer<'pull'>,
  server: OwnServer,
  inForce: readonly string[],
): Promise<VendorDecision | undefined> {
  const identity = server.identity.publicKey;
  // A single server admits nobody: it grows into a new triad.
  if (inForce.length === 1 && replaced === undefined) return undefined;
  const newServersIn = async (text: string): Promise<LicenseServer[]> => {
    const checked = await verifyLoggedLicenses(text, server.vendorKeys);
    // A file with an unknown vendor key proves no new server. It is no error either, because it must still be saved.
    if (checked.refusal !== undefined) return [];
    return checked.license.servers.filter(({ key }) => !inForce.includes(key));
  };
  const joinsNext = await newServersIn(next ?? license);
  const isNext = ({ key }: Pick<LicenseServer, 'key'>): boolean => joinsNext.some((one) => one.key === key);
  const joining = (replaced?.servers ?? (await newServersIn(license)))
    .filter(({ key }) => !inForce.includes(key))
    .sort((a, b) => Number(isNext(b)) - Number(isNext(a)))
    .map(({ address, key }) => ({ address, key }));
  if (replaced !== undefined) {
    const { at, isSecondPool, servers } = replaced;
    const replacement = { kind: 'replaced', identity, atMs: Date.parse(at), isSecondPool, servers } as const;
    // If files lead from this triad to the new servers, it must keep running to admit them.
    return next === undefined ? replacement : { ...replacement, isSecondPool: false, inForce: [...inForce], joining };
  }
  return joining.length === 0 ? undefined : { kind: 'accepted', identity, inForce: [...inForce], joining };
}

function replacedError(replacement: Replacement): LicError {
  const message = `${replacementText(replacement)} ${plannedAdvice(replacement)} Otherwise ask the vendor to undo it.`;
  return new LicError('NEEDS_CLERK', message, { details: { replacedAt: new Date(replacement.atMs).toISOString() } });
}

function notAdmittedError(
  server: OwnServer,
  joining: readonly { readonly address: string; readonly key: string }[],
  { details }: LicError,
): LicError {
  const commands = joining.map(({ key }) => admitCommandOn(server, key));
  const message = `${acceptanceText(joining)} Confirm that with: ${commands.join(' and then: ')}`;
  return new LicError('NOT_CONFIRMED', message, { details });
}

/** The command that admits a key on the machine of this server. */
export function admitCommandOn({ path, config }: OwnServer, key: string): string {
  return siteCommand(`${typedCommand()} license admit ${key}`, firstConfigPath(path, config));
}
