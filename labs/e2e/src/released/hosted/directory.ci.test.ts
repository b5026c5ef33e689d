import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { between, servedSince } from '../releases.ts';
import { stampDirectoryInPlace } from '../stores.ts';
import { testHostedSample } from './hosted-cases.ts';
import { downtimeMs } from './hosted-sample.ts';
import { testImportedCustomers } from './imported-cases.ts';
import { type HostedSample, type OpenStore, ServedSeats } from './served-seats.ts';

const openDirectory: OpenStore = async (copy, name, arrival) => {
  if (arrival === 'inPlace') await stampDirectoryInPlace(copy.at(name), name);
  return copy.at(name);
};

describe.each(servedSince('0.7.0'))('the hosted seats that $version has kept in a directory', (release) => {
  const sample: HostedSample = { release, kind: 'directory', openStore: openDirectory };
  testHostedSample(sample);
  if (between('0.8.0').includes(release)) testImportedCustomers(sample);

  if (!between('2.0.0').includes(release)) return;

  it('still knows the downtime when it has stored its own time', async () => {
    const served = await ServedSeats.start(sample, 'inPlace');
    const { licenseTimeMs, gaps } = JSON.parse(await readFile(served.copy.at('seats/documents/time'), 'utf8'));
    expect(licenseTimeMs).toBeGreaterThan(served.answers.atMs);
    expect(gaps[0].toMs - gaps[0].fromMs).toBeGreaterThanOrEqual(downtimeMs);
  });
});
