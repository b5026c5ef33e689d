import { describe, expect, it } from 'vitest';
import { execFileSync, spawnSync } from './children.ts';
import { type LabHost, missingForNetworkLab, NetworkLab } from './network-lab.ts';

const missing = missingForNetworkLab();

const namespaces = (): string => execFileSync('ip', ['netns', 'list'], { encoding: 'utf8' });

/** Dials a closed port of `to`. A refusal shows that packets arrive. */
function dial(from: LabHost, to: LabHost, waitMs = 60_000): string {
  const script = `
    const socket = require('node:net').connect(9, '${to.address}');
    socket.on('error', ({ code }) => { console.log(code); process.exit(); });
    socket.setTimeout(${waitMs}, () => { console.log('silence'); process.exit(); });`;
  const [command, ...enter] = from.enter;
  return execFileSync(command as string, [...enter, process.execPath, '-e', script], { encoding: 'utf8' }).trim();
}

/** The time to transfer 64 KiB to `to`, ms. */
function send(from: LabHost, to: LabHost): number {
  const script = `
    const net = require('node:net');
    const child = require('node:child_process').spawn(process.argv[1], process.argv.slice(2), { stdio: ['ignore', 'pipe', 'inherit'] });
    child.stdout.once('data', () => {
      const startedMs = performance.now();
      net.connect(9, '${to.address}').end(Buffer.alloc(65536));
      child.stdout.once('data', () => { console.log(performance.now() - startedMs); });
    });`;
  const receiver = `
    const server = require('node:net').createServer((socket) => {
      socket.resume().on('end', () => { console.log('all'); process.exit(); });
    }).listen(9, () => console.log('up'));`;
  const [command, ...enter] = from.enter;
  const args = [...enter, process.execPath, '-e', script, ...to.enter, process.execPath, '-e', receiver];
  return Number(execFileSync(command as string, args, { encoding: 'utf8' }));
}

describe.skipIf(missing !== '')(`a network lab${missing === '' ? '' : ` (${missing})`}`, () => {
  it('connects its hosts, silently drops packets on cut links, and heals', () => {
    using lab = new NetworkLab(['a', 'b', 'c']);
    const [a, b, c] = ['a', 'b', 'c'].map((name) => lab.host(name)) as [LabHost, LabHost, LabHost];
    expect(dial(a, b)).toBe('ECONNREFUSED');
    // A cut of the return path is enough to lose the answer.
    lab.cut('b', 'a');
    expect(dial(a, b, 500)).toBe('silence');
    expect(dial(a, c)).toBe('ECONNREFUSED');
    lab.heal();
    expect(dial(a, b)).toBe('ECONNREFUSED');
  });

  it('slows a host down, and restores its speed', async () => {
    using lab = new NetworkLab(['a', 'b']);
    const [a, b] = [lab.host('a'), lab.host('b')];
    lab.slow('b');
    // Connecting waits for one delayed packet to b. The return path is not delayed.
    expect(send(a, b)).toBeGreaterThan(150);
    lab.heal();
    // A busy machine may delay any transfer, but a slowed host has no fast one.
    await expect.poll(() => send(a, b)).toBeLessThan(150);
  });

  it('cleans up after itself and after a killed process', () => {
    // No process has this id: it is above the kernel's limit.
    const abandoned = 'lic-lab-99999999-1-a';
    spawnSync('ip', ['netns', 'add', abandoned]);
    const lab = new NetworkLab(['a']);
    expect(namespaces()).not.toContain(abandoned);
    expect(namespaces()).toContain(`lic-lab-${process.pid}-`);
    lab[Symbol.dispose]();
    expect(namespaces()).not.toContain(`lic-lab-${process.pid}-`);
  });
});
