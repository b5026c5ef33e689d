import { readLicenseText } from '@lic/common/src/files/read-file.ts';
import { featureEndMs, type License, parseLicense, splitLicenses, type Terms } from '@lic/core';
import { endText } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';

/** Features or licenses that one warning names; the others are counted. */
const namedMax = 5;

/** The likely mistakes in signing these terms into the file `out`, under `id` or else a new id. */
export async function signWarnings(
  terms: Terms,
  { out, id }: { readonly out: string; readonly id?: string },
  nowMs: number,
): Promise<readonly string[]> {
  const expired = terms.features
    .filter((feature) => featureEndMs(feature) <= nowMs)
    .map((feature) => `${feature.name} ${feature.version} (${endText(featureEndMs(feature))})`);
  // Signing a license again corrects it.
  const others = (await licensesIn(out))
    .filter((license) => license.id !== id || license.licensee !== terms.licensee)
    .map((license) => `${license.id} for ${license.licensee}`);
  return [
    ...(await hostIdWarnings(terms)),
    ...(expired.length === 0 ? [] : [`These features have already expired: ${listed(expired)}.`]),
    ...(others.length === 0 ? [] : [`Overwriting a different license in ${out}: ${listed(others)}.`]),
  ];
}

async function hostIdWarnings(terms: Terms): Promise<readonly string[]> {
  const hostIds = [terms, ...terms.servers].flatMap(({ hostId }) => hostId ?? []);
  if (hostIds.length === 0) return [];
  const { hostIdSchema } = await import('@lic/vendor');
  return hostIds
    .filter((hostId) => !hostIdSchema.safeParse(hostId).success)
    .map(
      (hostId) =>
        `The hostId "${hostId}" is not in the format printed by \`lic identity\`, so the license may not match any machine. Copy the whole id, in lower case.`,
    );
}

/** None if the file is missing, or is something else. */
async function licensesIn(path: string): Promise<readonly License[]> {
  try {
    return splitLicenses(await readLicenseText(path)).map((text) => parseLicense(text));
  } catch (error) {
    if (isLicError(error)) return [];
    throw error;
  }
}

function listed(names: readonly string[]): string {
  return `${names.slice(0, namedMax).join(', ')}${names.length > namedMax ? `, and ${names.length - namedMax} more` : ''}`;
}
