import { policyLimits } from '@lic/core/internal';
import type { Conversion } from './conversion.ts';
import type { DraftKind } from './policy-draft.ts';

interface Setting {
  readonly kind: DraftKind;
  /** Seconds in one unit of the setting; undefined if it counts seats. */
  readonly seconds?: number;
  /** Selects the stricter of two amounts. */
  readonly strictest: (a: number, b: number) => number;
}

const idle: Setting = { kind: 'idle', seconds: 1, strictest: Math.min };
const settings: Readonly<Record<string, Setting>> = {
  LINGER: { kind: 'linger', seconds: 1, strictest: Math.max },
  TIMEOUT: idle,
  TIMEOUTALL: idle,
  BORROW_LOWWATER: { kind: 'keep', strictest: Math.max },
  MAX_BORROW_HOURS: { kind: 'longest', seconds: 3600, strictest: Math.min },
  MAX_OVERDRAFT: { kind: 'overdraft', strictest: Math.min },
};

/** FlexNet's minimum of TIMEOUT, unless the vendor sets another. */
const idleSecondsMin = 900;

/** Converts a line for all users of the features: `LINGER`, `TIMEOUT` and similar ones. */
export function convertSetting(conversion: Conversion, written: number): void {
  const { line, keyword, features, draft, addNote, isPartial } = conversion;
  const { kind, seconds, strictest } = settings[keyword]!;
  const amount = withinBounds(conversion, kind, written, seconds);
  if (kind === 'linger' && amount === 0) {
    addNote('omitted: a policy cannot shorten the linger time of the license.');
    return;
  }
  if (kind === 'longest' && amount === 0) {
    addNote('a borrow time of 0 means that no seat may be borrowed.');
    for (const feature of features) draft.add({ feature, kind: 'countMax', amount: 0 }, line);
    return;
  }
  if (kind === 'keep')
    addNote(
      'in lic, this many seats must stay free when a seat is borrowed. In FlexNet those seats may be in use, as long as they are not borrowed.',
    );
  for (const feature of features) {
    const before = draft.find({ feature, kind });
    if (before !== undefined && isPartial) {
      draft.add({ feature, kind, amount: strictest(before.amount!, amount) }, line);
      continue;
    }
    for (const other of before?.lines ?? []) addNote(`omitted from "${feature}": line ${line} overrides it.`, other);
    draft.put({ feature, kind, amount, lines: [line] });
  }
}

function withinBounds({ addNote }: Conversion, kind: DraftKind, written: number, seconds: number | undefined): number {
  const meant = written * (seconds ?? 1);
  const most = seconds === undefined ? policyLimits.countMax : policyLimits.msMax / 1000;
  if (meant > most) {
    addNote(`a policy allows at most ${most}${seconds === undefined ? '' : ' s'}, not ${meant}.`);
    return most;
  }
  if (kind !== 'idle' || meant >= idleSecondsMin) return meant;
  addNote(
    `FlexNet waits for at least ${idleSecondsMin} s before reclaiming an idle seat, unless the vendor sets a different minimum. The policy therefore uses a timeout of ${idleSecondsMin} s.`,
  );
  return idleSecondsMin;
}
