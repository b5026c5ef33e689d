import { readlinkSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { sha256Hex } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import type { Machine } from '../standalone/license-store.ts';
import { hostHere } from './host-facts.ts';

let scope: string | undefined;

/** Identifies the process-id namespace, because containers and other machines may share a store too. */
function processScope(): string {
  scope ??= sha256Hex(`${hostname()} ${orElse(() => readlinkSync('/proc/self/ns/pid'), '')}`).slice(0, 16);
  return scope;
}

function orElse(read: () => string, otherwise: string): string {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

const userName = (): string =>
  orElse(() => userInfo().username, process.env['USER'] || process.env['LOGNAME'] || 'unknown');

/** The machine of this process, for a `LicenseStore` of your own. */
export const thisMachine: Machine = {
  hostFacts: async () => (await hostHere()).hostFacts,
  identity: () => ({ user: userName(), host: hostname() }),
  processId: () => `${processScope()}-${process.pid}`,
  hasEnded(processId) {
    const [itsScope, pid] = processId.split('-');
    if (itsScope !== processScope()) return false;
    try {
      // Signal 0 is not sent: it only asks whether the process exists.
      process.kill(Number(pid), 0);
      return false;
    } catch (error) {
      return errorCode(error) === 'ESRCH';
    }
  },
};
