import type { ActionValue } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { type ActCommand, actionFieldsVersion } from '@lic/core/internal/ledger';

/** Fields that have records of their own, or say nothing to people. */
const leftOut = ['verb', 'license', 'text', 'key', 'forMs', 'ledgerVersionMax', 'changeId', 'ifRevision'];
const subjectCharsMax = 120;

type Entry = readonly [name: string, value: unknown];

/**
 * What the usage record says about a request: a summary, and its fields if the ledger version has them. Earlier servers
 * refuse an action with fields, both from a peer and in their file of waiting actions. `subject`: see `subjectOf`.
 */
export function actionDetails(
  ledgerVersion: number,
  request: object,
  subject?: string,
): Pick<ActCommand, 'about' | 'fields'> {
  const shown: readonly Entry[] = Object.entries(request).filter(([name]) => !leftOut.includes(name));
  const what = subject === undefined ? undefined : shortened(subject);
  const about = summaryOf(what === undefined ? shown : [['what', JSON.stringify(what)], ...shown]);
  if (ledgerVersion < actionFieldsVersion) return { about };
  const fields = [['what', what] as const, ...shown].flatMap(fieldsOf);
  return { about, fields: Object.fromEntries(fields.slice(0, ledgerLimits.actionFieldsMax)) };
}

/** Released readers parse this format. The request's fields are in the order of its schema. */
function summaryOf(entries: readonly Entry[]): string {
  return cut(entries.map(([name, value]) => `${name}: ${textOf(value)}`).join(', '));
}

/** An object, such as `holder`, is replaced with its own fields. */
function fieldsOf([name, value]: Entry): (readonly [string, ActionValue])[] {
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) {
    const items = value.slice(0, ledgerLimits.actionItemsMax).map((item) => cut(textOf(item)));
    const omitted = value.length - items.length;
    return omitted === 0
      ? [[name, items]]
      : [
          [name, items],
          [`${name}Omitted`, omitted],
        ];
  }
  if (typeof value === 'object') return Object.entries(value).flatMap(fieldsOf);
  const isCount = typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
  return [[name, isCount || typeof value === 'boolean' ? value : cut(textOf(value))]];
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** A cut may leave half of a surrogate pair, which the log does not take. */
function cut(text: string): string {
  return text.slice(0, ledgerLimits.noteCharsMax).replaceAll(/\p{Cs}/gu, '');
}

/** Leaves room in the summary for the request's own fields. */
function shortened(subject: string): string {
  const characters = [...subject];
  return characters.length <= subjectCharsMax ? subject : `${characters.slice(0, subjectCharsMax).join('')}…`;
}
