import { checkedVendorUrl, keyVariable, ProxyFallbackDialer } from '@lic/client/internal';
import { readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { askFor } from '@lic/common/src/keys/passphrase.ts';
import { printError } from '@lic/common/src/output/print.ts';
import { type AdminOptions, printAnswer, reportingRefusals } from '@lic/common/src/remote/admin.ts';
import { forgetProfile, type HostedProfile, recordOfKey, saveProfile } from '@lic/common/src/remote/hosted-profiles.ts';
import { isUrl, namedActivation } from '@lic/common/src/remote/hosted-seats.ts';
import { askAdmin } from '@lic/common/src/remote/requests.ts';
import {
  hostedSeatsOf,
  readToken,
  resolveProxy,
  resolveTransports,
  tokenFromEnvironment,
} from '@lic/common/src/remote/server-list.ts';
import { vendorAt } from '@lic/common/src/remote/vendor-at.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { hasPersonalKey, parseBySchema, pastedSecret } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { callerSchema } from '@lic/protocol/internal/api';

/** The URL of the vendor's service, if `lic login` is for hosted seats. */
export async function serviceToLogInAt(options: AdminOptions): Promise<string | undefined> {
  const named = (options.servers ?? options.dir) === undefined ? namedActivation(options) : undefined;
  if (named !== undefined && isUrl(named)) return checkedVendorUrl(named);
  const hosted = await hostedSeatsOf(options);
  // A record without an access names the customer's own servers, which may have an identity provider.
  const isHosted = hosted?.profile !== undefined || (await hosted?.route())?.destination.access !== undefined;
  return isHosted ? hosted?.url : undefined;
}

/** `lic login --activation URL`: checks a license key and an administrator's secret, and saves a profile. */
export function hostedLogin(url: string, options: AdminOptions): Promise<number> {
  return reportingRefusals(options, async () => {
    const proxy = resolveProxy(options);
    // A wrong file is reported before somebody types the license key.
    const given = options.tokenFile === undefined ? tokenFromEnvironment() : await readToken(options.tokenFile);
    const { vendor, vendorKeys: announced } = await vendorAt(url, proxy);
    const vendorKeys = options.vendorKey === undefined ? announced : [await readVendorKey(options.vendorKey)];
    const service = { url, vendor, vendorKeys };
    const record = await withLicenseKey(keyVariable(vendor), (key) => recordOfKey(service, key, proxy));
    const secret = given ?? (await typedSecret());
    const { name, role } = await callerOf({ ...service, record, secret }, options);
    await saveProfile({ ...service, name, secret, record });

    const { licenseId, licensee } = record;
    const message = `${name} is signed in as ${role} for the seats of ${licensee} (${vendor} ${licenseId}), until you run \`lic logout\`.`;
    printAnswer({ message, result: { name, role, vendor, licenseId } }, options, () => {});
    if (!(await isChosenByDefault(licenseId)))
      printError(
        `Other servers or hosted seats are also configured on this machine. To use these credentials, pass --activation ${licenseId} to each command.`,
      );
    return 0;
  });
}

/** `lic logout` for hosted seats. The secret stays valid, since it is not that of a sign-in. */
export async function hostedLogout(profile: HostedProfile, options: AdminOptions): Promise<number> {
  await forgetProfile(profile);
  const { name } = profile;
  printAnswer(
    { message: `The saved credentials for ${name} were deleted from this machine.`, result: { name } },
    options,
    () => {},
  );
  return 0;
}

/** Asks for the key, and redeems it. Only the vendor can tell a personal key from an imported one that looks like it. */
async function withLicenseKey<Result>(variable: string, redeem: (key: string) => Promise<Result>): Promise<Result> {
  const inVariable = process.env[variable]?.trim();
  const key = inVariable || (await typed('license key', `Set ${variable}.`));
  return redeem(key).catch((error: unknown) => {
    if (!hasPersonalKey(key) || !isLicError(error, 'LICENSE_KEY_WRONG_KIND')) throw error;
    throw personalKeyRefusal(inVariable ? `${variable} has` : 'This is');
  });
}

function personalKeyRefusal(subject: string): LicError {
  return new LicError(
    'LICENSE_KEY_WRONG_KIND',
    `${subject} a personal key, which can only check out seats. lic login requires your organization's license key and an administrator's secret. To use seats, run lic activate.`,
  );
}

async function typedSecret(): Promise<string> {
  const advice = 'Use --token-file FILE, or set LIC_ADMIN_TOKEN.';
  return pastedSecret(await typed("administrator's secret", advice));
}

async function typed(what: string, advice: string): Promise<string> {
  if (process.stdin.isTTY !== true)
    throw usageError(`lic login needs the ${what}, but there is no terminal to prompt for it. ${advice}`);
  const text = (await askFor(`The ${what} (not shown): `, process.stdin, what)).trim();
  if (text === '') throw usageError(`No ${what} was entered.`);
  return text;
}

async function callerOf({ record, secret, vendorKeys }: Omit<HostedProfile, 'name'>, options: AdminOptions) {
  const { addresses, access } = record;
  const direct = await resolveTransports(options);
  const transports = access === undefined ? direct : new ProxyFallbackDialer(resolveProxy(options)).over(direct);
  const servers = addresses.map((address) => ({ address, name: '', rank: undefined, token: secret }));
  const trust = { vendorKey: vendorKeys.join('\n'), transports, access };
  const { result } = await askAdmin(servers, trust, { verb: 'me' }).catch((error: unknown) => {
    throw isLicError(error, 'UNAUTHORIZED') ? wrongSecret() : error;
  });
  const { name, role, laterRole } = parseBySchema(callerSchema, result);
  if (name === null) throw wrongSecret();
  return { name, role: laterRole ?? role };
}

const wrongSecret = (): LicError =>
  new LicError(
    'UNAUTHORIZED',
    'The license key is valid, but the secret does not belong to any administrator of this license. A new secret from the vendor can take up to ten seconds to become active.',
  );

async function isChosenByDefault(licenseId: string): Promise<boolean> {
  // Several profiles are a usage error.
  const chosen = await hostedSeatsOf({}).catch(() => undefined);
  return chosen?.profile?.record.licenseId === licenseId;
}
