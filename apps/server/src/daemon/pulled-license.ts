import { join } from 'node:path';
import { addLicenses, type License, parseLicense, splitLicenses } from '@lic/core';
import type { Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { readOwnFile } from '../files/read-own-file.ts';

const pollMs = 10_000;

/** Where `lic license pull` saves a file that it must not load. */
export const pulledPath = (data: string): string => join(data, 'pulled.lic');

/** The licenses before and after a pulled file is added. Undefined if it is loaded already, or outdated. */
export function changeBy(pulled: string, inForce: string, nowMs: number) {
  const licensesIn = (text: string): License[] => splitLicenses(text).map((one) => parseLicense(one));
  const before = licensesIn(inForce);
  const { licenses, added } = addLicenses(before, licensesIn(pulled), nowMs);
  return added.length > 0 ? { before, after: licenses } : undefined;
}

/** Tells the administrators about a pulled file that waits for them, since nobody reads the output of a timer. */
export class PulledLicense {
  notices: readonly Notice[] = [];

  /** Looks now and then periodically, so that no status report waits for the disk. Never rejects. */
  async watch(runtime: Runtime, data: string, readLicense: () => Promise<string>): Promise<void> {
    const path = pulledPath(data);
    const change = await readOwnFile(path)
      .then(async (pulled) => changeBy(pulled, await readLicense(), runtime.now()))
      .catch(() => undefined);
    const text = 'A license that was pulled from the vendor needs an administrator.';
    const advice = `The file is ${path}. On that server, \`lic license pull\` says why, and how to load it.`;
    this.notices = change === undefined ? [] : [notice('LICENSE_NOT_LOADED', text, { about: 'pulled', advice })];
    runtime.setTimer(pollMs, () => void this.watch(runtime, data, readLicense), { keepAlive: false });
  }
}
