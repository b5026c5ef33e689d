import { plain } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { noticeText } from '@lic/protocol/internal';
import type { Alert } from '@lic/server-app';

/** Mail clients truncate longer subjects. */
const subjectCharsMax = 140;

/** An alert's severity while it fires, and otherwise its state. */
export function statusWord({ state, severity }: Alert): Alert['severity'] | 'resolved' | 'test' {
  return state === 'firing' ? severity : state;
}

/** An alert in one line. */
export function headline(alert: Alert): string {
  return plain(`[lic ${alert.vendor}] ${statusWord(alert).toUpperCase()}: ${noticeText(alert)}`);
}

/** The facts below an alert's text, each with its label. */
export function factsOf({ code, severity, since, until, vendor, licensee, sender }: Alert): [string, string][] {
  const end: [string, string][] = until === undefined ? [] : [['Until', momentText(until)]];
  return [
    ['Notice', `${code} (${severity})`],
    ['Since', momentText(since)],
    ...end,
    ['License', `of ${vendor} for ${licensee}`],
    ['Sent by', sender],
  ];
}

/**
 * One line of at most `lengthMax` UTF-16 units, counted after `encode`. A cut splits no character and no escape
 * sequence, and is marked with `…`.
 */
export function fit(text: string, lengthMax: number, encode = (character: string) => character): string {
  const pieces = Array.from(plain(text).replaceAll(/\p{Cs}/gu, '\ufffd'), (character) => encode(character));
  const whole = pieces.join('');
  if (whole.length <= lengthMax) return whole;
  let kept = '';
  for (const piece of pieces) {
    if (kept.length + piece.length >= lengthMax) break;
    kept += piece;
  }
  return `${kept}…`;
}

export function mailSubject(alert: Alert): string {
  return fit(headline(alert), subjectCharsMax);
}

export function mailBody(alert: Alert): string {
  const lines = [
    ...(alert.state === 'resolved'
      ? ['This is resolved:', '', noticeText(alert)]
      : [noticeText(alert), '', `What to do: ${alert.advice}`]),
    '',
    ...factsOf(alert).map(([label, value]) => `${label}:`.padEnd(10) + value),
  ];
  return `${lines.map(plain).join('\n')}\n`;
}
