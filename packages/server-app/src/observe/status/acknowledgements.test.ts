import { sha256Hex } from '@lic/core';
import { notice } from '@lic/protocol';
import { mayBeAcknowledged } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { supersededNotices } from '../../cluster/license/superseded-notices.ts';
import { causeOf } from './acknowledgements.ts';

it('a measurement changes the cause only by its order of magnitude', () => {
  const left = (mib: number) => causeOf(notice('DISK_LOW', `The disk of its data directory has ${mib} MiB left.`));
  expect(left(850)).toBe(left(900));
  expect(left(90)).not.toBe(left(900));
});

it('a higher severity is another cause, and a critical notice about the service cannot be acknowledged', () => {
  const [ending, ended] = [
    notice('CERTIFICATE_ENDING', 'a'),
    notice('CERTIFICATE_ENDING', 'a', { severity: 'critical' }),
  ];
  expect(causeOf(ended)).not.toBe(causeOf(ending));
  expect([ending, ended, notice('FEATURE_ENDED', '')].map(mayBeAcknowledged)).toEqual([true, false, true]);
});

it('the reworded notice of a superseded license has the cause that earlier releases stored', () => {
  const [shown] = supersededNotices({ superseded: () => [{ id: 'A 1', by: 'A 2' }] });
  expect(shown?.text).toBe('License A 1 is active, although license A 2 has superseded it.');
  expect(causeOf(shown!)).toBe(sha256Hex('critical License A 1 is in force, although license A 2 has superseded it.'));
});

it('any other change of the text is another cause', () => {
  const causeFor = (server: string) => causeOf(notice('LINK_DOWN', `The server is not connected to ${server}.`));
  expect(causeFor('lic2')).not.toBe(causeFor('lic3'));
});
