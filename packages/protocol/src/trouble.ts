// The console imports this file, so it must not import a schema.
import type { Cause, TroubleCode } from '@lic/interfaces';

/** The trouble of a server, as in a row of a status report or in the facts that servers exchange. */
export interface ReportedTrouble {
  readonly trouble?: string | null | undefined;
  readonly troubleCause?: Cause | undefined;
}

const knownCodes: Readonly<Record<TroubleCode, true>> = {
  LOG_DAMAGED: true,
  LOG_OUTDATED: true,
  DISK_FAILED: true,
  DISK_FULL: true,
  IDENTITY_IN_USE: true,
  FORMING: true,
  SHARED_LOG_REFUSED: true,
  SHARED_LOG_REPLACED: true,
  OTHER: true,
};

/** How the sentence about a damaged or outdated log ends. The next steps know better whether a resync is possible. */
const resyncEnding = /(?:; it|\. It) is resynced from the other servers by lic repair\.$/;

const isKnown = (code: string): code is TroubleCode => Object.hasOwn(knownCodes, code);

function causeOf({ trouble, troubleCause }: ReportedTrouble): Cause | undefined {
  if (trouble === undefined || trouble === null) return undefined;
  return troubleCause ?? { code: 'OTHER' };
}

/** The code of a server's trouble; undefined if it has none. Unknown codes are `OTHER`. */
export function troubleCodeOf(server: ReportedTrouble): TroubleCode | undefined {
  const code = causeOf(server)?.code;
  return code === undefined || isKnown(code) ? code : 'OTHER';
}

/** The sentence of a server's trouble, without the advice to resync; undefined if it has no trouble. */
export function troubleText({ trouble }: ReportedTrouble): string | undefined {
  return trouble === undefined || trouble === null ? undefined : trouble.replace(resyncEnding, '.');
}

/** Whether a server's trouble comes from a full disk, which may also have made the disk fail. */
export function isDiskFull(server: ReportedTrouble): boolean {
  const cause = causeOf(server);
  return cause?.code === 'DISK_FULL' || (cause?.code === 'DISK_FAILED' && cause.values?.reason === 'noSpace');
}
