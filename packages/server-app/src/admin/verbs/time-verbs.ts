import { refusalError, type TimeResetPreview, timeStepsVersion } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { isOff } from '../../cluster/clock/license-time.ts';
import { differenceText } from '../../observe/watchers/clock-notices.ts';
import type { Verb, VerbContext } from './verbs.ts';

const instant = (ms: number): string => new Date(ms).toISOString();

export const time: Verb<'time'> = async ({ clock, runtime, roster, self }) => {
  const stampMs = clock.stampMs();
  const licenseTime = instant(stampMs);
  const pendingLeapMs = clock.pendingLeapMs();
  const behindMs = clock.behindMs();
  const clocks = [
    { server: roster.nameOf(self), offsetMs: 0, alarm: clock.alarm },
    ...clock.reports().map(({ peer, offsetMs }) => ({
      server: roster.nameOf(peer),
      offsetMs: Math.round(offsetMs),
      alarm: clock.alarmOf(peer),
    })),
  ];
  return {
    message: `License time is ${licenseTime}${differenceAdvice(pendingLeapMs, behindMs)}.`,
    result: {
      licenseTime,
      agreed: instant(clock.agreedMs() ?? stampMs),
      here: instant(runtime.now()),
      pendingLeapMs,
      needsAccept: clock.isLeapRefused,
      behindMs,
      clocks,
    },
  };
};

function differenceAdvice(aheadMs: number | null, behindMs: number | null): string {
  if (aheadMs !== null)
    return `; the clocks are ${differenceText(aheadMs)} ahead of it. If the clocks are correct, run \`lic time accept\``;
  if (behindMs !== null)
    return `; the clocks are ${differenceText(behindMs)} behind it. If the clocks are correct, run \`lic time reset\``;
  return '';
}

export const timeAccept: Verb<'timeAccept'> = async ({ clock, ledger, commit }) => {
  const leapMs = clock.pendingLeapMs();
  clock.acceptLeap();
  await commit({ kind: 'acceptTime' });
  return {
    message: leapMs === null ? unchangedByAccept(clock.behindMs()) : 'License time now matches the system clocks.',
    result: { licenseTime: instant(ledger.summary().licenseTimeMs), leapMs },
  };
};

function unchangedByAccept(behindMs: number | null): string {
  return behindMs === null
    ? 'License time already matches the system clocks, so it was not changed.'
    : `License time was not changed${differenceAdvice(null, behindMs)}.`;
}

/** Sets license time back to the agreed clock (guarantee I7 License time runs back only by a reset). */
export const timeReset: Verb<'timeReset'> = async (context, { dryRun, yes }) => {
  const { clock, ledger, timeKeeper } = context;
  const previous = instant(clock.stampMs());
  const agreedMs = agreedForReset(context);
  if (clock.behindMs() === null) {
    return {
      message:
        'License time is not ahead of the system clocks, so it was not changed. If the clocks are wrong, correct them first.',
      result: { changed: false, previous, licenseTime: previous, borrows: 0, consequences: [] },
    };
  }
  const preview = ledger.previewTimeReset({ toMs: agreedMs, ...clock.resetFields });
  if (preview === null)
    throw new LicError(
      'ADMIN_FAILED',
      'License time has made no step that can be undone. It continues when the clocks have caught up with it.',
      { details: { reason: 'NO_TIME_STEP' } },
    );
  const consequences = consequencesOf(preview, agreedMs);
  const facts = { changed: true, previous, borrows: preview.borrows, consequences };
  const planned = `License time would be set back from ${previous} to ${instant(preview.toMs)}.`;
  if (dryRun === true) return { message: planned, result: { ...facts, licenseTime: instant(preview.toMs) } };
  if (yes !== true)
    throw new LicError('NOT_CONFIRMED', `Nothing has changed. ${planned} To confirm the reset, send \`yes\`.`, {
      details: { consequence: [planned, ...consequences].join(' ') },
    });

  const { reply } = await timeKeeper.reset(agreedMs);
  if (reply.kind === 'rejected') throw refusalError(reply);
  const licenseTime = instant(ledger.summary().licenseTimeMs);
  return {
    message: `License time was set back from ${previous} to ${licenseTime}.`,
    result: { ...facts, licenseTime },
  };
};

/** The time to which a reset goes. Throws if no reset is possible now. */
function agreedForReset({ clock, ledger }: VerbContext): number {
  const active = ledger.summary().ledgerVersion;
  if (active < timeStepsVersion) {
    const message = `Resetting license time needs ledger version ${timeStepsVersion}, but version ${active} is active. Upgrade all servers first.`;
    throw new LicError('LEDGER_VERSION', message);
  }
  const agreedMs = clock.agreedMs();
  if (agreedMs === null || !clock.isAgreed)
    throw new LicError(
      'CLOCKS_DISAGREE',
      'The server clocks do not agree, so license time was not changed. Correct the clocks; `lic time` shows them.',
    );
  return Math.floor(agreedMs);
}

function consequencesOf({ toMs, borrows }: TimeResetPreview, agreedMs: number): string[] {
  return [
    isOff(toMs, agreedMs) &&
      `License time stays ${differenceText(toMs - agreedMs)} ahead of the clocks, because it can't go back to before the step that it undoes.`,
    'Features that have expired by mistake become valid again. Grants that have ended stay ended.',
    borrows > 0 && `Borrows that the wrong time ended early count again: ${borrows}.`,
    'Used units, early returns and changes of named seats are not given back.',
    'Use from the wrong time moves to its real time. Repeat any `lic statement` that you have made since the step.',
    'The reset is recorded as an incident, which the vendor sees in the next statement.',
  ].filter((text) => text !== false);
}
