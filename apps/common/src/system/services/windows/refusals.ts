// The installations that lic refuses, and what it advises instead. Nothing here changes anything.
import { existsSync } from 'node:fs';
import { win32 } from 'node:path';
import { LicError } from '@lic/interfaces';
import type { ServiceState } from '../service-manager.ts';
import { type Flaw, originFlaw, type ProgramPart, privacyFlaw, programFlaw, serviceSid } from './permissions.ts';
import { hostPath, securityOf, stateOf } from './service-host.ts';

const accountNames: Readonly<Record<string, string>> = {
  'S-1-1-0': 'Everyone',
  'S-1-5-11': 'Authenticated Users',
  'S-1-5-19': 'LocalService',
  'S-1-5-32-545': 'Users',
};

const refusal = (...lines: readonly string[]): LicError => new LicError('USAGE', lines.join('\n  '));

const takeOwnership = (directory: string): string => `takeown /F "${directory}" /A /R`;

function describe(path: string, flaw: Flaw, access = 'accessed'): string {
  if (flaw.kind === 'link') return `${path} is a link.`;
  const account = accountNames[flaw.sid] ?? `the account ${flaw.sid}`;
  return flaw.kind === 'owner' ? `${path} is owned by ${account}.` : `${path} can be ${access} by ${account}.`;
}

/** The state of a service, unless lic did not install it. */
export function ownState(name: string, home: string): Exclude<ServiceState, 'foreign'> {
  const state = stateOf(name);
  if (state !== 'foreign') return state;
  throw refusal(
    `The service ${name} exists, but lic did not install it. The service and its permissions were not changed.`,
    'If it runs lic through WinSW or another wrapper, you can keep it. To migrate, on one server at a time:',
    `1. Run \`net stop ${name}\`, and then \`sc.exe delete ${name}\`.`,
    `2. In ${home}, rename the configuration to config.yaml.`,
    `3. Run \`${takeOwnership(home)}\`.`,
    '4. Rerun this command.',
  );
}

/** Whoever can replace the program gets the service's keys, and the rights of the next administrator who runs it. */
export function assertProgramProtected(): void {
  const advice = `Hint: in an elevated prompt, copy lic.exe and lic-service-host.exe to ${process.env['ProgramFiles']}\\lic, and run lic from there.`;
  if (!/^[a-z]:\\/i.test(hostPath)) throw refusal(`A service can't run from the network path ${hostPath}.`, advice);
  const directory = win32.dirname(hostPath);
  const parts: (readonly [string, ProgramPart])[] = [
    [win32.join(directory, 'lic.exe'), 'file'],
    [hostPath, 'file'],
    [directory, 'directory'],
  ];
  for (let path = directory; path !== win32.dirname(path); ) {
    path = win32.dirname(path);
    parts.push([path, path === win32.dirname(path) ? 'drive' : 'ancestor']);
  }
  for (const [path, part] of parts) {
    const flaw = programFlaw(securityOf(path), part);
    if (flaw !== undefined)
      throw refusal("Ordinary users could replace the service's program.", describe(path, flaw, 'changed'), advice);
  }
}

/** Any user can create `%ProgramData%\lic` first, or add files to one that an administrator has created. */
export function assertOrigin(path: string, service: string): void {
  const flaw = originFlaw(securityOf(path), service);
  if (flaw === undefined) return;
  throw refusal(
    `The service ${service} can't use files that another user may control.`,
    describe(path, flaw),
    flaw.kind === 'link'
      ? 'Hint: remove the link. To keep the data on another disk, set `data` in the configuration.'
      : `Hint: if you don't know where it came from, delete it. If you trust it, run \`takeown /F "${path}" /A\`, with /R for a directory.`,
  );
}

/** For a secret outside the service's directory, where lic changes no permissions. */
export function assertPrivateOutside(path: string, service: string, home: string): void {
  const flaw = existsSync(path) ? privacyFlaw(securityOf(path), service) : 'missing';
  if (flaw === undefined) return;
  throw refusal(
    `lic protects only ${home}, and the configuration has secrets outside it.`,
    flaw === 'missing' ? `${path} does not exist.` : describe(path, flaw),
    `Hint: use a path in that directory, or give access only to Administrators, SYSTEM and NT SERVICE\\${service} (${serviceSid(service)}).`,
  );
}
