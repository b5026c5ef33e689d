import type { AdminResult } from '@lic/client';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { withoutSchemaEntry } from '@lic/common/src/files/schema-entry.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { type AdminOptions, type Ask, admin, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { ledgerLimits } from '@lic/core/internal';
import { plainYaml } from '@lic/core/internal/yaml';
import { isLicError, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { protocolLimits } from '@lic/protocol/internal';
import { verbResults } from '@lic/protocol/internal/api';

/** The identity of the client whose access is explained. */
export type ExplainPolicyOptions = AdminOptions & {
  readonly host?: string;
  readonly display?: string;
  readonly address?: string;
  readonly project?: string;
  readonly product?: string;
  readonly via?: string;
};

/** The exit code of `--exit-code` for a difference. 1 and 2 mean that the check itself has failed. */
const differsCode = 3;

/** `lic policy check FILE`: prints the changes, and who would be denied now. */
export async function checkPolicy(
  file: string,
  options: AdminOptions & { readonly exitCode?: boolean },
): Promise<number> {
  const text = await read(file);
  return administering(options, async (ask) => {
    const { message, result } = await sendPolicy(ask, { verb: 'policyCheck', text });
    const differs = (await ask({ verb: 'policyShow' })).result['text'] !== text;
    printAnswer({ message, result: { ...result, differs } }, options, showLines);
    if (!differs || options.exitCode !== true) return 0;
    if (options.json !== true) print('The file differs from the active policy.');
    return differsCode;
  });
}

/** `lic policy apply FILE`. The active policy is not sent again, so that it leaves no entry in the log. */
export async function applyPolicy(
  file: string,
  options: AdminOptions & { readonly ifRevision?: string },
): Promise<number> {
  const { ifRevision } = options;
  const text = await read(file);
  return administering(options, async (ask) => {
    const active = verbResults.policyShow.parse((await ask({ verb: 'policyShow' })).result);
    if (active.text === text) {
      const { result } = await sendPolicy(ask, { verb: 'policyCheck', text });
      const message = `This policy is already active (revision ${active.revision}). Nothing has changed.`;
      printAnswer({ message, result: { ...result, rules: active.rules?.length, changed: false } }, options, showLines);
      return 0;
    }
    const request = { verb: 'policyApply', text, ...(ifRevision !== undefined && { ifRevision }) } as const;
    const { message, result } = await sendPolicy(ask, request);
    printAnswer({ message, result: { ...result, changed: true } }, options, showLines);
    return 0;
  });
}

/** `lic policy show`. */
export function showPolicy(options: AdminOptions): Promise<number> {
  // The `lines` of a long policy are cut, but its text is whole.
  return admin({ verb: 'policyShow' }, options, ({ text }) => {
    if (typeof text === 'string') showLines({ lines: text.split('\n') });
  });
}

/** `lic policy explain USER FEATURE`. */
export function explainPolicy(user: string, feature: string, options: ExplainPolicyOptions): Promise<number> {
  const { host, display, address, project, product, via } = options;
  const known = Object.entries({ host, display, address, project, product, via }).filter(
    ([, value]) => value !== undefined,
  );
  return admin({ verb: 'policyExplain', user, feature, ...Object.fromEntries(known) }, options, showLines);
}

/** Each attempt waits some seconds for the directory, so this is about ten minutes. */
const attemptsMax = 120;

/** Repeats the request while the server reads the policy's new directory groups. */
async function sendPolicy(
  ask: Ask,
  request: Extract<AdminRequest, { verb: 'policyCheck' | 'policyApply' }>,
): Promise<AdminResult> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await ask(request);
    } catch (error) {
      if (!isLicError(error)) throw error;
      const code = error.details['reason'] ?? error.code;
      if (isTooLongForRelease(error, request.text)) throw tooLongForRelease(error);
      if (code !== 'DIRECTORY_BUSY' || attempt === attemptsMax) throw error;
    }
  }
}

/** A server of an earlier release, asked directly or as the leader, takes a long policy for a malformed request. */
function isTooLongForRelease({ code, details }: LicError, text: string): boolean {
  const isMalformed = code === 'BAD_MESSAGE' || details['reason'] === 'UNKNOWN_COMMAND';
  const isOfThisRelease = details['limit'] === protocolLimits.adminBytesMax;
  return isMalformed && !isOfThisRelease && text.length > ledgerLimits.smallPolicyCharsMax;
}

function tooLongForRelease(cause: LicError): LicError {
  const message = `A server runs an older version, which accepts a policy of at most ${ledgerLimits.smallPolicyCharsMax} characters. Update all servers first.`;
  return new LicError('POLICY_INVALID', message, { cause });
}

function showLines({ lines }: Readonly<Record<string, unknown>>): void {
  if (Array.isArray(lines)) for (const line of lines) print(plain(String(line)));
}

async function read(file: string): Promise<string> {
  const text = await readText(file, fileKinds.policy);
  const { policyCharsMax } = protocolLimits;
  if (text.length > policyCharsMax)
    throw new LicError('POLICY_INVALID', `${file} has ${text.length} characters; the limit is ${policyCharsMax}.`);
  if (/^(?:INCLUDE|EXCLUDE|RESERVE|MAX|GROUP|TIMEOUT)\w*[ \t]/m.test(text) && !/\bpolicy["' ]*:/.test(text))
    throw usageError(`${file} is a FlexNet options file. Convert it with lic import flexnet-options.`);
  return withoutSchemaEntry(plainYaml(text));
}
