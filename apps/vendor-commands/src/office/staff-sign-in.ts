import { isConfidentialUrl, signInSchema } from '@lic/common/src/config/sign-in-config.ts';
import { plain } from '@lic/common/src/output/print.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { inWords } from '@lic/core/internal';
import { readProvider } from '@lic/server/src/daemon/read-sign-in.ts';
import { roles } from '@lic/vendor/internal';
import type { StaffSignInOptions } from '@lic/vendor/service';
import * as z from 'zod';

/** The options of `lic office serve` that correspond to the servers' key `signIn`. */
export interface SignInFlags {
  readonly staffListen?: string;
  readonly staffUrl?: string;
  readonly signInIssuer?: string;
  readonly signInClientId?: string;
  readonly signInClientSecretFile?: string;
  readonly signInCa?: string;
  readonly signInScopes?: readonly string[];
  readonly signInNameClaim?: string;
  readonly signInRolesClaim?: string;
  readonly signInRole?: readonly string[];
}

const providerSchema = signInSchema(z.string().min(1)).omit({ roles: true, lifetime: true, loginRedirect: true });

const flagOf = (key: string): string => `--sign-in-${key.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}`;

/** Creates the staff's identity provider, without calling it. Undefined if no option asks for one. */
export async function readStaffSignIn(flags: SignInFlags): Promise<StaffSignInOptions | undefined> {
  const { staffListen, staffUrl: pageUrl, signInRole: grants } = flags;
  const given = {
    issuer: flags.signInIssuer,
    clientId: flags.signInClientId,
    clientSecretFile: flags.signInClientSecretFile,
    ca: flags.signInCa,
    scopes: flags.signInScopes,
    nameClaim: flags.signInNameClaim,
    rolesClaim: flags.signInRolesClaim,
  };
  if ([...Object.values(given), pageUrl, grants].every((value) => value === undefined)) return undefined;
  if (!(given.issuer && given.clientId && grants && staffListen && pageUrl))
    throw usageError(
      'An identity provider requires --sign-in-issuer, --sign-in-client-id, --sign-in-role, --staff-listen and --staff-url.',
    );
  if (!isConfidentialUrl(pageUrl))
    throw usageError(`--staff-url must be an https URL, such as https://office.example.com, not ${plain(pageUrl)}.`);
  const { data, error } = providerSchema.safeParse(given, inWords);
  if (data === undefined)
    throw usageError(error.issues.map(({ path, message }) => `${flagOf(String(path[0]))}: ${message}.`).join('\n'));
  const { nameClaim, rolesClaim } = data;
  const provider = await asInvoker(() => readProvider(data, flagOf));
  return { provider, pageUrl: new URL(pageUrl).href, nameClaim, rolesClaim, roles: rolesOf(grants) };
}

function rolesOf(grants: readonly string[]): StaffSignInOptions['roles'] {
  const values: Record<string, string[]> = Object.fromEntries(roles.map((role) => [role, []]));
  for (const grant of grants) {
    const [, role = '', value = ''] = /^(\w+)=(.+)$/.exec(grant) ?? [];
    if (!Object.hasOwn(values, role))
      throw usageError(
        `--sign-in-role must be ROLE=VALUE, where ROLE is one of ${roles.join(', ')}, not ${plain(grant)}.`,
      );
    values[role]?.push(value);
  }
  return values;
}
