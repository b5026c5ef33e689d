// No program is started here: each test answers for the system's own.
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { errorMessage } from '@lic/interfaces';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { systemd } from './systemd.ts';
import { protectFiles, sharePublicFiles } from './windows/protect-files.ts';
import { windowsServices } from './windows.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  syncBuiltinESMExports();
});

/** `answer` returns the output of a program, or throws its error message. */
function answerPrograms(answer: (args: readonly string[]) => string): void {
  // No other way of starting a program may find the real `systemctl`.
  vi.stubEnv('PATH', '/nonexistent');
  vi.spyOn(childProcess, 'spawnSync').mockImplementation((_program, args) => {
    const result = { pid: 0, output: [], signal: null, status: 0, stdout: '', stderr: '' };
    try {
      return { ...result, stdout: answer(args ?? []) };
    } catch (error) {
      return { ...result, status: 1, stderr: errorMessage(error) };
    }
  });
  syncBuiltinESMExports();
}

describe('on Windows', () => {
  const services = windowsServices('C:\\ProgramData');
  const config = 'C:\\ProgramData\\lic\\globex\\config.yaml';
  const ownProgram = '"C:\\Program Files\\lic\\lic-service-host.exe" run';

  /** The states of two services, which the host changes. */
  function hostWith(program: string, { canStop = true } = {}): Record<string, string> {
    const states: Record<string, string> = { lic: 'running', 'lic-globex': 'running' };
    answerPrograms(([command, name = '']) => {
      if (command === 'query') return `${states[name]}\n${program} ${name}\n`;
      if (states[name] === 'absent' || (command === 'stop' && !canStop)) throw new Error('refused');
      if (command === 'stop') states[name] = 'stopped';
      // A service that is removed goes on running until it is stopped.
      if (command === 'uninstall' && states[name] === 'stopped') states[name] = 'absent';
      return '';
    });
    return states;
  }

  it("one vendor's service is stopped and removed, which can be repeated", () => {
    const states = hostWith(ownProgram);
    services.uninstall(config);
    expect(states).toEqual({ lic: 'running', 'lic-globex': 'absent' });
    expect(() => services.uninstall(config)).not.toThrow();
  });

  it('a service that does not stop is reported', () => {
    hostWith(ownProgram, { canStop: false });
    expect(() => services.uninstall(config)).toThrow(/^The service lic-globex did not stop: .*refused/);
  });

  it.each([
    [1069, true],
    [1385, true],
    [5, false],
  ])('a start that fails with error %i has a hint about the logon right: %s', (number, hasHint) => {
    answerPrograms(() => {
      throw new Error(`${number} The text of Windows.\n`);
    });
    const start = (): void => services.start(config);
    expect(start).toThrow(`The service lic-globex did not start: The text of Windows. (Windows error ${number})`);
    expect(start).toThrow(hasHint ? /\n {2}Hint: .*"Log on as a service".*ALL SERVICES/ : /\)$/);
  });

  it.each(['lic', 'lic-globex'])('installing %s leaves the list of servers readable for products', async (name) => {
    const root = 'C:\\ProgramData\\lic';
    await using directory = await TemporaryDirectory.make();
    for (const file of ['License-Servers.conf', 'config.yaml']) fs.writeFileSync(directory.at(file), '');
    const descriptors = new Map<string, string>();
    answerPrograms(([command, path = '', descriptor = '']) => {
      if (command === 'protect') descriptors.set(path, descriptor);
      return command === 'query' ? 'absent\n' : 'owner S-1-5-32-544\n';
    });
    const { lstatSync, readdirSync } = fs;
    const real = (path: fs.PathLike): string => String(path).replace(root, directory.path).replaceAll('\\', '/');
    Object.assign(fs, {
      lstatSync: (path: string, options: fs.StatOptions) => lstatSync(real(path), options),
      readdirSync: (path: string) => readdirSync(real(path), { withFileTypes: true }),
    });
    syncBuiltinESMExports();
    try {
      protectFiles(root, name);
    } finally {
      Object.assign(fs, { lstatSync, readdirSync });
    }
    expect(descriptors.get(`${root}\\License-Servers.conf`)).toContain('(A;;FR;;;BU)');
    expect(descriptors.get(`${root}\\config.yaml`)).not.toContain('BU');
  });

  it('installing leaves an empty list of servers that products can read, since a later file would be private', () => {
    const list = 'C:\\ProgramData\\lic\\license-servers.conf';
    const calls: (readonly string[])[] = [];
    answerPrograms((args) => {
      calls.push(args);
      return args[0] === 'query' ? 'absent\n' : 'owner S-1-5-32-544\n';
    });
    const write = vi.spyOn(fs, 'writeFileSync').mockReturnValue();
    syncBuiltinESMExports();
    sharePublicFiles('C:\\ProgramData\\lic', 'lic-globex');
    expect(write.mock.calls).toEqual([[list, '', { flag: 'wx' }]]);
    expect(calls).toContainEqual(['protect', list, expect.stringContaining('(A;;FR;;;BU)')]);
  });

  it.each(['prepare', 'install', 'stop', 'uninstall'] as const)("%s refuses another program's service", (change) => {
    const states = hostWith('"C:\\ProgramData\\lic\\lic-service.exe"');
    expect(() => services[change](config)).toThrow('lic did not install it');
    expect(() => services[change]('C:\\lic\\config.yaml')).toThrow('No Windows service uses');
    expect(states).toEqual({ lic: 'running', 'lic-globex': 'running' });
  });
});

describe('with systemd', () => {
  it("stops only the unit of the vendor's configuration", () => {
    const running = new Set(['lic', 'lic@globex']);
    answerPrograms(([verb, unit = '']) => String(verb === 'stop' && running.delete(unit)));
    systemd.stop('/etc/lic/globex/config.yaml');
    expect(() => systemd.stop('/srv/lic/config.yaml')).toThrow('No systemd unit uses');
    expect([...running]).toEqual(['lic']);
  });

  it('reports a unit that does not stop, so that its data is not moved', () => {
    answerPrograms(() => {
      throw new Error('timed out');
    });
    expect(() => systemd.stop('/etc/lic/config.yaml')).toThrow('The service lic did not stop.');
  });
});
