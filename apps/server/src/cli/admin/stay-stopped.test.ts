import { printedBy } from '@lic/common/src/testing/printed.ts';
import { expect, it } from 'vitest';
import { newInstanceAdvice, printWarning, type SilentServers } from './stay-stopped.ts';

async function printed(servers: Omit<SilentServers, 'founder'>): Promise<string> {
  return (await printedBy(() => printWarning(newInstanceAdvice({ founder: 'ash', ...servers }).warning))).stderr;
}

it('prints nothing if no server is silent', async () => {
  expect(await printed({ silent: [] })).toBe('');
});

it('says how to keep one server stopped, and how to bring it back', async () => {
  const text = await printed({ silent: ['birch'], service: 'lic@acme' });
  expect(text).toMatch(/^\nWarning: birch .* until it rejoins\.\n {2}No response from birch\./);
  expect(text).toContain('Keep the machine off, or disable its service:\n    sudo systemctl disable --now lic@acme');
  expect(text).toMatch(/1\. Start birch.*\n +2\. On birch, run `lic repair birch --join ash`/);
});

it('warns that two servers could form a quorum, and names the one that still runs', async () => {
  const text = await printed({ silent: ['birch', 'cedar'], running: ['cedar'] });
  expect(text).toContain('Still running: cedar responded');
  expect(text).toMatch(/Keep cedar stopped.*`lic repair birch --join ash`.*`lic repair cedar --join ash`/s);
});
