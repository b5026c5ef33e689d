import { readFile, writeFile } from 'node:fs/promises';
import { type FirewallHost, firewalldAdvice } from '@lic/common/src/system/services/firewalld.ts';
import { checkFirewall } from '@lic/server/src/check/check-firewall.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';
import { serverDirectory } from '../../../testing/server-directory.ts';

/** A machine with the RPM and a running firewalld, whose zone has these entries. */
const hostWith = (...entries: readonly string[]): FirewallHost => ({
  isRoot: true,
  hasServiceFile: true,
  succeeds: (program, option) => program === 'systemctl' || entries.some((entry) => option === `--query-${entry}`),
});
const commandFor = (ports: readonly number[], host: FirewallHost) => firewalldAdvice(ports, host)?.split('run: ')[1];

it('adds the service for the default ports, after the reload that firewalld needs to find it', () => {
  expect(commandFor([7412, 7411], hostWith())).toBe(
    'sudo firewall-cmd --reload && sudo firewall-cmd --add-service=lic && sudo firewall-cmd --permanent --add-service=lic',
  );
});

it.each([
  ['without the RPM', [7411, 7412], { ...hostWith(), hasServiceFile: false }, [7411, 7412]],
  ['for a second vendor', [7511, 7512], hostWith('service=lic'), [7511, 7512]],
  ['without a console', [7411], hostWith(), [7411]],
  ['for a further port', [7411, 7412, 443], hostWith('service=lic'), [443]],
  ['if one is open', [7411, 7412], hostWith('port=7411/tcp'), [7412]],
])('adds only the closed ports %s', (_, ports, host, closed) => {
  const added = closed.map((port) => `--add-port=${port}/tcp`).join(' ');
  expect(commandFor(ports, host)).toBe(`sudo firewall-cmd ${added} && sudo firewall-cmd --permanent ${added}`);
});

it.each([
  ['the service is allowed', hostWith('service=lic')],
  ['the ports are allowed', hostWith('port=7411/tcp', 'port=7412/tcp')],
  ['firewalld is not running', { ...hostWith(), succeeds: () => false }],
])('has no advice if %s', (_, host) => {
  expect(firewalldAdvice([7411, 7412], host)).toBeUndefined();
});

it('does not claim that a port is blocked if it may not ask', () => {
  expect(firewalldAdvice([7411], { ...hostWith(), isRoot: false })).toContain('may block TCP port 7411');
});

it.skipIf(process.platform === 'win32')(
  'is a warning of the checks, which only query the firewall',
  { tags: 'slow' },
  async () => {
    const { directory, configure } = await serverDirectory();
    await using _ = directory;
    const recording = (code: number) => `#!/bin/sh\necho "$@" >>'${directory.at('calls')}'; exit ${code}`;
    await writeFile(directory.at('systemctl'), recording(0), { mode: 0o755 });
    await writeFile(directory.at('firewall-cmd'), recording(1), { mode: 0o755 });
    vi.stubEnv('PATH', `${directory.path}:${process.env['PATH']}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await checkFirewall(['tls://127.0.0.1:7411', 'tls://0.0.0.0:0'])).toEqual([]);

    // No machine has this address, so nothing is bound.
    await configure('info', { listen: ['tls://192.0.2.1:7511'] });
    const { stdout } = await lic('serve', '--check', '-c', directory.at('lic.json'));
    expect(stdout).toMatch(/^warning +listen +firewalld.* run: sudo firewall-cmd --add-port=7511\/tcp &&/m);
    expect(await readFile(directory.at('calls'), 'utf8')).toMatch(/^is-active --quiet firewalld\n(--query-.*\n)*$/);
  },
);
