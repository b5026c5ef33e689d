import { plain, print, style } from '@lic/common/src/output/print.ts';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';

/**
 * The result of one check. With an `error` the server would not start, or would not be reached. An `upgrade` is a
 * default or rule that has changed since the previous release, and affects this site.
 */
export interface Finding {
  readonly level: 'ok' | 'upgrade' | 'warning' | 'error';
  /** The configuration key. */
  readonly key: string;
  readonly text: string;
  /** Set if an error is the cause. */
  readonly code?: string;
}

export const passed = (key: string, text: string): Finding => ({ level: 'ok', key, text });

export const warning = (key: string, text: string): Finding => ({ level: 'warning', key, text });

export const changed = (key: string, text: string): Finding => ({ level: 'upgrade', key, text });

export function failed(key: string, error: unknown, text = problemOf(error)): Finding {
  const line = text.replaceAll(/\s*\n\s*/g, ' ');
  return { level: 'error', key, text: line, code: errorCode(error) };
}

function problemOf(error: unknown): string {
  const problem = isLicError(error, 'CONFIG_INVALID') ? error.details['problem'] : undefined;
  return typeof problem === 'string' ? problem : errorMessage(error);
}

export const hasErrors = (findings: readonly Finding[]): boolean => findings.some(({ level }) => level === 'error');

const colours = { ok: 'green', upgrade: 'yellow', warning: 'yellow', error: 'red' } as const;

export function printFindings(findings: readonly Finding[]): void {
  for (const { level, key, text, code } of findings) {
    const tail = code === undefined ? '' : ` (${code})`;
    print(`${style(colours[level], level.padEnd(7))}  ${key.padEnd(9)}  ${plain(text)}${tail}`);
  }
}
