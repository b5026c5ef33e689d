import { describe, expect, it } from 'vitest';
import { currentProcess, type ProcessTable } from './process-identity.ts';

/** A machine without `/proc`, with the start time that its system tool reports for each process id. */
function machine(platform: string, started: Readonly<Record<number, string>>): ProcessTable {
  return {
    platform,
    pid: 7,
    readText: () => undefined,
    run: (_program, args) => Promise.resolve(started[Number(/\d+/.exec(args.at(-1) ?? '')?.[0])]),
    kill(pid) {
      if (!(pid in started)) throw Object.assign(new Error('ESRCH'), { code: 'ESRCH' });
    },
  };
}

describe('this process', () => {
  it('is distinguished from an earlier process with its id, from another boot, and from an unknown process', async () => {
    const self = await currentProcess();
    expect(await self.isAlive(self)).toBe(true);
    expect(await self.isAlive({ ...self, startedAt: '1' })).toBe(false);
    expect(await self.isAlive({ ...self, bootId: 'another' })).toBe(false);
    expect(await self.isAlive({ ...self, pid: 4_194_303 })).toBe(false);
  });

  it('has no partial identity if the system can not be queried: others would take it for dead', async () => {
    const error = Object.assign(new Error('EMFILE'), { code: 'EMFILE' });
    const readText = (): never => {
      throw error;
    };
    const busy = { ...machine('linux', { 7: '' }), readText };
    await expect(currentProcess(busy)).rejects.toBe(error);
  });
});

describe.each([
  ['darwin', 'Thu Dec 24 11:47:42 2026\n', 'Fri Dec 25 08:00:00 2026\n'],
  ['win32', '134116984620000000\r\n', '134117000000000000\r\n'],
])('without /proc, on %s', (platform, before, later) => {
  it('another program that reuses the id after a power cut is not mistaken for the owner', async () => {
    const dead = await currentProcess(machine(platform, { 7: before }));
    const after = { ...machine(platform, { 7: later, 8: later }), pid: 8 };
    expect(await (await currentProcess(after)).isAlive(dead)).toBe(false);
  });

  it('a living process counts as the owner, and a dead one does not', async () => {
    const owner = await currentProcess(machine(platform, { 7: before }));
    const beside = await currentProcess({ ...machine(platform, { 7: before, 8: later }), pid: 8 });
    expect(await beside.isAlive(owner)).toBe(true);
    expect(await beside.isAlive({ ...owner, pid: 9 })).toBe(false);
  });

  it('the process with the id counts as the owner if it cannot be identified', async () => {
    const silent = { ...machine(platform, { 7: '', 8: '' }), run: () => Promise.resolve(undefined) };
    const owner = await currentProcess(silent);
    expect(owner.startedAt).toBe('0');
    expect(await (await currentProcess({ ...silent, pid: 8 })).isAlive(owner)).toBe(true);
  });
});

it.for([
  ['services.exe', false],
  ['lic.exe', true],
] as const)('on Windows, %s with a hidden start time counts as the owner: %s', async ([program, isOwner]) => {
  const self = await currentProcess({
    platform: 'win32',
    pid: 8,
    readText: () => undefined,
    kill: () => true,
    run: async (tool) => (tool === 'tasklist.exe' ? `"node.exe","77"\r\n"${program}","7","Services"\r\n` : undefined),
  });
  expect(await self.isAlive({ pid: 7, startedAt: '133', bootId: '0' })).toBe(isOwner);
});
