import { expect, it } from 'vitest';
import { printedBy } from '../../testing/printed.ts';
import { printWarning, type SilentServers, stayStoppedWarning } from './stay-stopped.ts';

async function printed(servers: Omit<SilentServers, 'survivor'>): Promise<string> {
  return (await printedBy(() => printWarning(stayStoppedWarning({ survivor: 'ash', ...servers })))).stderr;
}

it('prints nothing if no server is silent', async () => {
  expect(await printed({ silent: [] })).toBe('');
});

it('says how to keep one server stopped, and how to bring it back', async () => {
  const text = await printed({ silent: ['birch'], unit: 'lic@acme' });
  expect(text).toMatch(/^\nWarning: birch .* until it rejoins\.\n {2}No response from birch\./);
  expect(text).toContain('Keep the machine off, or disable its service:\n    sudo systemctl disable --now lic@acme');
  expect(text).toMatch(/To bring it back.*\n +lic repair birch --join ash/);
});

it('warns that two servers could form a quorum, and names the one that still runs', async () => {
  const text = await printed({ silent: ['birch', 'cedar'], running: ['cedar'] });
  expect(text).toContain('Still running: cedar responded');
  expect(text).toMatch(/one at a time.*\n +lic repair birch --join ash\n +lic repair cedar --join ash/);
});
