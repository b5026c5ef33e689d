import { Questions } from '@lic/common/src/command-line/questions.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { type AdminOptions, type Ask, administering } from '@lic/common/src/remote/admin.ts';
import { typed } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { licenseLimits } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { plural } from '@lic/runtime/internal/text';
import { listText, namedFeaturesMax, type Preview, previewSchema, showPreview } from './license-preview.ts';

/** Options of `lic reload`, `lic license add` and `lic license remove`. */
export type ChangeOptions = AdminOptions & { readonly dryRun?: boolean; readonly yes?: boolean };

interface Change {
  readonly request: Extract<AdminRequest, { verb: 'reload' | 'licenseAdd' | 'licenseRemove' }>;
  /** The license files on the command line. */
  readonly files?: readonly string[];
}

/** How often a change is previewed while other administrators keep changing the licenses. */
const previewsMax = 5;

/**
 * `lic reload [FILE…]`: replaces all licenses with the licenses in these files, or by default in the files of the
 * server that receives the request.
 */
export async function reload(files: readonly string[], options: ChangeOptions): Promise<number> {
  const license = files.length === 0 ? {} : { license: checkSize(await readLicenses(files)) };
  return change({ request: { verb: 'reload', ...license }, files }, options);
}

/** `lic license add FILE…`. */
export async function addLicenseFiles(files: readonly string[], options: ChangeOptions): Promise<number> {
  return change({ request: { verb: 'licenseAdd', license: checkSize(await readLicenses(files)) } }, options);
}

/** `lic license remove ID…`. */
export function removeLicenses(ids: string[], options: ChangeOptions): Promise<number> {
  return change({ request: { verb: 'licenseRemove', ids } }, options);
}

/** Exits with 2 if the change needs a confirmation and gets none. */
function change(wanted: Change, options: ChangeOptions): Promise<number> {
  return administering(options, async (ask) => {
    for (let previews = 1; ; previews++) {
      try {
        return await previewAndChange(ask, wanted, options);
      } catch (error) {
        const isOutdated =
          isLicError(error) && ['LICENSES_CHANGED', 'NOT_CONFIRMED'].includes(String(error.details['reason']));
        if (!isOutdated || previews === previewsMax) throw error;
        printError('The active licenses have changed since the last preview. An updated preview follows.');
      }
    }
  });
}

async function previewAndChange(ask: Ask, wanted: Change, { dryRun, yes, json }: ChangeOptions): Promise<number> {
  const { request } = wanted;
  const tried = await ask({ ...request, dryRun: true });
  // There is no preview if nothing would change.
  const preview = previewSchema.safeParse(tried.result).data;
  const show = (message: string, facts: object): void => {
    // Another administrator may have made a change between the preview and this one.
    const shown = previewSchema.safeParse(facts).data ?? preview;
    if (json === true) print(JSON.stringify({ ok: true, message, ...shown, ...facts }));
    else print(plain(message));
    if (shown !== undefined) showDetails(shown, wanted, json);
  };
  if (dryRun === true) {
    show(tried.message, tried.result);
    return 0;
  }
  const { changeId, ...facts } = tried.result;
  // Only the result of a dry run that would change something is marked as one. The request itself would be audited.
  if (facts['dryRun'] !== true) {
    show(tried.message, facts);
    return 0;
  }
  const previewed = typeof changeId === 'string' ? { changeId } : {};
  const isAtTerminal = json !== true && process.stdin.isTTY && process.stdout.isTTY;
  const loss = yes === true ? undefined : preview && lossToConfirm(preview, request.verb === 'reload' && !isAtTerminal);
  if (preview === undefined || loss === undefined) {
    // A reload replaces whatever is active, so it must not overtake a change that its preview has not seen.
    const guard = request.verb === 'reload' ? previewed : { yes: yes === true };
    const { message, result } = await ask({ ...request, ...guard });
    show(message, result);
    return 0;
  }
  if (!isAtTerminal) {
    show(`Nothing has changed: this ${request.verb === 'licenseRemove' ? 'removal' : 'license'} would ${loss}.`, {
      ok: false,
      code: 'NOT_CONFIRMED',
    });
    printError(`To ${request.verb === 'licenseRemove' ? 'remove' : 'load'} it anyway, rerun the command with --yes.`);
    return 2;
  }
  showDetails(preview, wanted, json);
  if (!(await isConfirmed())) {
    print('Nothing has changed.');
    return 2;
  }
  print(plain((await ask({ ...request, ...previewed })).message));
  return 0;
}

async function isConfirmed(): Promise<boolean> {
  using questions = new Questions(process.stdin);
  return await questions.confirm('Make this change anyway?');
}

/**
 * What needs a confirmation, as the end of a sentence. Scripts run `lic reload` with fewer seats, so there only an
 * outage needs one.
 */
function lossToConfirm({ grantsEnding, losses, waiting }: Preview, isScriptedReload: boolean): string | undefined {
  if (grantsEnding > 0) return `revoke ${plural(grantsEnding, 'grant')}`;
  if (waiting.length > 0) return `leave ${listText(waiting)} without seats until a future start date`;
  return isScriptedReload || losses.length === 0
    ? undefined
    : `remove seats from ${listText(losses.map(({ feature }) => feature))}`;
}

/** Prints the preview, and warns of its losses on standard error. */
function showDetails(preview: Preview, { request, files = [] }: Change, json: boolean | undefined): void {
  if (json !== true) showPreview(preview);
  const { losses, lossCount, advice, removed, superseded } = preview;
  if (lossCount === 0) return;
  if (json !== true) printError('');
  printError(style('yellow', 'Warning: this change reduces the number of seats.', process.stderr));
  for (const { text } of losses.slice(0, namedFeaturesMax)) printError(`  ${plain(text)}`);
  if (lossCount > namedFeaturesMax) printError(`  and ${plural(lossCount - namedFeaturesMax, 'more feature')}`);
  // `lic license add` ignores a superseded license, so only a reload goes back to one.
  if (superseded !== undefined)
    printError(
      'If you load a superseded license, the usage statement that you send to the vendor will report an INCIDENT. Ask the vendor for a corrected license instead.',
    );
  else if (request.verb === 'reload' && removed.length > 0) {
    printError(plain(`A reload replaces all licenses, so it would unload ${removed.join(', ')}. You probably meant:`));
    printError(plain(`  lic license add ${files.length === 0 ? 'FILE' : files.map(typed).join(' ')}`));
  }
  if (request.verb === 'licenseRemove')
    printError('To replace a license, first load its successor with `lic license add`.');
  for (const sentence of advice) printError(plain(sentence));
}

/** Throws if the licenses are too long for a triad, since a server would not read the message. */
function checkSize(license: string): string {
  const bytes = Buffer.byteLength(license);
  const bytesMax = licenseLimits.textBytesMax;
  if (bytes <= bytesMax) return license;
  throw usageError(
    `These licenses total ${bytes} bytes, but a triad accepts at most ${bytesMax}. ` +
      'All of them must fit one log entry. Whitespace counts toward the limit. To remove it, run: jq -c . FILE',
  );
}
