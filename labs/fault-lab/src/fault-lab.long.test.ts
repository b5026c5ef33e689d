import { describe, expect, it } from 'vitest';
import { runLab } from './command.test.fixture.ts';
import { missingForFaultLab } from './requirements.ts';

const missing = missingForFaultLab();

describe.skipIf(missing !== '')(`the fault lab${missing === '' ? '' : ` (${missing})`}`, () => {
  it('finds no violation in a minute of faults', { timeout: 600_000 }, async () => {
    const { code, text } = await runLab('fault-lab', '--minutes', '1');
    expect(text).toContain('Every guarantee was kept.');
    expect(code).toBe(0);
  });

  it('finds that servers with a bug sell more seats than there are', { timeout: 400_000 }, async () => {
    // The first episode of this seed's plan does not affect the servers.
    const { code, text } = await runLab('fault-lab', '--minutes', '0.05', '--seed', '10', '--bug', 'seat-oversold');
    expect(text).toMatch(/^BROKEN /m);
    expect(code).toBe(1);
  });
});
