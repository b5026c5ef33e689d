import { type DroppedLicense, joinLicenses, type License, splitLicenses } from '@lic/core';
import { endText, licenseEndMs, licenseFilesMax, licensesInForce } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { addDespiteSteps } from './add-despite-steps.ts';
import { changeLicenses, licenseTimeMs, type PlannedChange, verifiedBy } from './change-licenses.ts';
import type { Verb, VerbContext } from './verbs.ts';

/** Licenses with their signed texts. */
type Files = ReadonlyMap<License, string>;

export const reload: Verb<'reload'> = (context, request) =>
  changeLicenses(context, request, async () => {
    const { license, ledger, roster, self } = context;
    const { license: incoming = '' } = request;
    const next = await verifiedBy(roster, self, license.verify(incoming));
    const isActive = ledger.summary().licenseHash === next.hash;
    return {
      next,
      incoming,
      message: isActive ? 'This license is already active.' : `${subject(next.licenses)} now active.`,
    };
  });

export const licenseAdd: Verb<'licenseAdd'> = (context, request) =>
  changeLicenses(context, request, async () => {
    const { license, ledger, roster, self } = context;
    const inForce = activeFiles(context);
    const given = await verifiedBy(roster, self, readFiles(context, request.license));
    // The ledger also remembers what licenses have superseded that are no longer active themselves.
    const outdated = [...given.keys()]
      .filter(({ id }) => !licensesInForce([...inForce.keys()]).some((one) => one.id === id))
      .flatMap((file) =>
        ledger.superseded([file]).map(({ by }) => ({ license: file, reason: 'superseded' as const, by })),
      );
    const candidates = [...given.keys()].filter((file) => !outdated.some((one) => one.license === file));
    const { licenses, added, ...addition } = addDespiteSteps([...inForce.keys()], candidates, {
      timeMs: licenseTimeMs(context),
      withoutStepsMs: ledger.summary().timeSteps.withoutStepsMs,
    });
    const dropped = [...outdated, ...addition.dropped];
    if (added.length === 0) return nothingToAdd(context, given, dropped);

    const textOf = (some: readonly License[]) => joinLicenses(some.map((one) => given.get(one) ?? inForce.get(one)!));
    // Only new files need a current vendor key: a license in the log stays valid after its key is retired.
    const incoming = textOf(added);
    await verifiedBy(roster, self, license.verify(incoming));
    checkSameServers(licenses, added);
    const next = await verifiedBy(roster, self, license.verifyLogged(textOf(licenses)).catch(withSetAdvice));
    const remarks = dropped.flatMap(remarkOn);
    if (next.refusal !== undefined)
      remarks.push(
        'Warning: one of the active licenses is signed with a retired vendor key. Ask the vendor to re-sign that license.',
      );
    return { next, incoming, message: `${subject(added)} added.`, remarks };
  });

export const licenseRemove: Verb<'licenseRemove'> = (context, request) =>
  changeLicenses(context, request, async () => {
    const inForce = activeFiles(context);
    const all = [...inForce.keys()];
    const unknown = request.ids.find((id) => !all.some((one) => one.id === id));
    if (unknown !== undefined)
      throw refusal('UNKNOWN_LICENSE', `No active license has the id ${unknown}. ${subject(all)} active.`);
    // A superseded license goes too, or removing its successor would bring it back.
    const kept = licensesInForce(all).filter(({ id }) => !request.ids.includes(id));
    if (kept.length === 0)
      throw refusal(
        'LAST_LICENSE',
        'The only remaining license cannot be removed, because it lists the servers. First run `lic license add` to add a replacement license.',
      );
    const next = await context.license.verifyLogged(joinLicenses(kept.map((one) => inForce.get(one)!)));
    return { next, message: `${subject(all.filter((one) => !kept.includes(one)))} removed.` };
  });

function activeFiles({ ledger, license }: VerbContext): Files {
  return new Map(ledger.licenseTexts().map((text) => [license.readLicense(text), text]));
}

/** Parses each license on its own: superseded ones need not be valid for these servers, or fit the others. */
async function readFiles({ license }: VerbContext, text: string): Promise<Files> {
  const texts = splitLicenses(text);
  if (texts.length > licenseFilesMax)
    throw new LicError(
      'LICENSE_SET',
      `At most ${licenseFilesMax} license files can be added at a time, not ${texts.length}.`,
    );
  return new Map(texts.map((one) => [license.readLicense(one), one]));
}

/** Leaves even expired licenses in effect, so that a repeated request changes nothing. */
async function nothingToAdd(
  { ledger, license }: VerbContext,
  given: Files,
  dropped: readonly DroppedLicense[],
): Promise<PlannedChange> {
  const leftOut = dropped.filter(
    ({ license: file, reason }) =>
      reason !== 'replaced' && [...given.keys()].some(({ signature }) => signature.value === file.signature.value),
  );
  const remarks = leftOut.flatMap(remarkOn);
  const present = [...given.keys()].filter(({ id }) => !leftOut.some((one) => one.license.id === id));
  if (present.length === 0 && leftOut.some(({ reason }) => reason === 'ended'))
    throw refusal('LICENSE_ENDED', `There is nothing to add. ${remarks.join(' ')}`);
  return {
    next: await license.verifyLogged(joinLicenses(ledger.licenseTexts())),
    message: present.length === 0 ? 'There is nothing to add.' : `${subject(present)} already active.`,
    remarks,
  };
}

function remarkOn(dropped: DroppedLicense): string[] {
  const { id } = dropped.license;
  if (dropped.reason === 'superseded') return [`License ${id} is superseded by ${dropped.by}.`];
  return dropped.reason === 'ended' ? [`License ${id} expired on ${endText(licenseEndMs(dropped.license))}.`] : [];
}

/** Another site's file would be refused with two lists of keys, and with advice that does not help. */
function checkSameServers(licenses: readonly License[], added: readonly License[]): void {
  const keys = licenses.find((one) => !added.includes(one))?.servers.map(({ key }) => key);
  const other = keys && added.find(({ servers }) => !servers.some(({ key }) => keys.includes(key)));
  if (other !== undefined)
    throw refusal(
      'LICENSE_SET',
      `License ${other.id} (issued to ${other.licensee}) lists none of the servers in the active licenses.`,
    );
}

function withSetAdvice(error: unknown): never {
  if (!isLicError(error, 'LICENSE_SET')) throw error;
  const advice =
    'Ask the vendor for a license that is compatible with the active licenses or supersedes them. Alternatively, run `lic reload` to replace all active licenses.';
  throw new LicError(error.code, `${error.message} ${advice}`, { cause: error });
}

/** Begins a sentence about these licenses. */
function subject(licenses: readonly License[]): string {
  const ids = [...new Set(licenses.map(({ id }) => id))];
  return ids.length === 1 ? `The license ${ids[0]} is` : `The ${ids.length} licenses ${ids.join(', ')} are`;
}

function refusal(reason: string, message: string): LicError {
  return new LicError('LICENSE_REFUSED', message, { details: { reason } });
}
