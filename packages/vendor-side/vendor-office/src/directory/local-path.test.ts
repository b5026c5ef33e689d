import { expect, it } from 'vitest';
import { Office } from '../office/office.ts';
import { OfficeDirectory } from './office-directory.ts';

it.each([
  'vault:sesame',
  'vault:/sesame',
  'ops@vault:sesame/office',
  'ops@vault/sesame',
  'ops@[::1]:sesame',
  '192.0.2.1:sesame',
  'vault::sesame',
  'dbname=sesame host=pg1',
  'host = /run/postgresql dbname = sesame',
  'Server=pg1;Database=sesame',
  'postgres://ann:sesame@db/lic',
  'postgres:/sesame',
  'postgres//db/sesame',
  ' postgres://db/sesame',
  '"postgres://db/sesame"',
  '//ann:sesame@db/lic',
  'db/lic?password=sesame',
  's3://sesame/office',
  'file:///sesame',
])('does not take %j for a directory, and does not show it', (place) => {
  for (const open of [() => new OfficeDirectory(place), () => new Office(place)]) {
    expect(open).toThrow(expect.objectContaining({ code: 'USAGE', message: expect.not.stringContaining('sesame') }));
  }
});

it.each([
  'office',
  'my office',
  'office@2',
  'backups/2027-01-01T10:00',
  './ops@vault:backup',
  './password=x',
  '../dbname=sales host=pg1',
  '/srv/vault:backup',
  '.\\a=b',
  'C:\\offices\\a=b',
  'd:/office',
])('takes %j for a directory', (path) => {
  expect(new OfficeDirectory(path).path).toBe(path);
});
