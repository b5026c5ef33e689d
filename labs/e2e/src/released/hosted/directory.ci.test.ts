import { readFile, stat, writeFile } from 'node:fs/promises';
import { describe } from 'vitest';
import { between, servedSince } from '../releases.ts';
import { testHostedSample } from './hosted-cases.ts';
import { testImportedCustomers } from './imported-cases.ts';
import type { HostedSample, OpenStore } from './served-seats.ts';

/** The file with which a store notices that it is a copy, and the directory of the empty file that it names. */
const restoreWatches = {
  office: { state: '.lic/restores/state.json', anchors: '.lic/restores' },
  seats: { state: 'storage.json', anchors: 'anchors' },
};

const openDirectory: OpenStore = async (copy, name, arrival) => {
  if (arrival === 'restored') return copy.at(name);
  // A release recognizes its own directory by the inode and the birth time of the anchor.
  const watch = restoreWatches[name];
  const state = JSON.parse(await readFile(copy.at(name, watch.state), 'utf8'));
  const { ino, birthtimeNs, ctimeNs } = await stat(copy.at(name, watch.anchors, state.anchor), { bigint: true });
  await writeFile(copy.at(name, watch.state), JSON.stringify({ ...state, stamp: `${ino} ${birthtimeNs || ctimeNs}` }));
  return copy.at(name);
};

describe.each(servedSince('0.7.0'))('the hosted seats that $version has kept in a directory', (release) => {
  const sample: HostedSample = { release, kind: 'directory', openStore: openDirectory };
  testHostedSample(sample);
  if (between('0.8.0').includes(release)) testImportedCustomers(sample);
});
