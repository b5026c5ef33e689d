import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { errorCode } from '@lic/interfaces';
import { checkData } from './check-data.ts';
import { failed } from './finding.ts';

/** Why a server may not use files of its data directory, and what helps. */
interface DeniedFiles {
  readonly reason: string;
  readonly advice: string;
}

const deniedCodes: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM']);

/** Whether a missing permission is among the causes of an error. */
export function isDenial(error: unknown): boolean {
  return error instanceof Error && (deniedCodes.has(errorCode(error)) || isDenial(error.cause));
}

/** What `lic serve --check` says about permissions in the data directory; undefined if they suffice. Never rejects. */
export async function deniedFiles(config: ServerConfig): Promise<DeniedFiles | undefined> {
  const uid = process.geteuid?.();
  if (uid === undefined) return undefined;
  const findings = await checkData(config).catch((error: unknown) => [failed('data', error)]);
  const denied = findings.filter(({ code }) => deniedCodes.has(code));
  if (denied.length === 0) return undefined;
  return {
    reason: denied.map(({ text, code }) => `${text} (${code})`).join(' '),
    advice: `If this is the server's user, give it read and write access to all of ${config.data}. To make it the owner: sudo chown -RH ${uid} ${quoted(config.data)}`,
  };
}
