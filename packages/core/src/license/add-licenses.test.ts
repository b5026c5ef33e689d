import { describe, expect, it } from 'vitest';
import { addLicenses } from './add-licenses.ts';
import type { License, LicenseFeature } from './license.ts';
import { sampleLicense } from './sample-license.test.data.ts';

const sample = JSON.parse(await sampleLicense()) as License;
const timeMs = Date.parse('2030-06-01T00:00:00Z');

function file(id: string, feature: Partial<LicenseFeature> = {}, supersedes?: string[]): License {
  const features = [{ name: 'compare', version: '1', count: 5, ...feature }];
  return { ...sample, id, features, ...(supersedes && { supersedes }) };
}

function add(active: readonly License[], files: readonly License[]) {
  const { licenses, added, dropped } = addLicenses(active, files, timeMs);
  return {
    ids: licenses.map(({ id }) => id),
    added: added.map(({ id }) => id),
    dropped: dropped.map(({ license, reason }) => `${license.id} ${reason}`),
  };
}

describe('adding licenses', () => {
  it('keeps the active licenses, and counts a repeated file once', () => {
    expect(add([file('a')], [file('b'), file('a'), file('b')])).toEqual({ ids: ['a', 'b'], added: ['b'], dropped: [] });
  });

  it('puts a successor, or a file with the same id, in the place of its predecessor', () => {
    const active = [file('a'), file('b'), file('c')];
    expect(add(active, [file('b', { count: 9 }), file('d', {}, ['a'])])).toEqual({
      ids: ['d', 'b', 'c'],
      added: ['d', 'b'],
      dropped: ['a superseded', 'b replaced'],
    });
  });

  it('does not bring back a superseded file, even if its successor has ended', () => {
    const successor = file('b', { expiresAt: '2030-01-01' }, ['a']);
    expect(add([successor, file('c')], [file('a')])).toEqual({
      ids: ['c'],
      added: [],
      dropped: ['b ended', 'a superseded'],
    });
  });

  it('ignores what a replaced file supersedes', () => {
    expect(add([file('a'), file('b', {}, ['a'])], [file('b')]).ids).toEqual(['a', 'b']);
  });

  it('drops a file only after the last grace day of its last feature', () => {
    const inGrace = file('grace', { expiresAt: '2030-05-30', graceDays: 2 });
    const ended = file('ended', { expiresAt: '2030-05-30', graceDays: 1 });
    const part = { name: 'merge', version: '1', count: 5, partOf: 'compare' };
    const mixed = { ...file('mixed'), features: [...ended.features, { name: 'merge', version: '1', count: 1 }] };
    const active = [inGrace, { ...ended, features: [...ended.features, part] }, mixed];
    expect(add(active, [file('later', { startsAt: '2031-01-01' })]).ids).toEqual(['grace', 'mixed', 'later']);
  });
});
